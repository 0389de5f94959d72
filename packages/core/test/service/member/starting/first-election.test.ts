import { expect, test, vi } from 'vitest';
import { expediteFirstElection } from '../../../../src/service/member/starting/first-election.ts';
import { manualTime } from '../../fakes.ts';

test.each([
  ['after the election timeout', () => undefined, 5],
  ['with the first leader', (member) => (member.leader = 'n2'), 1],
  ['when the member stops', (_, stopping) => stopping.abort(), 1],
])('start-up hints name the first term, and end %s', async (_, change, count) => {
  const { clock, advance } = manualTime();
  const stopping = new AbortController();
  const node = { status: () => ({ term: 3 + clock.now() }), hintStarting: vi.fn() };
  const member = { node, clock, leader: null, signal: stopping.signal, silenceMs: 200 };
  const ended = expediteFirstElection(member as never);
  change(member, stopping);
  for (let i = 0; i < 10; i++) await advance(20);
  await ended;
  expect(node.hintStarting.mock.calls).toEqual(Array(count).fill([3]));
});
