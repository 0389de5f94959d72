/** Faults of a member's state machine and snapshots, and the episodes that inject them. A fault ends with its process. */
import { pick, type StateMachine } from '@dsys/core';
import type { ServiceNodeOptions, ServiceProtocol } from '@dsys/core/service';
import type { ServiceEnv } from '@dsys/sim';
import type { Operator } from '../operator.ts';
import type { Episode } from '../types.ts';
import { withPausingReaders } from './concurrent-reads.ts';
import type { Client, Db, LogNode } from './definition.ts';

interface Faults {
  /** `apply` waits for it. */
  hang?: Promise<void> | undefined;
  /** If set, time passes during `apply`. It is called when a batch is interrupted. */
  onYield?: (() => void) | undefined;
  /** Delay of each chunk of a snapshot. */
  chunkMs: number;
}

const faultsByProcess = new WeakMap<ServiceEnv, Faults>();
/** Time that passes between two readings of the clock in a slow `apply`. It exceeds a time slice. */
const WORK_MS = 12;

/** Returns the protocol and environment for a member that the episodes below can disturb. */
export function withMachineFaults(
  protocol: ServiceProtocol<LogNode>,
  env: ServiceEnv,
): [ServiceProtocol<LogNode>, ServiceEnv] {
  const faults: Faults = { chunkMs: 0 };
  faultsByProcess.set(env, faults);
  let isWorking = false;
  let workedMs = 0;

  function now(): number {
    if (isWorking) workedMs += WORK_MS;
    return env.clock.now() + workedMs;
  }

  async function* slowly(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      await env.clock.sleep(faults.chunkMs);
      yield chunk;
    }
  }

  const disturbed = (machine: StateMachine): StateMachine => ({
    apply(entries) {
      if (faults.hang !== undefined) return faults.hang.then(() => machine.apply(entries));
      isWorking = faults.onYield !== undefined;
      const results = machine.apply(entries);
      isWorking = false;
      if ('then' in results) faults.onYield?.();
      return results;
    },
    snapshot: (point) => (faults.chunkMs > 0 ? slowly(machine.snapshot(point)) : machine.snapshot(point)),
    restore: (chunks, point) => machine.restore(chunks, point),
  });

  const start = (how: 'bootstrap' | 'join' | 'restart') => (options: ServiceNodeOptions) =>
    protocol[how]({ ...options, stateMachine: disturbed(options.stateMachine) });
  const family = protocol.family ?? 'raft';
  return [
    { family, bootstrap: start('bootstrap'), join: start('join'), restart: start('restart') },
    { ...env, clock: { ...withPausingReaders(env).clock, now } },
  ];
}

type ServiceOperator = Operator<Db, Client>;

async function findLeader(operator: ServiceOperator): Promise<{ id: string; env: ServiceEnv; faults: Faults }> {
  const find = () => operator.healthy().find((id) => operator.isLeader(id));
  await operator.until('a leader', () => find() !== undefined);
  const { env } = operator.cluster.process(find()!)!;
  return { id: env.id, env, faults: faultsByProcess.get(env)! };
}

/** Starts calls together. Their padding fills the log, but not the state. */
function fillLog(operator: ServiceOperator, calls: number, bytes: number): Promise<unknown> {
  const pad = (db: Db): unknown => Reflect.apply(db.call.token, undefined, [new Uint8Array(bytes)]);
  return operator.call(`${calls} calls`, (db) => Promise.all(Array.from({ length: calls }, () => pad(db))));
}

const HANDED_OVER = 'a leader whose apply hangs hands over';

async function hungApply(operator: ServiceOperator): Promise<void> {
  await operator.expectAvailable('before apply hangs');
  const { id, faults } = await findLeader(operator);
  let resume = (): void => undefined;
  faults.hang = new Promise((resolve) => (resume = resolve));
  operator.impaired.add(id);

  await fillLog(operator, 1, 0);
  await operator.until(`${id} to hand over`, () => !operator.isLeader(id));
  await operator.expectAvailable(`while apply hangs on ${id}`);
  operator.covered(HANDED_OVER);

  faults.hang = undefined;
  await operator.attempt(id, async () => resume());
  operator.impaired.delete(id);
}

const INTERRUPTED = 'a batch of slow commands is interrupted';
const OUTRUN = "calls outrun the leader's snapshot";

async function slowMachine(operator: ServiceOperator): Promise<void> {
  const { id, faults } = await findLeader(operator);
  faults.onYield = () => operator.covered(INTERRUPTED);
  await fillLog(operator, 200, 0);
  faults.onYield = undefined;

  faults.chunkMs = pick(operator.random, [200, 600]);
  await fillLog(operator, 1, 20_000);
  for (let i = 0; i < 3; i++) await fillLog(operator, 1, 550_000);
  if (operator.cluster.member(id)?.node.status().snapshotWrittenBytes !== undefined) operator.covered(OUTRUN);
  faults.chunkMs = 0;
}

const UNREADABLE = 'a follower catches up although the snapshot that it needs is unreadable';

async function unreadableSnapshot(operator: ServiceOperator): Promise<void> {
  const behind = pick(operator.random, operator.cluster.members);
  await operator.stop(behind, 'kill');
  await fillLog(operator, 1, 20_000);

  // The first snapshot that is read for a peer stays unreadable.
  const { snapshots } = (await findLeader(operator)).env.storage;
  const read = snapshots.read.bind(snapshots);
  let damaged: string | undefined;
  snapshots.read = (name, options) => {
    if (options?.from !== undefined && name === (damaged ??= name)) throw new Error('EIO');
    return read(name, options);
  };

  await operator.start(behind);
  await operator.untilReady();
  snapshots.read = read;
  if (damaged !== undefined) operator.covered(UNREADABLE);
}

export const machineEpisodes: readonly Episode<Db, Client>[] = [
  { cases: [HANDED_OVER], run: hungApply },
  { cases: [INTERRUPTED, OUTRUN], run: slowMachine },
  { cases: [UNREADABLE], run: unreadableSnapshot },
];
