import { beforeEach, describe, expect, test, vi } from 'vitest';
import { nginx } from '../../src/compat/index.ts';
import { Ring, type RingNode, type RingOptions } from '../../src/index.ts';
import { idOf } from '../../src/node.ts';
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

  test.each([0.24, 129])('refuses a first list with the mean weight %d, even if it is balanced', async (weight) => {
    await expect(setUp({ nodes: listOf(weight, [1]), placement })).rejects.toMatchObject({
      code: 'bad-option',
      option: 'weightUnit',
      message:
        `the mean weight must be 0.25..128 to balance the ring without a weightUnit, got ${weight}. Pass placement: ` +
        `(nodes) => Ring.of(nodes, { weightUnit: ${weight} }) in every process. That moves keys, so if data is already placed, set it to 1.`,
    });
    expect(Ring.of(listOf(weight, [1])).size).toBe(1);
  });
});

test.each<[number, RingOptions]>([
  [0.25, {}],
  [128, {}],
  [0.25, { pointsPerNode: 16 }],
  [128, { pointsPerNode: 1_024 }],
  [0.125, { pointsPerNode: 1_024 }],
  [4_096, { pointsPerNode: 16 }],
  [0.001, { weightUnit: 1 }],
  [4_096, { weightUnit: 4_096 }],
  [500, { dialect: nginx() }],
])('a first list with the weight %d and the options %j is accepted', async (weight, options) => {
  const { pool } = await setUp({ nodes: listOf(weight, [1]), placement: placementWith(options) });
  expect([pool.status().up, warn.mock.calls]).toEqual([1, []]);
});

test.each([
  [0.12, 1_024, '0.125..128'],
  [4_097, 16, '0.25..4096'],
])('a first list with the weight %d and %d points per node is refused', async (weight, pointsPerNode, range) => {
  await expect(setUp({ nodes: listOf(weight, [1]), placement: placementWith({ pointsPerNode }) })).rejects.toThrow(
    range,
  );
});

test('fractions that sum to 1 get the same verdict in every order', async () => {
  for (const weights of [
    [0.1, 0.2, 0.3, 0.4],
    [0.4, 0.3, 0.2, 0.1],
  ]) {
    const { pool } = await setUp({ nodes: weights.map((weight, i) => ({ id: `node-${i}`, weight })) });
    expect(pool.status().up).toBe(4);
  }
});

test('if the first polled list is refused, the next one is judged too', async () => {
  const lists = [[], listOf(0.01), listOf(0.02), listOf(1)];
  const { pool, clock, log } = await setUp({ nodes: () => lists.shift() ?? listOf(1) });
  await clock.advance(1_000);
  expect(log).toEqual(['error in nodes', 'error in nodes']);
  expect(idOf(pool.owner('key')!)).toBe(Ring.of(listOf(1)).owner('key').id);
});
