import { afterEach, expect, test, vi } from 'vitest';
import * as generals from '../src/index.js';

afterEach(() => void vi.restoreAllMocks());

test('deprecated exports are aliases', () => {
  expect(generals.every).toBe(generals.exploreAll);
  expect(generals.question).toBe(generals.findSuspects);
  expect(generals.hexagon).toBe(generals.hexagonAttack);
  expect(generals.overANetwork).toBe(generals.toProtocol);
});

test('exploreAll reports its counts under both names', () => {
  const result = generals.exploreAll(generals.oralMessages({ traitors: 1 }), { nodes: 3, traitors: 1 });
  expect(result).toMatchObject({ agreementViolations: 0, disagreements: 0, validityViolations: 2, disobediences: 2 });
});

test('an unknown option prints a warning with the nearest name', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  generals.oralMessages({ traitors: 1, value: [0, 1] } as never);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('Did you mean "values"?')]]);
});
