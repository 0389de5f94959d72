/** A pool whose counters pass 2^31 and 2^32, which takes weeks at 1,000 calls per second. */
import { expect, test } from 'vitest';
import { never } from './clock.ts';
import { codeOf, fail, KEYS, setUp } from './harness.ts';

/** Raises every counter that only grows. No API can do that. */
function age(pool, by: number): void {
  for (const endpoint of pool.endpoints.values()) {
    const counters = [
      [endpoint, 'epoch', 'responsesAtLastTimeout'],
      [endpoint.totals, 'calls', 'failures'],
      [endpoint.resets, 'required', 'done'],
      [endpoint.clients.current.calls, 'responses'],
      [endpoint.rounds, 'successes'],
      [endpoint.load.current, 'successes'],
    ];
    for (const [owner, ...names] of counters) {
      for (const name of names) {
        expect(owner[name], name).toBeTypeOf('number');
        owner[name] += by;
      }
    }
    // The scheduled probe belongs to the previous epoch.
    endpoint.scheduleCheck(1_000);
  }
}

/** Lets node a crash, and later hang. Returns all that a user can observe. */
async function observe(ageBy: number) {
  let phase = 'healthy';
  async function call(id: string): Promise<string> {
    if (id !== 'a' || phase === 'healthy') return id;
    return phase === 'hung' ? never() : fail();
  }
  const reset = (id: string) => void log.push(`reset ${id}`);
  const { pool, clock, log } = await setUp({ failover: true, timeoutMs: 500, probe: call, reset });
  age(pool, ageBy);

  const results: string[] = [];
  for (phase of ['healthy', 'down', 'healthy', 'hung', 'healthy']) {
    for (const key of KEYS) {
      void pool
        .run(key, call)
        .catch(codeOf)
        .then((result) => results.push(`${clock.nowMs} ${key} ${result}`));
      await clock.advance(200);
    }
  }

  const totals = pool.status().nodes.map(({ calls, failures }) => [calls - ageBy, failures - ageBy]);
  return { log, results, totals };
}

test.each([31, 32])('across 2^%i, a pool routes, ejects, resets, readmits and counts like a new one', async (bits) => {
  const young = await observe(0);
  expect(young.log.join()).toMatch(/(eject a.*reset a.*readmit a.*){2}/);
  expect(await observe(2 ** bits - 2)).toEqual(young);
});
