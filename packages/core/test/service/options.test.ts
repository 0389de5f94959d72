import { expect, onTestFinished, test, vi } from 'vitest';
import { commonSettingsOf } from '../../src/service/options.ts';

test('two members with the same address are refused', () => {
  const members = { n1: 'a.example:7000', n2: 'a.example:7000' };
  expect(() => commonSettingsOf({ name: 'shop', id: 'n1', members })).toThrow('different from the address of "n1"');
});

test('the default log escapes control characters', () => {
  const error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  onTestFinished(() => error.mockRestore());
  commonSettingsOf({ name: 'shop', id: 'n1', members: { n1: 'a.example:7000' } }).log('warn', 'a\n\x1b[2J\x9b', {});
  expect(error.mock.calls).toEqual([['dsys warn: a\\u000a\\u001b[2J\\u009b {"cluster":"shop"}']]);
});

test('the default log prints only warnings and errors', () => {
  const error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  onTestFinished(() => error.mockRestore());
  const { log } = commonSettingsOf({ name: 'shop', id: 'n1', members: { n1: 'a.example:7000' } });
  for (const level of ['debug', 'info', 'warn', 'error'] as const) log(level, 'a', {});
  expect(error.mock.calls).toEqual([['dsys warn: a {"cluster":"shop"}'], ['dsys error: a {"cluster":"shop"}']]);
});
