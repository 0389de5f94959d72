import { ManualClock } from '@dsys/core/driver';
import { onTestFinished } from 'vitest';
import { type QuorumTestClusterOptions, testCluster } from '../../src/entry-points/service-testing.ts';

/** `run` advances the time until a promise settles. */
export function virtualTime() {
  const clock = new ManualClock(1_000_000);
  const logs: string[] = [];
  const advance = async (ms: number) => {
    for (let passed = 0; passed < ms; passed += 50) {
      clock.advance(50);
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
      if (steps > 1_200) throw new Error(`still pending after a virtual minute:\n${logs.slice(-12).join('\n')}`);
      await advance(50);
    }
    return promise;
  };
  const isPendingAfter = async (ms: number, promise: Promise<unknown>) => {
    const settled = promise.then(
      () => false,
      () => false,
    );
    return Promise.race([settled, advance(ms).then(() => true)]);
  };
  const log = (_: string, message: string, fields: object) => logs.push(`${message} ${JSON.stringify(fields)}`);
  return { clock, logs, log, run, advance, isPendingAfter };
}

/** Starts a cluster on virtual time. */
export async function virtualCluster<V>(options: QuorumTestClusterOptions<V> = {}) {
  const { clock, logs, log, run, advance, isPendingAfter } = virtualTime();
  const cluster = await run(testCluster<V>({ clock, log, ...options }));
  onTestFinished(() => run(cluster.close()));
  const states = async (via = 'n1') =>
    (await cluster.member(via).members.list()).map(({ id, state }) => `${id} ${state}`).join(', ');
  return { cluster, logs, run, advance, isPendingAfter, states, member: cluster.member };
}

/** A matcher for a typed error. */
export const failure = (name: string, code: string, text = '') => ({
  name,
  code,
  message: { asymmetricMatch: (message: string) => message.includes(text) },
});
