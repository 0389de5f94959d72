import { afterEach, expect, test, vi } from 'vitest';
import { nginx } from '../src/compat/index.js';
import { Ring, RingManager } from '../src/index.js';

const servers = (count: number, weight: number) =>
  Array.from({ length: count }, (_, i) => ({ id: `server-${i + 1}`, weight }));
const sharesOf = (ring: Ring): number[] => ring.ownership().nodes.map(({ share }) => share);

afterEach(() => vi.restoreAllMocks());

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
  expect(Buffer.from(Ring.from(two!).toBytes()).toString('hex')).toBe(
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
])('%d nodes of weight %d cause one warning, and balanced rings none', { tags: 'extended' }, async (count, weight) => {
  vi.resetModules();
  const fresh = (await import('../src/ring/ring.js')).Ring;
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  fresh.of(servers(4, 20));
  fresh.of(servers(count, weight), { weightUnit: weight });
  expect(warn).not.toHaveBeenCalled();
  fresh.of(servers(count, weight));
  fresh.of(servers(50, 0.02));
  expect(warn.mock.calls).toEqual([[expect.stringContaining(`weightUnit to a typical weight, such as ${weight},`)]]);
});
