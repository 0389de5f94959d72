/** Measures how reliably `@dsys/chaos` finds known anomalies. Each case runs 10 × `DSYS_SCALE` times. */
import { loadavg } from 'node:os';
import type { RecordResult } from '@dsys/chaos';
import { expect } from 'vitest';
import { ANOMALIES, CONTROLS, testCase } from './chaos-cases.ts';

const RUNS = Math.ceil(10 * Number(process.env['DSYS_SCALE']));
const TIMEOUT_MS = RUNS * 180_000;

/** Returns the number of runs with the expected result, and prints the others. */
async function repeat(
  name: string,
  run: () => Promise<RecordResult>,
  isExpected: (result: RecordResult) => boolean,
): Promise<number> {
  let expected = 0;
  let slowestMs = 0;
  for (let i = 0; i < RUNS; i++) {
    const startedAt = performance.now();
    const result = await run();
    slowestMs = Math.max(slowestMs, performance.now() - startedAt);
    if (isExpected(result)) expected++;
    else console.log(result.summary);
  }
  console.log(
    `${name}: ${expected} of ${RUNS}, slowest ${Math.ceil(slowestMs / 1000)} s, load average ${loadavg()[0]}`,
  );
  return expected;
}

for (const [anomaly, name, needs, run] of ANOMALIES) {
  const body = async (): Promise<void> => {
    const found = await repeat(name, run, ({ anomalies }) => anomalies.some((each) => each.name === anomaly));
    expect(found / RUNS).toBeGreaterThanOrEqual(0.9);
  };
  testCase([needs], `anomaly: ${name} shows ${anomaly} in 90% of the runs`, body, TIMEOUT_MS);
}

for (const [name, needs, run] of CONTROLS) {
  const body = async (): Promise<void> => expect(await repeat(name, run, ({ verdict }) => verdict === 'ok')).toBe(RUNS);
  testCase([needs], `control: ${name} is ok in every run`, body, TIMEOUT_MS);
}
