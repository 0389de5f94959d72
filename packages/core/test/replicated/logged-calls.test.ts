import { expect, test } from 'vitest';
import {
  customPayload,
  encodeCall,
  encodeEntry,
  encodeLevelEntry,
  encodeSystemCommand,
} from '../../src/replicated/log-format.ts';
import { countCallEntries } from '../../src/replicated/logged-calls.ts';
import { encodeCommand } from '../../src/sessions/commands.ts';

const inSession = (payload: Uint8Array) =>
  encodeEntry(1, 1, encodeCommand({ type: 'command', session: 1, sequence: 1, firstUnanswered: 1, payload }));

test.each([
  ['a call', 1, inSession(encodeCall('add', [1]))],
  ['a call without a session', 1, encodeEntry(1, 1, encodeCall('add', [1]))],
  ['a command of a custom state machine', 1, inSession(customPayload(Uint8Array.of(1)))],
  ['a migration', 1, inSession(encodeSystemCommand({ type: 'migrate', epoch: 1 }))],
  ['an unknown system command', 1, inSession(Uint8Array.of(1, 255))],
  ['a malformed session command', 1, encodeEntry(1, 1, Uint8Array.of(0xe4, 0x73, 0x73, 1, 9))],
  ['a command of a plain node', 1, Uint8Array.of(7)],
  ['a state check', 0, inSession(encodeSystemCommand({ type: 'check' }))],
  ['a new format level', 0, encodeLevelEntry(6, 1)],
  ['the end of a session', 0, encodeEntry(1, 1, encodeCommand({ type: 'close', session: 1 }))],
])('%s counts as %i entries with calls', (_, count, bytes) => {
  const entries = [
    { kind: 'noop', bytes: new Uint8Array(0) },
    { kind: 'command', bytes },
  ];
  expect(countCallEntries(entries)).toBe(count);
});
