/** Starts members without sockets or files. */
import { maskArgument, type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { nextUint32 } from '@dsys/core';
import { systemClock } from '@dsys/core/driver';
import type { SimulatedEnvironment, SimulatedOptions } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { TuningOptions } from '@dsys/raft';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { type Starting, startEmbedded } from './embedded.ts';
import { type KvMember, kvMemberOf } from './kv-member.ts';
import {
  type FixedOptions,
  type InMemoryOptions,
  STORE_OPTION_NAMES,
  type StoreOptions,
  settingsOf,
} from './options.ts';

/** The options of a member that has no address. */
export interface SimulatedKvOptions extends StoreOptions, Omit<SimulatedOptions<TuningOptions>, FixedOptions> {}

export const IN_MEMORY_OPTION_NAMES: OptionNames<InMemoryOptions> = {
  ...STORE_OPTION_NAMES,
  timeoutMs: true,
  maxQueuedBytes: true,
  log: true,
  metrics: true,
  signal: true,
};

export function startSimulated(environment: SimulatedEnvironment, options: SimulatedKvOptions): Starting {
  const { id, transport, storage, clock } = environment;
  const { name = 'test', members = shared.DEFAULT_MEMBERS, log = () => undefined } = options;
  if (!Array.isArray(members)) throw outOfRange('members', 'an array of node IDs', maskArgument(members));

  const settings = {
    ...settingsOf({
      create: 'if-all-empty',
      ...options,
      log,
      name,
      id,
      members: shared.addressesOf(members),
    }),
    hasOwnLog: options.log !== undefined,
  };

  const random = (): number => nextUint32(environment.random);
  return startEmbedded(settings, { storage, clock, random, network: shared.networkOver(transport, random()) });
}

/** Returns the argument of `openKv`. A missing configuration must not give each instance a private store. */
export function optionsIn<T>(args: [options?: T]): T | InMemoryOptions {
  if (args.length === 0) return {};
  if (args[0] !== undefined) return args[0];
  throw wrongType('options', 'an object (for a private store in memory, pass {} or no argument)', undefined);
}

/** Starts a store with one member, whose log is in memory. */
export async function openInMemory(...args: [options?: InMemoryOptions]): Promise<KvMember> {
  const options = resolveOptions('openKv', maskArgument(optionsIn(args)), IN_MEMORY_OPTION_NAMES);
  const id = 'local';
  const settings = settingsOf({
    ...options,
    name: 'kv',
    id,
    members: { [id]: id },
    create: 'if-all-empty',
  });

  const clock = systemClock();
  const random = (): number => globalThis.crypto.getRandomValues(new Uint32Array(1))[0]!;
  const network = shared.networkOver(memoryNetwork().join(id), random());
  return kvMemberOf(await startEmbedded(settings, { storage: openMemory(), clock, random, network }).started);
}
