/** Starts two shards of three members each on a `WideArea`. */
import { nextUint32 } from '@dsys/core';
import { addressesOf, Member, networkOver, serviceOf } from '@dsys/core/service/internal';
import { RaftNode } from '@dsys/raft/driver';
import { defineSharded } from '@dsys/raft/shards-testing';
import type { WideArea } from '@dsys/scenario-kit/wide-area';
import { shardedHandlersOf, shardService } from '../../../../packages/core/src/replicated/shards/definition.ts';
import { shardOf } from '../../../../packages/core/src/replicated/shards/store.ts';
import { settingsOf } from '../../../../packages/core/src/service/options.ts';
import { clientOf, transactionTimeoutOf } from '../../../../packages/core/src/shards/client.ts';
import { startShardMember } from '../../../../packages/core/src/shards/member.ts';
import { connectionsOf, withLoopback } from '../../../../packages/raft/sim/shard-deployments/member-process.ts';

const SHARDS = [
  ['a1', 'a2', 'a3'],
  ['b1', 'b2', 'b3'],
];

const handlers = shardedHandlersOf(
  defineSharded({
    initial: () => ({ count: 0 }),
    commands: { add: (values) => values.map((value) => ++value.count) },
    queries: { get: (values) => values.map(({ count }) => count) },
  }),
);

const log = () => undefined;

async function startMember(area: WideArea, shard: number, id: string) {
  const machine = area.machine(id);
  const { storage, clock } = machine;
  const random = (): number => nextUint32(machine.random);
  const network = networkOver(machine.transport, random());
  const identity = { name: `shard-${shard}`, id, members: addressesOf(SHARDS[shard]!), create: 'if-all-empty' };
  const settings = settingsOf({ ...shardService(handlers, shard, SHARDS.length), ...identity, log });
  const member = new Member<RaftNode>(settings, { storage, clock, random, network });
  const service = serviceOf(member, await member.start(RaftNode));
  const connections = connectionsOf(machine, { shards: SHARDS }, withLoopback(network, id, member), 10_000);
  await startShardMember(service, shard, connections, log);
  return service;
}

/** Returns a client that lists the leader of each shard. */
export async function startShards(area: WideArea) {
  const members = await Promise.all(
    SHARDS.map((ids, shard) => Promise.all(ids.map((id) => startMember(area, shard, id)))),
  );
  await area.sleep(2_000);

  const machine = area.machine('client');
  const leaders = members.map(([member]) => [member.leader]);
  const connections = connectionsOf(machine, { shards: leaders }, networkOver(machine.transport, 1), 10_000);
  return { db: clientOf(handlers, connections, transactionTimeoutOf(undefined), undefined), keyOn };
}

/** Returns a key of this shard, which differs for each number. */
function keyOn(shard: number, number: number): string {
  let key = `${number}`;
  while (shardOf(key, SHARDS.length) !== shard) key += '+';
  return key;
}
