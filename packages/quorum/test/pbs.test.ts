/** Reproduces the results of Bailis et al., *Probabilistically Bounded Staleness* (VLDB 2012), for N = 3. */
import { describe, expect, test } from 'vitest';
import { pbs } from '../src/index.ts';

const pareto = (share, min, shape) => ({ share, kind: 'pareto', min, shape });
const exponential = (share, rate) => ({ share, kind: 'exponential', rate });

/**
 * Table 3. For the shape of YMMR's writes the paper prints 3.35, but the authors' simulator uses 3.5, which reproduces
 * the paper's results.
 */
const SSD = [pareto(0.9122, 0.235, 10), exponential(0.0878, 1.66)];
const DISK = [pareto(0.38, 1.05, 1.51), exponential(0.62, 0.183)];
const YMMR = [pareto(0.982, 1.5, 3.8), exponential(0.018, 0.0217)];
const YMMR_WRITE = [pareto(0.939, 3, 3.5), exponential(0.061, 0.0028)];
const latencies = (w, others) => ({ w, a: others, r: others, s: others });
const FITS = {
  'LNKD-SSD': latencies(SSD, SSD),
  'LNKD-DISK': latencies(DISK, SSD),
  YMMR: latencies(YMMR_WRITE, YMMR),
};

test.each([
  [1, 1, { 1: 0.3333, 2: 0.5556, 3: 0.7037, 5: 0.8683, 10: 0.9827 }],
  [1, 2, { 1: 0.6667, 2: 0.8889, 3: 0.963, 5: 0.9959 }],
  [2, 1, { 1: 0.6667, 2: 0.8889, 3: 0.963, 5: 0.9959 }],
  [2, 2, { 1: 1 }],
])('k-staleness with R = %d and W = %d matches the paper (§3.1)', (r, w, expected) => {
  const { withinVersions } = pbs({ n: 3, r, w, latencies: FITS['LNKD-SSD'], runs: 1 });
  for (const [k, chance] of Object.entries(expected)) expect(withinVersions(Number(k))).toBeCloseTo(chance, 4);
});

const FOUND = new Map();
/** Caches simulation results across tests. */
function foundFor(name) {
  const found = FOUND.get(name) ?? pbs({ n: 3, r: 1, w: 1, latencies: FITS[name], runs: 100_000, seed: 1 });
  FOUND.set(name, found);
  return found;
}

describe('the simulation matches the paper for R = W = 1', () => {
  test.each([
    ['LNKD-SSD', 0.974, 0.66, 0.66],
    ['LNKD-DISK', 0.439, 0.66, 10.99],
    ['YMMR', 0.893, 5.58, 10.83],
  ])(
    '%s: immediate visibility, and 99.9th percentile read and write latency',
    { tags: 'extended' },
    (name, chance, readMs, writeMs) => {
      const found = foundFor(name);
      expect(Math.abs(found.probabilityVisibleAfter(0) - chance)).toBeLessThan(0.015);
      expect(Math.abs(found.readMs(0.999) / readMs - 1)).toBeLessThan(0.04);
      expect(Math.abs(found.writeMs(0.999) / writeMs - 1)).toBeLessThan(0.04);
    },
  );

  test('92.5 % of reads see a disk write after 10 ms, and all do immediately if R + W > N', {
    tags: 'extended',
  }, () => {
    const disk = { n: 3, w: 1, latencies: FITS['LNKD-DISK'] };
    expect(Math.abs(foundFor('LNKD-DISK').probabilityVisibleAfter(10) - 0.925)).toBeLessThan(0.015);
    expect(pbs({ ...disk, r: 3, runs: 10_000 }).probabilityVisibleAfter(0)).toBe(1);
  });
});

test('a simulation reports progress and stops when its signal is aborted', () => {
  const controller = new AbortController();
  const told = [];
  const onProgress = ({ done, runs }) => {
    told.push(`${done} of ${runs}`);
    if (done > 0) controller.abort(new Error('enough'));
  };
  expect(() => pbs({ n: 3, r: 1, w: 1, latencies: FITS.YMMR, onProgress, signal: controller.signal })).toThrow(
    'enough',
  );
  expect(told).toEqual(['0 of 100000', '10000 of 100000']);
});

test.each([
  [{ signal: 'now' }, 'signal must be'],
  [{ onProgress: true }, 'onProgress must be'],
  [{ r: 4 }, 'r must be'],
  [{ runs: 2_000_000 }, 'runs must be'],
  [{ latencies: { ...FITS.YMMR, a: [] } }, 'latencies.a must be'],
  [{ latencies: { ...FITS.YMMR, a: [pareto(1, 0, 1)] } }, 'latencies.a[0].min must be'],
  [{ latencies: { ...FITS.YMMR, a: [{ share: 1, kind: 'normal' }] } }, 'latencies.a[0].kind must be'],
])('%j is rejected', (more, message) => {
  expect(() => pbs({ n: 3, r: 1, w: 1, latencies: FITS.YMMR, ...more })).toThrow(message);
});
