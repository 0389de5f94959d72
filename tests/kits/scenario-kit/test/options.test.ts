import { outOfRange } from '@dsys/codec';
import { seededRandom } from '@dsys/core';
import { expect, test } from 'vitest';
import { OptionDraws, optionScenario } from '../src/options/index.ts';
import { type OptionTable, SUPPLIED } from '../src/options/table.ts';

interface Options {
  id: string;
  retryMs?: number;
  isFast?: boolean;
  limits?: { bytes?: number };
}

const TABLE: OptionTable<Options> = {
  id: SUPPLIED,
  retryMs: [10, 20],
  isFast: [true],
  limits: { nested: { bytes: [64] } },
};

/** Runs a seed of a service that gets a value for every option. */
function runWith(start: (options: Partial<Options>) => void) {
  const { runSeed } = optionScenario((drawsOf) => ({
    minimumActivity: { acknowledged: 0, faultKinds: 0 },
    system: {
      name: 'drawn',
      nodes: ['n1'],
      prepare: drawsOf,
      async start({ shared }) {
        const draws = shared as OptionDraws;
        await draws.mayRefuse(() => start(draws.draw('node', TABLE, { share: 1 })));
        return {};
      },
    },
  }));
  return runSeed({ seed: 1, maxUs: 1_000, recoveryUs: 1_000 });
}

test('an option is omitted, undefined or a listed value, and an exempt one is always omitted', () => {
  const draws = new OptionDraws(seededRandom(1));
  const all = Array.from({ length: 200 }, (_, instance) => draws.draw('node', TABLE, { instance }));

  const seen = new Set(all.map((options) => ('retryMs' in options ? options.retryMs : 'omitted')));
  expect(seen).toEqual(new Set(['omitted', undefined, 10, 20]));
  expect(all.filter((options) => 'id' in options)).toEqual([]);
});

test("dropping an option changes neither the other options nor the scenario's random stream", () => {
  const random = seededRandom(1);
  const { retryMs: _, ...others } = new OptionDraws(random).draw('node', TABLE, { share: 1 });

  expect(new OptionDraws(random, new Set(['node.retryMs'])).draw('node', TABLE, { share: 1 })).toEqual(others);
  expect(random).toEqual(seededRandom(1));
});

test('a failure lists only the options that it needs', async () => {
  const { violation } = await runWith(({ isFast, limits }) => {
    if (isFast && limits?.bytes) throw new Error('stopped');
  });
  expect(violation?.detail).toMatch(/needs these options: node.isFast: true, node.limits.bytes: 64$/);
});

test('a refusal that names a drawn option makes the seed inconclusive', async () => {
  const report = await runWith(({ retryMs }) => {
    throw outOfRange('retryMs', 'at least 50', retryMs);
  });
  expect(report).toMatchObject({ violation: null, discounted: 'the option retryMs was refused' });
});

test('a refusal that names no drawn option fails the seed', async () => {
  const { violation } = await runWith(() => {
    throw outOfRange('windowMs', 'at least 50', 1);
  });
  expect(violation?.detail).toContain('needs none of the drawn options');
});
