import { beforeEach, describe, expect, test, vi } from 'vitest';
import { nginx } from '../src/compat/index.ts';
import { Ring, RingManager } from '../src/index.ts';
import { Ring as Lean } from '../src/ring/lean.ts';

const servers = (count: number, weight: number) =>
  Array.from({ length: count }, (_, i) => ({ id: `server-${i + 1}`, weight }));
const sharesOf = (ring: Ring): number[] => ring.ownership().nodes.map(({ share }) => share);

test.each([4_096, 0.01])('a weightUnit of %d gives the balance of weight 1, also after storage and changes', (unit) => {
  const ring = Ring.of(servers(3, unit), { weightUnit: unit });
  const expected = sharesOf(Ring.of(servers(4, 1)));
  for (const each of [ring, Ring.from(ring.toBytes()), Ring.from(ring.toJSON(), { revive: (node) => node })] as Ring[])
    expect(sharesOf(each.with({ id: 'server-4', weight: unit }))).toEqual(expected);
  expect(sharesOf(new RingManager(ring).replaceAll(servers(4, unit)))).toEqual(expected);
});

test('only a unit other than 1 changes the format version and the fingerprint', () => {
  const [plain, one, two] = [undefined, 1, 2].map((weightUnit) => Ring.of(['a'], { weightUnit }).toJSON());
  expect(one).toEqual(plain);
  expect([plain!.version, two!.version, two!.fingerprint]).toEqual([1, 2, 'cb07786775ea7558']);
  expect(Ring.from(two!).toBytes().toHex()).toBe(
    'e473797372696e67000000021b0000000464737973800401016100000000000000f03f00000000000000406ace529ba3dcaf7a',
  );
});

test.each([{ weightUnit: 0 }, { weightUnit: Number.NaN }, { weightUnit: 2, dialect: nginx() }])(
  'an invalid or unsupported weightUnit is rejected (%#)',
  (options) => {
    expect(() => Ring.of(['a:80'], options)).toThrow('weightUnit');
  },
);

test.each([
  [4, 2_048],
  [50, 0.02],
])('%d nodes of weight %d need a weightUnit', (count, weight) => {
  const nodes = servers(count, weight);
  for (const kind of [Ring, Lean])
    expect(() => kind.of(nodes)).toThrow(`weightUnit to a typical weight, such as ${weight},`);
});

test('a ring with unbalanced weights can keep its placement, and opens from its stored forms', () => {
  const ring = Ring.of(servers(50, 0.02), { weightUnit: 1 });
  expect([ring.toBytes(), ring.toJSON()].map((stored) => Ring.from(stored).fingerprint)).toEqual([
    ring.fingerprint,
    ring.fingerprint,
  ]);
});

test('large weights that balance the ring need no weightUnit', () => {
  expect(Ring.of(servers(4, 20)).ownership().maxOverMean).toBeLessThan(1.1);
});

test('the text of a refusal is fixed, because replicated commands throw it', () => {
  expect(() => Ring.of(servers(50, 0.02))).toThrow(
    /^the scale of the weights gives a node \d\.\d\d times its fair share\. Set weightUnit to a typical weight, such as 0\.02, in every process\. That moves keys, so if data is already placed, set it to 1\.$/,
  );
});

describe('a change that unbalances a ring', () => {
  const warn = vi.fn();
  beforeEach(() => {
    const spy = vi.spyOn(console, 'warn').mockImplementation(warn.mockClear());
    return () => spy.mockRestore();
  });

  /** Each of these has one point. */
  const [first, , second, third] = servers(4, 0.001);
  const WARNING = [expect.stringMatching(/^Ring: after this change, .* Set weightUnit to a typical weight/)];

  test.each<[string, (ring: Ring) => Ring]>([
    ['with', (ring) => ring.with(second!)],
    ['apply', (ring) => ring.apply({ add: [second!] })],
    ['RingManager.add', (ring) => new RingManager(ring).add(second!)],
    ['RingManager.replaceAll', (ring) => new RingManager(ring).replaceAll([first!, second!])],
    ['with, after a harmless change', (ring) => ring.reweight(first!.id, 0.0011).with(second!)],
    ['with, after storage', (ring) => Ring.from(ring.toBytes()).with(second!)],
  ])('%s warns once, and keeps the placement', (_, grow) => {
    const grown = grow(Ring.of([first!]));
    expect(warn.mock.calls).toEqual([WARNING]);
    expect(sharesOf(grown)).toEqual(sharesOf(Ring.of([first!, second!], { weightUnit: 1 })));

    grown.with(third!).without(third!.id).without(second!.id).with(second!);
    expect(warn).toHaveBeenCalledOnce();
  });

  test('the lean ring warns once, even if the change is repeated', () => {
    const ring = Lean.of([first!]);
    ring.with(second!);
    ring.with(second!);
    expect(warn.mock.calls).toEqual([WARNING]);
  });

  test.each<[string, () => unknown]>([
    ['a preview', () => Ring.of([first!]).preview({ add: [second!] })],
    ['a weightUnit of 1', () => new RingManager(Ring.of([first!], { weightUnit: 1 })).replaceAll([first!, second!])],
    ['a stored weightUnit', () => Ring.from(Ring.of([first!], { weightUnit: 2 }).toBytes()).with(second!)],
    ['a stored imbalance', () => Ring.from(Ring.of([first!, second!], { weightUnit: 1 }).toBytes()).with(third!)],
  ])('%s gives no warning', (_, run) => {
    run();
    expect(warn).not.toHaveBeenCalled();
  });
});
