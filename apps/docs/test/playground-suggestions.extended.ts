/** Follows each suggestion of the playground's page, and of its narration, on all protocols. */
import { describe, expect, test } from 'vitest';
import { readText } from '../build/page-files.ts';
import { type Action, linkOf, PROTOCOLS, type ProtocolName } from '../demos/playground/model.ts';
import { narrate } from '../demos/playground/narration.ts';
import { call, play, preset } from './playground-session.ts';

const add = call('add', '1');
const crash = (id: string): Action => ({ type: 'crash', id });
const restart = (id: string): Action => ({ type: 'restart', id });
const leaderIn = ({ members }) => members.find(({ isLeader }) => isLeader)?.id;

async function counter(protocol: ProtocolName) {
  const act = await play(preset('Counter'), protocol);
  const leader = leaderIn(act.first);
  const { members } = PROTOCOLS[protocol];
  return { act, leader, members, followers: members.filter((id) => id !== leader) };
}

function expectCount(view, count: number, down: readonly string[] = []): void {
  const running = view.members.filter(({ id }) => !down.includes(id));
  expect(running).toMatchObject(running.map(() => ({ status: 'up', state: `{ count: ${count} }` })));
}

/** The tests of each item under "Things to try", by its bold text. */
const SUGGESTIONS: Record<string, (protocol: ProtocolName) => Promise<void>> = {
  async 'Crash the leader during a call.'(protocol) {
    // Each number of steps crashes it in another phase of the call.
    for (let steps = 0; steps < 5; steps++) {
      const { act, leader } = await counter(protocol);
      await act.step(add);
      for (let i = 0; i < steps; i++) await act.step();
      expect((await act(crash(leader))).result).toBe('1');

      const next = await act(add);
      expectCount(next, 2, [leader]);
      expect(leaderIn(next)).toBeDefined();
      expectCount(await act(restart(leader)), 2);
    }
  },

  async 'Crash two members.'(protocol) {
    const { members } = PROTOCOLS[protocol];
    for (const [i, restarted] of members.entries()) {
      const other = members.at(i - 1)!;
      const { act } = await counter(protocol);
      expect(narrate(await act(crash(restarted), crash(other)), protocol)).toContain('Restart a member');

      let view = await act.step(add);
      for (let steps = 0; steps < 8; steps++) view = await act.step();
      expect(view.calls).toMatchObject([{ outcome: 'pending' }]);

      const resumed = await act(restart(restarted));
      expect(resumed.result).toBe('1');
      expectCount(resumed, 1, [other]);
      expectCount(await act(restart(other)), 1);
    }

    const { act } = await counter(protocol);
    expect((await act(...members.slice(0, 2).map(crash), add)).calls).toMatchObject([{ outcome: 'failed' }]);
  },

  async 'Cut all links of a member.'(protocol) {
    for (const cutOff of PROTOCOLS[protocol].members) {
      const { act, members } = await counter(protocol);
      const others = members.filter((id) => id !== cutOff);
      const toggles = others.map((id): Action => ({ type: 'toggle-link', link: linkOf(id, cutOff) }));
      await act(...toggles);
      const cut = await act(add);
      expectCount(cut, 1, [cutOff]);
      expect(cut.members.find(({ id }) => id === cutOff)).toMatchObject({ state: '{ count: 0 }', agreement: 'behind' });
      expectCount(await act(...toggles), 1);
    }
  },

  async 'Make a PBFT member lie.'(protocol) {
    for (const id of PROTOCOLS[protocol].members) {
      const { act } = await counter(protocol);
      // Only PBFT's members have the button. The client of another protocol takes the first reply.
      if (protocol === 'PBFT') await act({ type: 'toggle-lying', id });
      const { result, repliers } = await act(add);
      expect(result).toBe('1');
      if (protocol !== 'PBFT') return expect(repliers).toHaveLength(1);
      expect(repliers).toEqual(['n1', 'n2'].includes(id) ? ['n1', 'n2', 'n3', 'n4'] : ['n1', 'n2']);
    }
  },

  async 'Overdraw an account at the bank.'(protocol) {
    const act = await play(preset('Bank'), protocol);
    const { result, states } = await act(call('pay', "'ana', 'bo', 101"));
    expect(result).toContain('ana has only 100');
    expect(states).toEqual(act.first.members.map(({ state }) => state));
  },

  async 'Run the buggy lottery.'(protocol) {
    const { calls, states } = await (await play(preset('Buggy-lottery'), protocol))(call('draw'));
    const hasTrials = protocol !== 'PBFT';
    expect(calls[0].outcome).toBe('failed');
    expect(calls[0].result).toContain(hasTrials ? 'is not deterministic' : 'OutcomeUnknown');
    expect(states.every((state) => state.includes('winner: 0'))).toBe(hasTrials);
  },
};

test('each suggestion of the page has a test', () => {
  const stated = readText('apps/docs/demos/playground/index.md').match(/(?<=^- \*\*).*?(?=\*\*)/gm);
  expect(Object.keys(SUGGESTIONS)).toEqual(stated);
});

describe.each(Object.keys(PROTOCOLS))('on %s', (protocol: ProtocolName) => {
  test.each(Object.keys(SUGGESTIONS))('“%s” has the stated effect', (title) => SUGGESTIONS[title](protocol));

  test('a follower that is restarted after a call catches up, and the leader stays', async () => {
    const { act, leader, followers } = await counter(protocol);
    for (const [i, id] of followers.entries()) {
      expect(narrate(await act(crash(id)), protocol)).toContain(`then restart ${id}`);
      await act(add);
      const restarted = await act(restart(id));
      expectCount(restarted, i + 1);
      expect(new Set(restarted.steps.map(leaderIn))).toEqual(new Set([leader]));
    }
  });

  test('no time passes between two steps while a member starts', async () => {
    const { act, members } = await counter(protocol);
    await act(...members.map(crash));
    const { steps } = await act(restart('n1'));
    for (const [i, { timeMs }] of steps.slice(1).entries()) expect(timeMs - steps[i].timeMs).toBeLessThanOrEqual(250);
  });

  test('each example in a “Try” comment returns a result', async () => {
    for (const name of ['Counter', 'Bank', 'Page-views']) {
      const act = await play(preset(name), protocol);
      for (const { name, example, isQuery } of act.first.operations) {
        expect((await act(call(name, example, isQuery))).calls.at(-1)).toMatchObject({ outcome: 'returned' });
      }
    }
  });
});
