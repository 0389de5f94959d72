import { quorumStore, raftStore } from '@dsys/examples/testing/classify/stores.js';
import { runStoreScenario, type StoreTrial } from '@dsys/theorems';
import { expect, test } from 'vitest';
import { codeFor } from '../demos/cap/code.ts';
import { capDemo, rules } from '../demos/cap/demo.ts';
import { lostIn } from '../demos/cap/narration.ts';
import { type Action, type State, start } from '../demos/cap/state.ts';
import { Replay } from '../demos/kit/replay.ts';
import { decodeRun, encodeRun } from '../demos/kit/run.ts';
import { attempts, SETTINGS, wins } from './cap-search.ts';
import { player } from './played.ts';
import { linesOf } from './rounds.ts';

const { step, narrate, goals } = capDemo;

/** As one press of Play does it: up to the first stop. */
function pressPlay(begin: State) {
  const said: string[] = [];
  let state = begin;
  for (let action = rules.next(state); action !== null; action = rules.next(state)) {
    const after = step(state, action);
    said.push(narrate(state, action, after));
    const isStop = rules.isStop(state, after);
    state = after;
    if (isStop) break;
  }
  return { state, said };
}

const lost = (trial: StoreTrial): string =>
  lostIn(trial)
    .map(({ letter }) => letter)
    .join('');

const goal = (id: string) => goals.find((each) => each.id === id)!;

test('the first press ends with a stale read and an unavailable store, the second with a healed partition', () => {
  const first = pressPlay(start({ r: 1, w: 1 }));
  expect(first.said).toEqual([
    'A client of n1 writes 1. Both stores confirm it.',
    'A client of n3 reads. Both stores give 1.',
    'n3 is partitioned from the other nodes. Its clients can reach only n3.',
    'A client of n1 writes 2. Both stores confirm it.',
    'A client of n3 reads. The quorum store gives 1, which is stale; Raft can’t answer.',
  ]);
  expect([lost(first.state.quorum), lost(first.state.raft)]).toEqual(['C', 'A']);
  const second = pressPlay(first.state);
  expect(second.said.at(-1)).toBe('A client of n1 reads. The quorum store gives 3; Raft gives 2.');
  expect(rules.next(second.state)).toBeNull();
});

test('the sliders ask the same again: R + W above 3 leaves no old value, and no setting serves all with the newest', () => {
  const { state } = pressPlay(pressPlay(start({ r: 1, w: 1 })).state);
  const letters = SETTINGS.map(({ r, w }) => {
    const action: Action = { type: 'quorums', r, w };
    const after = step(state, action);
    expect(goal('both').reachedBy(state, action, after)).toBe(false);
    expect(goal('both').explainFailure!(state, action, after)).toContain('CAP theorem');
    expect(goal('quorums').reachedBy(state, action, after)).toBe(after.quorum.contradiction === null);
    return lost(after.quorum);
  });
  expect(letters).toEqual(['C', 'CA', 'A', 'CA', 'A', 'A', 'A', 'A', 'A']);
});

const play = player(capDemo);
const write = (node: 'n1' | 'n3'): Action => ({ type: 'write', node });
const read = (node: 'n1' | 'n3'): Action => ({ type: 'read', node });
const CUT: Action = { type: 'cut', node: 'n3' };

test.each<[string, Action[]]>([
  ['the reader’s side has overwritten the write', [CUT, write('n3'), write('n1'), read('n1')]],
  ['the partition has healed since the write', [CUT, write('n1'), { type: 'heal' }, CUT, read('n3')]],
])('a successful read does not reach the impossible goal if %s', (_name, actions) => {
  const { state, reached } = play(...actions);
  expect(lost(state.quorum)).toBe('');
  expect(reached).toEqual([]);
});

// `cap.extended.ts` searches all settings, and runs of any length.
test('no run of up to four clicks reaches the impossible goal with R = W = 1', () => {
  const all = attempts(4);
  // 2 cuts, times 4 pairs of a writer and a reader on opposite sides.
  expect(attempts(3)).toHaveLength(8);
  expect(all.length).toBeGreaterThan(100);
  expect(all.filter((steps) => wins({ r: 1, w: 1 }, steps))).toEqual([]);
});

test('the picture shows each replica’s value, and the messages that the partition drops', () => {
  const { quorum, raft } = play(write('n1'), CUT, write('n1')).state.views;
  for (const { replicas } of [quorum, raft])
    expect(Object.values(replicas).map(({ value }) => value)).toEqual([2, 2, 1]);
  expect(linesOf(quorum.rounds)).toEqual(['n1>n2 store 2, n1>n3 store 2 lost', 'n2>n1 ok']);
  expect(linesOf(raft.rounds)).toEqual([
    'n1>n2 append 2, n1>n3 append 2 lost',
    'n2>n1 ok',
    'n1>n2 commit, n1>n3 commit lost',
  ]);
  expect(raft.rounds.map(({ nodes }) => nodes['n2']!.value)).toEqual([1, 1, 1]);
  expect(raft.replicas['n1']!.isLeader).toBe(true);
});

test('a read with R = 1 needs no message, and a Raft read waits for the leader’s confirmation', () => {
  const { quorum, raft } = play(write('n1'), read('n3')).state.views;
  expect(quorum.rounds).toEqual([]);
  expect(linesOf(raft.rounds)).toEqual([
    'n3>n1 read',
    'n1>n2 confirm, n1>n3 confirm',
    'n2>n1 ok, n3>n1 ok',
    'n1>n3 go ahead',
  ]);
});

test('each way that is shown reaches its goal with its last step', () => {
  for (const { id, solution, reachedBy } of goals) {
    if (solution === undefined) continue;
    const { options, actions } = solution();
    let state = start(capDemo.readOptions(options));
    const reached = actions.map((action) => {
      const before = state;
      state = step(state, action);
      return reachedBy(before, action, state);
    });
    expect(reached.indexOf(true), id).toBe(actions.length - 1);
  }
});

test('the code that is shown sees what the page shows', () => {
  const { state } = pressPlay(start({ r: 1, w: 1 }));
  const printed: string[] = [];
  const program = codeFor(state).replace(/^import.*$/gm, '');
  const console = { log: (...words: unknown[]) => printed.push(words.join(' ')) };
  new Function('runStoreScenario', 'quorumStore', 'raftStore', 'console', program)(
    runStoreScenario,
    quorumStore,
    raftStore,
    console,
  );
  expect(printed.slice(3, 5)).toEqual(['n3 read 1 answered', 'a read was stale']);
  expect(printed.at(-1)).toBe('linearizable');
});

test('a number is called old when one copy could not have given it, and the foot of the table agrees', () => {
  const said: string[] = [];
  const empty = start({ r: 1, w: 2 });
  const read: Action = { type: 'read', node: 'n2' };
  expect(narrate(empty, read, step(empty, read))).toBe('A client of n2 reads. Both stores give “no number yet”.');
  let state = empty;
  const act = (action: Action) => {
    const before = state;
    state = step(state, action);
    said.push(narrate(before, action, state));
  };
  act({ type: 'cut', node: 'n3' });
  for (const node of ['n3', 'n1'] as const) act({ type: 'write', node });
  act({ type: 'read', node: 'n3' });
  // The first write had no answer, so it may have come after the second.
  expect([said.at(-1), lost(state.quorum)]).toEqual([
    'A client of n3 reads. The quorum store gives 1; Raft can’t answer.',
    'A',
  ]);
  act({ type: 'read', node: 'n1' });
  expect(lost(state.quorum)).toBe('CA');
  act({ type: 'cut', node: 'n1' });
  expect(said.at(-1)).toBe('n3 is reconnected, and n1 is partitioned. This demo isolates one node at a time.');
});

test('a link reproduces the run, and an invalid link is rejected', () => {
  const { actions } = goal('quorums').solution!();
  const history = { steps: actions.map((action, i) => ({ action, parent: i - 1 })), at: actions.length - 1 };
  const run = decodeRun(encodeRun({ demo: 'cap', version: 1, options: { r: 1, w: 1 }, history }), capDemo);
  expect(new Replay(capDemo, run.options).narrationAt(run.history)).toBe(
    'Now a read waits for 2 of 3 copies, and a write for 2. The same requests again: one client has no answer, and no read is stale.',
  );
  for (const action of [null, { type: 'drop' }, { type: 'read', node: 'n4' }, { type: 'cut', node: 'n2' }])
    expect(() => capDemo.readAction(action)).toThrow(RangeError);
  expect(() => capDemo.readOptions({ r: 4, w: 1 })).toThrow('R is a whole number from 1 to 3.');
});
