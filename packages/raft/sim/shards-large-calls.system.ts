/**
 * Simulates large transactions across two shards on narrow links. Shard 1, which receives the commands, has three
 * members. The only member of shard 0 runs on the client's machine. Every machine is also a caller.
 */
import { keyValue, linearizable } from '@dsys/check';
import { nextUint32 } from '@dsys/core';
import { largeCallsSystem, type StoreService, withStore } from '@dsys/scenario-kit/life-cycle';
import type { Judge } from '@dsys/sim';
import { shardedHandlersOf, shardService } from '../../core/src/replicated/shards/definition.ts';
import { shardOf } from '../../core/src/replicated/shards/store.ts';
import { networkOver } from '../../core/src/service/cluster/network.ts';
import { Member } from '../../core/src/service/member/member.ts';
import { serviceOf } from '../../core/src/service/member/service.ts';
import { DEFAULT_TIMEOUT_MS, settingsOf } from '../../core/src/service/options.ts';
import { addressesOf } from '../../core/src/service/testing/memory-cluster.ts';
import { clientOf, transactionTimeoutOf } from '../../core/src/shards/client.ts';
import { startShardMember } from '../../core/src/shards/member.ts';
import { RaftNode } from '../src/driver/index.ts';
import { defineSharded } from '../src/entry-points/shards-testing.ts';
import { connectionsOf, withLoopback } from './shard-deployments/member-process.ts';

const SHARDS = [['c1'], ['n1', 'n2', 'n3']];
/** Two such values nearly reach the limit for one transaction. */
const VALUE_BYTES = 250 * 1_024;

const definition = defineSharded({
  initial: () => ({ text: null as string | null, bytes: new Uint8Array(0) }),
  commands: {
    put([value], text: string) {
      value.text = text;
    },
    upload(values, bytes: Uint8Array) {
      for (const value of values) value.bytes = bytes.slice(0, VALUE_BYTES);
    },
  },
  queries: { get: ([value]) => value.text },
});
const handlers = shardedHandlersOf(definition);

const open: StoreService['open'] = async (env, tuning) => {
  const { id, storage, clock } = env;
  const shard = SHARDS.findIndex((ids) => ids.includes(id));
  const random = (): number => nextUint32(env.random);
  const network = networkOver(env.transport, random());
  const settings = settingsOf({
    ...shardService(handlers, shard, SHARDS.length),
    log: () => undefined,
    ...tuning,
    name: `shard-${shard}`,
    id,
    members: addressesOf(SHARDS[shard]!),
    create: 'if-all-empty',
  });
  const member = new Member<RaftNode>(settings, { storage, clock, random, network });
  const running = serviceOf(member, await member.start(RaftNode));
  const { timeoutMs = DEFAULT_TIMEOUT_MS } = tuning;
  const connections = connectionsOf(env, { shards: SHARDS }, withLoopback(network, id, member), timeoutMs);
  await startShardMember(running as never, shard, connections, () => undefined);
  const transactionTimeoutMs = transactionTimeoutOf(tuning.timeoutMs && tuning.timeoutMs / 2);
  const db = clientOf<typeof definition>(handlers, connections, transactionTimeoutMs, undefined);
  let uploads = 0;
  return withStore(running, {
    get: (key) => db.at(keyOn(1, key)).get(),
    put: (key, text) => db.at(keyOn(1, key)).put(text),
    upload(bytes) {
      // The old values of a transaction count toward its size, so each upload has new keys.
      const name = `${id} ${env.boot} ${uploads++}`;
      return db.at(keyOn(0, name), keyOn(1, name)).upload(bytes);
    },
  });
};

const keyOn = (shard: number, key: string): string =>
  shardOf(key, SHARDS.length) === shard ? key : keyOn(shard, `${key}${key.length}`);

export const service: StoreService = {
  maxUploadBytes: 2 ** 20 - 256,
  callsThroughClient: true,
  open,
  connect: open,
};
export const judge: Judge = (history) => linearizable(history, keyValue);
export const { system, options, minimumActivity } = largeCallsSystem('shards-large-calls', service, judge);
