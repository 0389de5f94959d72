import { expect, test } from 'vitest';
import { invitedText } from '../src/commands/log/invited-text.ts';

const found = [{ url: 'http://localhost:9101', status: { id: 'n1', role: 'leader', service: {} } }];

test('status lists only the invited nodes of the roster', async () => {
  const roster = [
    { id: 'n1', state: 'voter' },
    { id: 'n9', state: 'invited' },
  ];
  expect(await invitedText({ ask: async () => ({ roster }) }, found)).toMatch(
    /^ {2}n9 is invited.*members\.remove.*\n$/,
  );
});

test('status lists no invitations if the roster is unavailable', async () => {
  expect(await invitedText({ ask: async () => ({ httpStatus: 404 }) }, found)).toBe('');
  expect(await invitedText({ ask: () => Promise.reject(new Error('timeout')) }, found)).toBe('');
});
