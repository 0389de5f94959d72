import { expect, test } from 'vitest';
import { checkConsensus, protocolWithout } from '../src/index.ts';

test.each(['agreement', 'validity', 'termination'])(
  'the protocol without %s has the two other properties',
  (property) => {
    const verdict = checkConsensus(protocolWithout(property));
    const lost = Object.keys(verdict).filter((each) => verdict[each] !== null);
    expect(lost).toEqual([property]);
  },
);

test('a process that waits for all others never decides if one crashes', () => {
  const { termination } = checkConsensus(protocolWithout('termination'));
  expect(termination.path.filter((action) => action.startsWith('crash'))).toHaveLength(1);
  expect(termination.loop).toEqual([]);
});

test('an unknown property and malformed states are rejected', () => {
  for (const wrong of ['consistency', 'toString', null, 7])
    expect(() => protocolWithout(wrong)).toThrow(expect.objectContaining({ code: 'bad-option' }));
  const shapeless = { initial: () => [{}], next: () => [] };
  for (const wrong of [shapeless, null])
    expect(() => checkConsensus(wrong)).toThrow(expect.objectContaining({ code: 'bad-option' }));
});
