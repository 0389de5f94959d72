import { expect, test } from 'vitest';
import { encodeEntry, encodeSystemCommand, PAYLOAD_KIND } from '../../../../src/replicated/log-format.ts';
import { LoggedChecksums } from '../../../../src/service/divergence/replay/logged-checksums.ts';
import { encodeCommand } from '../../../../src/sessions/commands.ts';

const entryOf = (payload: Uint8Array) => ({
  kind: 'command',
  bytes: encodeEntry(1, 1, encodeCommand({ type: 'command', session: 1, sequence: 1, firstUnanswered: 1, payload })),
});
const payloadOf = (id: string, index: number) => encodeSystemCommand({ type: 'report', id, index, checksum: id });
const report = (id: string, index: number) => entryOf(payloadOf(id, index));
const SUSPECT = entryOf(
  encodeSystemCommand({ type: 'reportWithStanding', id: 'n1', index: 11, checksum: 'a', standing: 'suspect' }),
);
const CHECK = entryOf(encodeSystemCommand({ type: 'check' }));

/** Returns a log that starts at index 11, and records which entries are read. */
function logOf(entries: readonly (typeof CHECK | null)[]) {
  const read: number[] = [];
  const at = (index: number) => {
    read.push(index);
    return entries[index - 11] ?? null;
  };
  return { baseIndex: 10, lastIndex: 10 + entries.length, at, read };
}

test.each([
  ['its own report', [CHECK, report('n1', 11)], 11],
  ['its own report of a suspect state', [CHECK, SUSPECT], 0],
  ['one other report', [CHECK, report('n2', 11)], 0],
  ['one other report, repeated', [CHECK, report('n2', 11), report('n2', 11)], 0],
  ['two other reports', [CHECK, report('n2', 11), report('n3', 11)], 11],
  ['a later check without reports', [CHECK, report('n1', 11), CHECK], 11],
  ['a late report of an earlier check', [CHECK, CHECK, report('n2', 12), report('n3', 12), report('n1', 11)], 12],
  ['a gap and an unknown command', [CHECK, report('n1', 11), null, entryOf(Uint8Array.of(1, 255))], 11],
  ['a call that looks like a report', [CHECK, entryOf(payloadOf('n1', 11).with(0, PAYLOAD_KIND.call))], 0],
  ['a protocol entry that looks like a report', [CHECK, { ...report('n1', 11), kind: 'configuration' }], 0],
])('the check to verify in a log with %s', (_, entries, index) => {
  expect(new LoggedChecksums('n1').latestIn(logOf(entries))).toBe(index);
});

test('no entry is read twice, or before the latest check', () => {
  const logged = new LoggedChecksums('n1');
  const entries = [CHECK, report('n1', 11), CHECK, report('n1', 13)];
  const [first, grown] = [logOf(entries), logOf([...entries, report('n2', 13)])];
  expect([logged.latestIn(first), logged.latestIn(grown)]).toEqual([13, 13]);
  expect([first.read, grown.read]).toEqual([[14], [15]]);
  expect(logged.checksumsAt(13).map(({ checksum }) => checksum)).toEqual(['n1', 'n2']);
});
