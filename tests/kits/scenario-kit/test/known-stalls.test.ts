import { expect, test } from 'vitest';
import { stallsWithoutPreVote } from '../src/lasting/known-stalls.js';

test.each([
  ['a slow majority and one fast disk', false, [900, 200, 900], true],
  ['the same disks and pre-vote', true, [900, 200, 900], false],
  ['a fast majority', false, [900, 100, 299], false],
  ['a fast majority and slow spares', false, [100, 100, 100, 900, 900], false],
  ['a fast spare that may join slow voters', false, [900, 900, 900, 200, 900], true],
  ['similar disks', false, [900, 500, 900], false],
])('stallsWithoutPreVote with %s', (_, preVote, flushesMs, expected) => {
  const core = ['n1', 'n2', 'n3', 's1', 's2'].slice(0, flushesMs.length);
  const flushUs = Object.fromEntries(core.map((id, i) => [id, 1_000 * flushesMs[i]]));
  const drawn = new Map([['start.nodeOptions.preVote', new Set([preVote])]]);
  expect(stallsWithoutPreVote({ core, outside: [], faults: [], flushUs, idleUs: null }, { drawn })).toBe(expected);
});
