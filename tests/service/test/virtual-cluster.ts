import { ManualClock } from '@dsys/core/driver';
import { defineService } from '@dsys/core/service';
import * as paxos from '@dsys/paxos/service-testing';
import * as raft from '@dsys/raft/service-testing';
import { onTestFinished } from 'vitest';

export const PROTOCOLS = [
  ['Raft', raft.testCluster],
  ['Multi-Paxos', paxos.testCluster as unknown as typeof raft.testCluster],
] as const;

export const IDS = ['n1', 'n2', 'n3'];

export const counter = defineService({
  state: { count: 0, things: [] as unknown[] },
  commands: {
    add: (state, n: number) => (state.count += n),
    keep: (state, thing: unknown) => {
      state.things.push(thing);
      return state.things;
    },
    context() {
      return [this.index, this.now, this.random(), this.random()];
    },
    addThenThrow(state) {
      state.count++;
      throw Object.assign(new RangeError('out of stock'), { code: 'sold-out' });
    },
  },
  queries: { count: (state) => state.count },
});

/** `run` advances the time until a promise settles. If it never does, the error has the end of `logs`. */
export function virtualTime(clock: ManualClock, logs: readonly string[]) {
  const advance = async (ms: number) => {
    for (let passed = 0; passed < ms; passed += 20) {
      clock.advance(20);
      await clock.settle();
    }
  };
  const run = async <T>(promise: Promise<T>): Promise<T> => {
    let isSettled = false;
    const settle = () => {
      isSettled = true;
    };
    promise.then(settle, settle);
    await clock.settle();
    for (let steps = 0; !isSettled; steps++) {
      if (steps > 3_000) throw new Error(`still pending after a virtual minute:\n${logs.slice(-12).join('\n')}`);
      await advance(20);
    }
    return promise;
  };
  return { run, advance };
}

/** Starts a cluster on virtual time. */
export async function virtualCluster(testCluster: typeof raft.testCluster, options: object = {}) {
  const clock = new ManualClock(1_000_000);
  const logs: string[] = [];
  const { run, advance } = virtualTime(clock, logs);
  const log = (level: string, message: string, fields: object) =>
    logs.push(`${message} ${JSON.stringify(fields)} ${level}`);
  const cluster = await run(testCluster({ ...counter, clock, log, ...options }));
  onTestFinished(() => run(cluster.close()));
  const leader = (via = 'n1') => cluster.member(via).leader!;
  const followers = () => IDS.filter((id) => id !== leader());
  return { cluster, clock, logs, run, advance, leader, followers, member: cluster.member };
}
