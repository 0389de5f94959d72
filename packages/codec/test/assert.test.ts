import { expect, test } from 'vitest';
import { assert, InvariantViolation, unreachable } from '../src/index.ts';

test('a true assertion does not throw', () => {
  const value = 5 as number | null;
  assert(value !== null, 'five is something');
  expect(value + 1).toBe(6);
});

test('a false assertion throws with the claim as its message', () => {
  const fail = () => assert(1 + 1 === 3, 'only stored entries are committed');
  expect(fail).toThrow(InvariantViolation);
  expect(fail).toThrow('only stored entries are committed');
  expect(fail).toThrow(expect.objectContaining({ code: 'invariant-violation', name: 'InvariantViolation' }));
});

test('a switch with a missing case throws if the case occurs', () => {
  type Input = { type: 'receive' } | { type: 'timeout' };
  const all = (input: Input): number => {
    switch (input.type) {
      case 'receive':
        return 1;
      case 'timeout':
        return 2;
      default:
        return unreachable(input);
    }
  };
  const forgetful = (input: Input): number => {
    switch (input.type) {
      case 'receive':
        return 1;
      default:
        return unreachable(input as never);
    }
  };
  expect(all({ type: 'timeout' })).toBe(2);
  expect(() => forgetful({ type: 'timeout' })).toThrow('unhandled case: timeout');
  expect(() => all({ type: 'persisted' } as never)).toThrow(InvariantViolation);
  for (const odd of [null, undefined, 5, 'text'])
    expect(() => unreachable(odd as never)).toThrow(`unhandled case: ${odd}`);
});
