import { nextUint32 } from '@dsys/core';
import { addressesOf, networkOver } from '@dsys/core/service/internal';
import type { ServiceEnv } from '@dsys/sim';
import { Member } from '../src/service/member.ts';
import { settingsOf } from '../src/service/options.ts';
import { storeOf } from '../src/service/store.ts';
import type { QuorumStore } from '../src/service/types.ts';

/** Starts a member of the store's service in the simulator. */
export async function startStore<V>(
  env: ServiceEnv,
  members: readonly string[],
  options: Partial<Parameters<typeof settingsOf>[0]>,
): Promise<QuorumStore<V>> {
  const { id, storage, clock, transport } = env;
  const random = (): number => nextUint32(env.random);
  const settings = settingsOf({ name: 'test', id, members: addressesOf(members), create: 'if-all-empty', ...options });
  const member = new Member(settings, { storage, clock, random, network: networkOver(transport, random()) });
  await member.start();
  return storeOf(member, undefined);
}
