/** Runs whose services throw when they are stopped. The tests in Node.js and in the browser share them. */
import { NO_FAULTS, type ServiceEnv, simulateService } from '../src/index.ts';

export const BRIEF = { seed: 1, profile: NO_FAULTS, maxUs: 300_000, recoveryUs: 100_000 };

/** A loop that sleeps with `env.signal`, and that nothing awaits. It throws after `failsAfter` ticks. */
export const ticker = (failsAfter = Infinity) => ({
  name: 'ticker',
  nodes: ['n1'],
  start({ clock, signal }: ServiceEnv) {
    const tick = async () => {
      for (let ticks = 0; ticks < failsAfter; ticks++) await clock.sleep(100, { signal });
      throw new Error(`tick ${failsAfter}`);
    };
    void tick();
    return {};
  },
});

/** One of these coincides with the start of a brief run, and another with its end. */
const FAILING_TICKS = Array.from({ length: 12 }, (_, i) => i);

async function errorOf(system, options = {}) {
  const { violation } = await simulateService(system, { ...BRIEF, ...options });
  return violation?.detail.split('\n')[0] ?? null;
}

/** Returns the errors of a failing run, and of healthy runs that start just before and after it. */
export async function errorsOfOverlappingRuns() {
  const errors = [];
  for (const tick of FAILING_TICKS) {
    const runs = [errorOf(ticker()), errorOf(ticker(tick), { recoveryUs: 5_000_000 }), errorOf(ticker())];
    errors.push(await Promise.all(runs));
  }
  return errors;
}

export const OWN_ERRORS = FAILING_TICKS.map((tick) => [null, `n1: Error: tick ${tick}`, null]);
