import { expect, test } from 'vitest';
import { diskOf, MAX_INCARNATION, maxSinceOf, partsOf } from '../../src/multi/membership/disk-generation.ts';
import { Harness } from './harness.ts';

test.each([
  [1, 0, 1],
  [1, 5, 6],
  [2, 0, 2 ** 26 + 1],
  [2 ** 26 - 1, 2 ** 26 - 1, 2 ** 52 - 2 ** 26],
  [2 ** 26, 0, 2 ** 52 - 2 ** 26 + 1],
  [2 ** 26 + 1, 7, 2 ** 52 - 2 ** 26 + 4_104],
])('incarnation %i with since %i has the generation %i in every release', (incarnation, since, generation) => {
  expect(diskOf({ incarnation, since })).toBe(generation);
});

test('generations are safe integers that keep the order and the values of their parts', () => {
  const incarnations = [1, 2, 2 ** 26 - 1, 2 ** 26, 2 ** 26 + 1, 2 ** 31, 2 ** 32, 2 ** 40 + 1, MAX_INCARNATION];
  const parts = incarnations.flatMap((incarnation) =>
    [0, 1, maxSinceOf(incarnation)].map((since) => ({ incarnation, since })),
  );
  const generations = parts.map(diskOf);
  expect(generations).toEqual([...new Set(generations)].filter(Number.isSafeInteger).sort((a, b) => a - b));
  expect(generations.map(partsOf)).toEqual(parts);
});

test.each([
  [1, 2 ** 26 - 1],
  [2 ** 26, 4_095],
])('a disk of incarnation %i repairs its log until boot %i, and then names the remedy', (incarnation, lastBoot) => {
  const harness = new Harness();
  harness.boot('n3', { incarnation });
  harness.flush('n3');
  Object.assign(harness.node('n3').disk, { boots: lastBoot - 1 });

  harness.corrupt('n3', 1, { incarnation });
  harness.flush('n3');
  harness.restart('n3', { incarnation });
  expect(partsOf(harness.state('n3').diskGeneration)).toEqual({ incarnation, since: lastBoot });
  expect(() => harness.corrupt('n3', 1, { incarnation })).toThrow(
    expect.objectContaining({ code: 'lost-votes', message: expect.stringContaining('an empty directory') }),
  );
});
