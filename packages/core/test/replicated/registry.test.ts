import { describe, expect, test } from 'vitest';
import { FORMAT_LEVEL } from '../../src/replicated/format-level.ts';
import { decodeSystemCommand, encodeLevelEntry, encodeSystemCommand } from '../../src/replicated/log-format.ts';
import {
  applySystemCommand,
  decodeRegistry,
  EMPTY_REGISTRY,
  encodeRegistry,
  type SystemCommand,
} from '../../src/replicated/registry.ts';

const after = (...commands: SystemCommand[]) =>
  commands.reduce((registry, command, i) => applySystemCommand(registry, command, i + 1), EMPTY_REGISTRY);

const INVITE: SystemCommand = { type: 'inviteAddress', address: 'a:1', isLearner: true };
const RAISE = { type: 'raiseLevel', level: 2, epoch: 0 } as const;
const claim = (id: string, epoch: number, address = 'a:1'): SystemCommand => ({
  type: 'claimAddress',
  id,
  address,
  diskId: 'd',
  epoch,
});
const LEARNER: SystemCommand[] = [INVITE, claim('n4', 1), { type: 'activate', id: 'n4', epoch: 2 }];

describe('frozen samples', () => {
  test('a snapshot that uses no feature of version 2 keeps the bytes of version 1', () => {
    const hex = '01010163016b0302026e310303613a310164010100026e320103623a31000100000009';
    const snapshot = decodeRegistry(Uint8Array.fromHex(hex));
    expect(snapshot.members).toMatchObject([
      { id: 'n1', state: 'active', isLearner: false, invitedAs: '' },
      { id: 'n2', state: 'invited', address: 'b:1' },
    ]);
    expect(encodeRegistry(snapshot).toHex()).toBe(hex);
  });

  test('a snapshot with a learner is written in version 2', () => {
    const snapshot = { ...after(...LEARNER, { type: 'promote', id: 'n4' }), now: 9 };
    expect(encodeRegistry(snapshot).toHex()).toBe('020100000401026e340503613a31016403000109696e76697465642d3104000009');
    expect(decodeRegistry(encodeRegistry(snapshot))).toEqual(snapshot);
  });

  test('a snapshot at format level 1 keeps a learner that was invited by its ID', () => {
    const registry = after(...LEARNER);
    const snapshot = { ...registry, members: [{ ...registry.members[0]!, invitedAs: '' }], now: 9 };
    expect(decodeRegistry(encodeRegistry(snapshot)).members).toMatchObject([{ state: 'active', isLearner: true }]);
  });

  test('a snapshot at format level 2 is written in version 3', () => {
    const raised = after(
      { type: 'raiseLevel', level: 2, epoch: 0 },
      { type: 'raiseIndex', to: 7 },
      { type: 'resetClock' },
    );
    const hex = '030100000100000009020501';
    expect(encodeRegistry({ ...raised, now: 9 }).toHex()).toBe(hex);
    expect(decodeRegistry(Uint8Array.fromHex(hex))).toEqual({
      ...raised,
      now: 9,
      formatLevel: 2,
      indexOffset: 5,
      clockEpoch: 1,
    });
  });

  test('a snapshot at format level 7 is written in version 7 only while the alarm is paused', () => {
    const raise = { type: 'raiseLevel', level: 7, epoch: 0 } as const;
    const paused = { ...after(raise, { type: 'setAlarmPaused', isPaused: true }), now: 9 };
    expect(encodeRegistry(paused).toHex()).toBe('0701000001000000090700000100000000000000000001');
    expect(decodeRegistry(encodeRegistry(paused))).toEqual(paused);
    expect(encodeRegistry({ ...paused, isAlarmPaused: false })[0]).toBe(6);
  });

  test('without a paused alarm, a snapshot at format level 7 differs from one at level 6 only in its level', () => {
    const [six, seven] = [6, 7].map((level) => ({ ...after({ type: 'raiseLevel', level, epoch: 0 }), now: 9 }));
    expect([six!, seven!].map((each) => encodeRegistry(each).toHex())).toEqual([
      '06010000010000000906000001000000000000000000',
      '06010000010000000907000001000000000000000000',
    ]);
    expect(decodeRegistry(encodeRegistry(seven!))).toEqual(seven);
    expect(encodeLevelEntry(7, 3).toHex()).toBe(`02${'00'.repeat(18)}01100703`);
  });

  test('the entry that raises the format level has version 2', () => {
    expect(encodeLevelEntry(2, 3).toHex()).toBe(`02${'00'.repeat(18)}01100203`);
  });

  test.each<[string, SystemCommand]>([
    ['01100203', { type: 'raiseLevel', level: 2, epoch: 3 }],
    ['011107', { type: 'raiseIndex', to: 7 }],
    ['0112', { type: 'resetClock' }],
    ['016801', { type: 'setAlarmPaused', isPaused: true }],
    ['0103026e3203623a31', { type: 'invite', id: 'n2', address: 'b:1' }],
    ['0104026e3203623a31016503', { type: 'claim', id: 'n2', address: 'b:1', diskId: 'e', epoch: 3 }],
    ['010a026e3203623a31', { type: 'inviteLearner', id: 'n2', address: 'b:1' }],
    ['010b03613a3101', INVITE],
    ['010c026e3203613a31016403', claim('n2', 3)],
    ['010d026e32', { type: 'promote', id: 'n2' }],
    ['010e026e3203', { type: 'approve', id: 'n2', epoch: 3 }],
    ['010f026e3203623a31', { type: 'move', id: 'n2', address: 'b:1' }],
  ])('%s is the command %j', (hex, command) => {
    expect(decodeSystemCommand(Uint8Array.fromHex(hex))).toEqual(command);
    expect(encodeSystemCommand(command).toHex()).toBe(hex);
  });
});

test.each<[string, SystemCommand[], SystemCommand]>([
  ['a raise of the level from an earlier epoch', [INVITE], { type: 'raiseLevel', level: 2, epoch: 0 }],
  ['a second raise to the same level', [RAISE], { type: 'raiseLevel', level: 2, epoch: 1 }],
  ['a claim that was decided before a raise', [INVITE, { ...RAISE, epoch: 1 }], claim('n4', 1)],
  ['a second invitation of an address', [INVITE], INVITE],
  ['a claim from an earlier epoch', [INVITE], claim('n4', 0)],
  ['a claim of another address', [INVITE], claim('n4', 1, 'b:1')],
  ['a second claim of an invitation', [INVITE, claim('n4', 1)], claim('n5', 2)],
  ['a claim of a withdrawn invitation', [INVITE, { type: 'leave', id: 'invited-1' }], claim('n4', 2)],
  ['a claim of an invitation by ID', [{ type: 'invite', id: 'n5', address: 'a:1' }], claim('n4', 1)],
  ['a claim under the ID of another member', [INVITE, { type: 'invite', id: 'n4', address: 'b:1' }], claim('n4', 2)],
  ['a promotion of a learner that is joining', [INVITE, claim('n4', 1)], { type: 'promote', id: 'n4' }],
  [
    'a promotion of a learner that is leaving',
    [...LEARNER, { type: 'leave', id: 'n4' }],
    { type: 'promote', id: 'n4' },
  ],
  [
    'an approval after a removal',
    [...LEARNER, { type: 'promote', id: 'n4' }, { type: 'leave', id: 'n4' }],
    { type: 'approve', id: 'n4', epoch: 4 },
  ],
  [
    "a deposed leader's rejection after an approval",
    [...LEARNER, { type: 'promote', id: 'n4' }, { type: 'approve', id: 'n4', epoch: 4 }],
    { type: 'activate', id: 'n4', epoch: 4 },
  ],
  [
    'a move of a member that is leaving',
    [...LEARNER, { type: 'leave', id: 'n4' }],
    { type: 'move', id: 'n4', address: 'b:1' },
  ],
  [
    'a move to an address that is in use',
    [...LEARNER, { type: 'invite', id: 'n5', address: 'b:1' }],
    { type: 'move', id: 'n4', address: 'b:1' },
  ],
])('%s has no effect', (_, before, command) => {
  const registry = after(...before);
  expect(applySystemCommand(registry, command, 99)).toBe(registry);
});

test('an entry or a snapshot of a later format level is refused with the remedy', () => {
  const message = new RegExp(`format level.*supports only levels up to ${FORMAT_LEVEL}. Run the same release`);
  expect(() => after({ ...RAISE, level: FORMAT_LEVEL + 1 })).toThrow(message);
  expect(() =>
    decodeRegistry(Uint8Array.fromHex(`030100000100000009${Uint8Array.of(FORMAT_LEVEL + 1).toHex()}0501`)),
  ).toThrow(message);
  expect(() => decodeRegistry(Uint8Array.fromHex('08'))).toThrow(message);
});
