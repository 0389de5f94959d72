/** A bank on two real shards of three Raft members, on virtual time, with one transfer that waits before each request. */
import { ManualClock } from '@dsys/core/driver';
import type { Service } from '@dsys/core/service';
import { defineSharded, testShardedCluster } from '@dsys/raft/shards-testing';
import { AMOUNT, FIRST_FRAME, type Observation, TICK_MS, TIMEOUT_MS } from './story.ts';

const bank = defineSharded({
  initial: () => ({ balance: 0 }),
  commands: {
    deposit: ([account], amount: number) => (account.balance += amount),
    transfer([from, to], amount: number) {
      from.balance -= amount;
      to.balance += amount;
    },
  },
  queries: { balance: ([account]) => account.balance },
});

/** A part of a shard's stored format. It is not public API, but `status()` reports neither deadlines nor outcomes. */
interface StoredShard {
  readonly locks: Map<number, { readonly transaction: { readonly deadline: { readonly ms: number } } }>;
  readonly decisions: Map<string, unknown>;
  /** Number of committed transactions, by participant. */
  readonly committed: readonly number[];
}

interface Transfer {
  /** Lets the caller send its next request. */
  proceed(): Promise<void>;
  /** Advances virtual time by `TICK_MS`. */
  tick(): Promise<void>;
  observe(): Promise<Observation>;
}

/** The cluster needs no closing, because it has only virtual timers. */
export async function startTransfer(): Promise<Transfer> {
  const clock = new ManualClock();
  const failures: unknown[] = [];

  async function advance(ms: number): Promise<void> {
    clock.advance(ms);
    await clock.settle();
    if (failures.length > 0) throw failures[0];
  }

  /** The returned object gets the result once there is one. A failure rejects the next `advance`. */
  function spawn<T>(work: Promise<T>): { result?: T } {
    const task: { result?: T } = {};
    work.then(
      (result) => (task.result = result),
      (error: unknown) => failures.push(error),
    );
    return task;
  }

  async function complete<T>(work: Promise<T>): Promise<T> {
    const task = spawn(work);
    await advance(0);
    while (!('result' in task)) await advance(TICK_MS);
    return work;
  }

  const cluster = await complete(testShardedCluster(bank, { shards: 2, clock, timeoutMs: 4 * TIMEOUT_MS }));
  const db = await complete(cluster.connect());
  await complete(db.at('ada').deposit(FIRST_FRAME.ada));

  let sendRequest: () => void;
  const beforeStep = () => new Promise<void>((resolve) => (sendRequest = resolve));
  const caller = await complete(cluster.connect({ transactionTimeoutMs: TIMEOUT_MS, beforeStep }));
  const startMs = clock.now();
  spawn(caller.at('ada', 'bob').transfer(AMOUNT));

  const waitingReads = new Map<string, { result?: number }>();
  async function balanceOf(key: string): Promise<number | null> {
    const read = waitingReads.get(key) ?? spawn(db.at(key).balance());
    await advance(0);
    if (read.result === undefined) waitingReads.set(key, read);
    else waitingReads.delete(key);
    return read.result ?? null;
  }

  function inspect<T>(shard: number, query: (state: StoredShard) => T): Promise<T> {
    const member = cluster.shard(shard).member('n1') as unknown as Service<StoredShard, unknown, unknown, unknown>;
    return complete(member.read(query));
  }

  let deadlineMs: number | null = null;
  return {
    proceed() {
      sendRequest();
      return advance(0);
    },
    tick: () => advance(TICK_MS),
    async observe() {
      const ada = await balanceOf('ada');
      const bob = await balanceOf('bob');
      const [lock] = await inspect(0, ({ locks }) => [...locks.values()]);
      const decision = await inspect(1, decisionIn);
      if (lock !== undefined) deadlineMs = lock.transaction.deadline.ms - startMs;
      return { nowMs: clock.now() - startMs, ada, bob, isLocked: lock !== undefined, decision, deadlineMs };
    },
  };
}

function decisionIn({ decisions, committed }: StoredShard): Observation['decision'] {
  if (decisions.size === 0) return 'none';
  return committed[0] === 0 ? 'abort' : 'commit';
}
