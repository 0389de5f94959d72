/**
 * The instances increment shared counters concurrently. Each call adds a different power of 4, so one base-4 digit of a
 * counter shows how often that call has counted.
 */
import { between } from '@dsys/core';
import { OutcomeUnknown } from '@dsys/core/service';
import type { Kv } from '../../src/api/kv.ts';
import type { RecipeWorkload } from './workload.ts';

const UNKNOWN_APPLIED = 'an increment with an unknown outcome has counted';
const UNKNOWN_MISSING = 'an increment with an unknown outcome has not counted';
const NOT_APPLIED = 'an increment is rejected as not applied';
/** 4 to this power is still a safe integer. */
const CALLS_PER_COUNTER = 26;

interface Call {
  readonly key: string;
  readonly amount: number;
  outcome: 'pending' | 'acknowledged' | 'unknown' | 'not-applied';
}

export const increments: RecipeWorkload = {
  invariant: 'an acknowledged increment counts once, one with an unknown outcome at most once, and a failed one never',
  cases: [UNKNOWN_APPLIED, UNKNOWN_MISSING, NOT_APPLIED],
  create({ violated, covered }, cluster) {
    const calls: Call[] = [];
    const acknowledged = (): Set<Call> => new Set(calls.filter(({ outcome }) => outcome === 'acknowledged'));

    function check(key: string, sum: number, required: ReadonlySet<Call>): void {
      for (const call of calls.filter((each) => each.key === key)) {
        const times = Math.floor(sum / call.amount) % 4;
        const [min, max] = [required.has(call) ? 1 : 0, call.outcome === 'not-applied' ? 0 : 1];
        if (times < min || times > max)
          violated(`The ${call.outcome} call ${key} += ${call.amount} counts ${times} times.`);
        if (call.outcome === 'unknown') covered(times === 1 ? UNKNOWN_APPLIED : UNKNOWN_MISSING);
      }
    }

    async function increment(kv: Kv, timeoutMs: number): Promise<void> {
      const key = `counters/${Math.floor(calls.length / CALLS_PER_COUNTER)}`;
      const call: Call = { key, amount: 4 ** (calls.length % CALLS_PER_COUNTER), outcome: 'pending' };
      const required = acknowledged().add(call);
      calls.push(call);
      try {
        check(key, await kv.increment(key, call.amount, { timeoutMs }), required);
        if (!cluster.mayLoseWrites) call.outcome = 'acknowledged';
      } catch (error) {
        if (!cluster.isExpected(error)) throw error;
        call.outcome = error instanceof OutcomeUnknown ? 'unknown' : 'not-applied';
        if (call.outcome === 'not-applied') covered(NOT_APPLIED);
      }
    }

    return {
      onMember(kv, process) {
        const { random } = process.env;
        process.repeat(() => Promise.all([100, 1_000].map((maxMs) => increment(kv, between(random, 1, maxMs)))), 1_500);
      },
      async probe(kv, options) {
        const required = acknowledged();
        const { entries } = await kv.list({ prefix: 'counters/', ...options });
        for (const key of new Set(calls.map((call) => call.key)))
          check(key, entries.find((entry) => entry.key === key)?.json<number>() ?? 0, required);
      },
    };
  },
};
