import { beforeEach, describe, expect, test, vi } from 'vitest';
import { nginx } from '../../src/compat/index.ts';
import { Ring, type RingNode, type RingOptions } from '../../src/index.ts';
import { KEYS, setUp } from './harness.ts';

const warn = vi.fn();
beforeEach(() => {
  const spy = vi.spyOn(console, 'warn').mockImplementation(warn.mockClear());
  return () => spy.mockRestore();
});

const listOf = (weight: number, hosts = [1, 2, 3, 4]) => hosts.map((host) => ({ id: `10.0.0.${host}:6379`, weight }));
const placementWith = (options: RingOptions) => (nodes: RingNode[]) => Ring.of(nodes, options);

/** Lists with the weight 0.25 that `Ring.of` refuses because of their addresses. */
const UNBALANCED = Array.from({ length: 60 }, (_, i) => listOf(0.25, [1, 2, 3, 5 + i])).filter((list) => {
  try {
    return !Ring.of(list);
  } catch {
    return true;
  }
});

describe.each([
  ['the default placement', undefined],
  ['a placement that calls Ring.of', placementWith({})],
])('a pool with %s', (_, placement) => {
  test('follows every later list, and warns once of an imbalance', async () => {
    const { pool } = await setUp({ nodes: listOf(0.25), placement });
    expect(warn).not.toHaveBeenCalled();

    expect(UNBALANCED.length).toBeGreaterThan(1);
    for (const list of [...UNBALANCED, [], listOf(0.001)]) {
      pool.setNodes(list);
      if (list.length === 0) continue;
      const ring = Ring.of(list, { weightUnit: 1 });
      expect(KEYS.map((key) => pool.owner(key))).toEqual(ring.ownerMany(KEYS));
    }
    expect(warn.mock.calls).toEqual([[expect.stringMatching(/^openPool: .*fair share.*placement: .*weightUnit/)]]);
  });

  test('accepts a first list whatever its addresses, which Ring.of still refuses afterwards', async () => {
    const { pool } = await setUp({ nodes: UNBALANCED[0]!, placement });
    expect([pool.status().up, warn.mock.calls.length]).toEqual([4, 1]);
    expect(() => Ring.of(UNBALANCED[0]!)).toThrow('the scale of the weights');
  });

  test.each([[[64, 128, 256]], [[0.1, 0.2, 0.3]], [[0.001, 0.001, 0.001]]])(
    'places a list with the weights %j after a restart as it did before',
    async (weights) => {
      const list = weights.map((weight, i) => ({ id: `cache-${i}`, weight }));
      const { pool: running } = await setUp({ nodes: listOf(1), placement });
      running.setNodes(list);
      const warnings = warn.mock.calls.splice(0);

      const { pool: restarted } = await setUp({ nodes: list, placement });
      expect(KEYS.map((key) => restarted.owner(key))).toEqual(KEYS.map((key) => running.owner(key)));
      expect(warn.mock.calls).toEqual(warnings);
    },
  );

  test('refuses a weight of 0 with the remedies for draining and for DNS SRV, and keeps its list', async () => {
    const { pool } = await setUp({ nodes: listOf(1), placement });
    expect(() => pool.setNodes([...listOf(1, [1]), { id: 'redis://app:secret@cache-2', weight: 0 }])).toThrow(
      expect.objectContaining({
        name: 'RangeError',
        code: 'bad-option',
        option: 'weight',
        message: expect.stringMatching(/^(?!.*secret).*cache-2.*To drain a node, omit it.*DNS SRV.*weight \|\| 1/),
      }),
    );
    expect(pool.status().up).toBe(4);
  });
});

test.each<[number, RingOptions]>([
  [0.1, {}],
  [256, {}],
  [0.001, { weightUnit: 1 }],
  [500, { dialect: nginx() }],
])('a balanced first list with the weight %d and the options %j causes no warning', async (weight, options) => {
  const { pool } = await setUp({ nodes: listOf(weight, [1]), placement: placementWith(options) });
  expect([pool.status().up, warn.mock.calls]).toEqual([1, []]);
});

test.each([null, { weight: 0 }])('the node %j gets the error for a missing ID', async (node) => {
  await expect(setUp({ nodes: [node] })).rejects.toMatchObject({ code: 'bad-option', option: 'id' });
});

test('the error of Ring.of for a weight of 0 keeps its text, because old logs have it', () => {
  expect(() => Ring.of(listOf(0))).toThrow(/^weight must be a number above 0 and at most 1000000, got 0$/);
});
