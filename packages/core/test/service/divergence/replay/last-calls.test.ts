/** What a closing member waits for, and when it stops sending. */
import { expect, test, vi } from 'vitest';
import { encodeEntry, encodeSystemCommand, PAYLOAD_KIND } from '../../../../src/replicated/log-format.ts';
import { deadlineIn } from '../../../../src/service/deadline.ts';
import { LastCalls } from '../../../../src/service/divergence/replay/last-calls.ts';
import { encodeCommand } from '../../../../src/sessions/commands.ts';
import { manualTime, observed } from '../../fakes.ts';

const entryOf = (payload: Uint8Array) => ({
  kind: 'command',
  bytes: encodeEntry(1, 1, encodeCommand({ type: 'command', session: 1, sequence: 1, firstUnanswered: 1, payload })),
});
const CALL = entryOf(Uint8Array.of(PAYLOAD_KIND.call));

/** A call, a system command, an entry of the protocol with a call's bytes, and a gap. */
const ENTRIES = { c: CALL, s: entryOf(encodeSystemCommand({ type: 'check' })), p: { ...CALL, kind: 'noop' }, _: null };

/** Closes a member whose log has one entry per letter. It has applied the first, and stored two. */
function closing(letters: string, { leader = 'n2', silenceMs = 2_000, commitIndex = 1 } = {}) {
  const { clock, advance } = manualTime();
  const log = { baseIndex: 0, lastIndex: letters.length, at: (index: number) => ENTRIES[letters[index - 1]] };
  const status = { appliedIndex: 1, durableIndex: 2, commitIndex };
  const health = { live: true };
  const node = { logView: () => ({ log }), status: () => status, health: () => health };
  const send = vi.fn(() => 'queued');
  const lastCalls = new LastCalls({ send } as never);
  const applying = lastCalls.apply({ id: 'n1', leader, clock, node, silenceMs } as never, deadlineIn(clock, 5_000));
  const outcome = observed(applying);

  return {
    status,
    health,
    async isWaitingAfter(ms: number) {
      await advance(ms);
      return outcome() === 'pending';
    },
    isSending() {
      lastCalls.transport.send('n2', new Uint8Array(1));
      return send.mock.calls.length > 0;
    },
  };
}

test.each([
  ['cc', 'n2', { waits: true, sends: true }],
  ['cs', 'n2', { waits: false, sends: true }],
  ['csc', 'n2', { waits: false, sends: false }],
  ['ccsc', 'n2', { waits: true, sends: false }],
  ['cpsp_', 'n2', { waits: false, sends: true }],
  ['csc', 'n1', { waits: true, sends: true }],
])('with the log "%s" and the leader %s, n1 closes with %o', async (letters, leader, expected) => {
  const member = closing(letters, { leader });
  expect({ waits: await member.isWaitingAfter(10), sends: member.isSending() }).toEqual(expected);
});

test.each([
  [2_000, 1_000],
  [60_000, 2_500],
])('with a silence of %i ms, it gives up on an uncommitted call after %i ms', async (silenceMs, waitMs) => {
  const member = closing('cc', { silenceMs });
  expect([await member.isWaitingAfter(waitMs - 5), await member.isWaitingAfter(5)]).toEqual([true, false]);
});

test('it waits for a committed call until the deadline', async () => {
  const member = closing('cc', { commitIndex: 2 });
  expect([await member.isWaitingAfter(4_990), await member.isWaitingAfter(10)]).toEqual([true, false]);
});

test.each([
  ['the call is applied', (member) => member.status.appliedIndex++],
  ['the node has stopped', (member) => Object.assign(member.health, { live: false })],
])('the wait ends once %s', async (_, change) => {
  const member = closing('cc');
  change(member);
  expect(await member.isWaitingAfter(5)).toBe(false);
});
