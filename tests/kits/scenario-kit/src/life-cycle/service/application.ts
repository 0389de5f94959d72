/** `replicate()` and `connect()` on either protocol. Appends reveal a lost or repeated command in the history. */
import { chance, nextUint32, pick } from '@dsys/core';
import { NotApplied, type ServiceProtocol, startSimulated } from '@dsys/core/service';
import { FormatRange, networkOver, startClient } from '@dsys/core/service/internal';
import { commonEpisodes } from '../episodes.ts';
import { NODE_OPTIONS } from '../system.ts';
import type { Application } from '../types.ts';
import { bursts, MAX_QUEUED_BYTES } from './bursts.ts';
import { stirring } from './concurrent-reads.ts';
import { type Client, type Db, type first, type LogNode, RELEASES } from './definition.ts';
import { deployment } from './deployment.ts';
import { ledger, liveQueries } from './ledger.ts';
import { machineEpisodes, withMachineFaults } from './machine-faults.ts';
import { failedCommands, HELD_LEVEL, levelRise } from './transactions.ts';
import { agreement, tokens } from './workloads.ts';

export interface Op {
  readonly f: 'append' | 'get';
  readonly key: string;
  readonly value?: string;
}

export const replicatedService = (
  protocol: ServiceProtocol<LogNode>,
  restore: NonNullable<Application<Db>['restore']>,
): Application<Db, Client, Op> => ({
  configure: (random) => ({
    release: pick(random, [0, 0, 0, 1, 2, 2, 2, 3]),
    activation: pick(random, ['automatic', 'manual'] as const),
    maxFormatLevel: chance(random, 0.4) ? HELD_LEVEL : undefined,
  }),
  open: (env, { name, members, release, activation, maxFormatLevel }) =>
    startSimulated(...withMachineFaults(protocol, env), {
      ...(RELEASES[release]!.definition as typeof first),
      ...(maxFormatLevel !== undefined && { maxFormatLevel: new FormatRange(HELD_LEVEL, maxFormatLevel) as never }),
      activation,
      name,
      members,
      nodeOptions: NODE_OPTIONS,
      timeoutMs: 1_500,
      maxQueuedBytes: MAX_QUEUED_BYTES,
      checkIntervalMs: 2_000,
    }),
  connect(env, { name, members }) {
    const random = (): number => nextUint32(env.random);
    const peers = members.map((id) => ({ id, address: id }));
    const network = networkOver(env.transport, random());

    // The timeout is long enough for a call to be retried on a second member.
    return startClient({
      name,
      members: peers,
      network,
      clock: env.clock,
      random,
      timeoutMs: 4_000,
      maxQueuedBytes: MAX_QUEUED_BYTES,
    });
  },
  async backUp(db) {
    await db.query.get('a');
    const { outcome, bytes } = await db.node.backup();
    if (bytes === undefined) throw new NotApplied('unavailable', `The backup ended with "${outcome}".`);
    return bytes;
  },
  restore,
  operations: {
    next(random, client, count) {
      const key = pick(random, ['a', 'b']);
      return chance(random, 0.5) ? { f: 'append', key, value: `${client}.${count} ` } : { f: 'get', key };
    },
    describe: (op) => op,
    run: (db, { f, key, value }) => (f === 'get' ? db.query.get(key) : db.call.append(key, value!)),
  },
  probeCalls(handle) {
    const db = handle.with({ timeoutMs: 10_000 });
    return { read: () => db.query.get('probe'), write: () => db.call.append('probe', '.') };
  },
  workloads: [agreement, tokens, ledger, liveQueries, bursts, failedCommands, stirring<Db, Client>()],
  episodes: [
    ...commonEpisodes<Db, Client>(),
    ...machineEpisodes,
    deployment,
    deployment,
    deployment,
    levelRise,
    levelRise,
  ],
});
