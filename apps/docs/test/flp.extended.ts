import { paxos } from '@dsys/paxos';
import { coreSystem, coresOf, lasso } from '@dsys/theorems';
import { expect, test } from 'vitest';
import { codeFor } from '../demos/flp/code.ts';
import { flpDemo, rules } from '../demos/flp/demo.ts';
import { type Action, nextMessage, type State } from '../demos/flp/state.ts';
import { canonicalize, decided, decisionIn, ESCAPES, type Escape, messagesIn, SYSTEMS } from '../demos/flp/system.ts';
import { player } from './played.ts';

const play = player(flpDemo);
const [dance, withPause] = flpDemo.goals.map(({ solution }) => solution!().actions);
const under = (what: Escape): Action => ({ type: 'under', under: what });

/** Continues as Play does until it stops. Returns the state and the last sentence. */
function playOn(...before: Action[]) {
  let { state, sentence } = play(...before);
  for (let next = rules.next(state); next !== null; next = rules.next(state)) {
    const after = flpDemo.step(state, next);
    sentence = flpDemo.narrate(state, next, after);
    const isOver = rules.isStop(state, after);
    state = after;
    if (isOver) break;
  }
  return { state, sentence };
}

test('the livelock of two Paxos proposers is eight deliveries long and can repeat forever', () => {
  const { state, sentence, reached } = play(...dance!);
  expect(state.loop).toBe(8);
  expect(sentence).toContain('The state is the same as 8 deliveries ago');
  expect(reached).toEqual(['dance']);
  expect(play(...dance!, ...dance!.slice(-8)).state).toMatchObject({ loop: 8, deliveries: 22 });
});

test('Play prevents a decision, and stops once the state repeats', () => {
  const { state, sentence } = playOn();
  expect(state).toMatchObject({ loop: 8, deliveries: 14 });
  expect(sentence).toContain('they never decide');
});

test('Play also prevents a decision after any two deliveries by the reader', () => {
  const choices = (...actions: Action[]): Action[][] =>
    messagesIn(play(...actions).state.net).map(({ from, to }) => [...actions, { type: 'deliver', from, to }]);
  for (const actions of choices().flatMap((first) => choices(...first)))
    expect(playOn(...actions).sentence, JSON.stringify(actions)).toContain('they never decide');
});

test.each(ESCAPES.slice(1))('Play reaches a decision with %s', (what) => {
  const { state, sentence } = playOn(under(what));
  expect(decisionIn(state.net)).not.toBeNull();
  expect(sentence).toContain('They decide: ');
});

test.each([
  ['a pause', 16],
  ['a leader', 24],
] as const)('with %s they decide within %i deliveries, in whatever order', (what, steps) => {
  const system = { ...SYSTEMS[what], initial: () => [play().state.net] };
  expect(lasso(system, { decided, canonicalize })).toMatchObject({ decides: true, steps });
  expect(play(under(what)).sentence).toContain(`at most ${steps} deliveries`);
});

test('under a coin the reader can’t choose', () => {
  const { state } = play(under('a coin'));
  const others = messagesIn(state.net).filter(({ from, to }) => {
    const next = rules.next(state);
    return next?.type === 'deliver' && (next.from !== from || next.to !== to);
  });
  expect(others).toHaveLength(3);
  for (const { from, to } of others)
    expect(() => play(under('a coin'), { type: 'deliver', from, to })).toThrow('The coin has picked another');
});

test('each goal is reached by its solution, and not by the last step before', () => {
  expect(play(...withPause!).reached).toEqual(['dance', 'escape']);
  expect(play(...withPause!.slice(0, -1)).reached).toEqual(['dance']);
  expect(play(...dance!.slice(0, -1)).reached).toEqual([]);
});

test('each link has at most one message on it, whatever is delivered', () => {
  for (let seed = 1; seed < 13; seed++) {
    let state: State = play(under(ESCAPES[seed % 4]!)).state;
    for (let i = seed; decisionIn(state.net) === null && state.deliveries < 40; i = (i * 48271) % 2147483647) {
      const letters = messagesIn(state.net);
      const links = letters.map(({ from, to }) => [from, to].sort().join());
      expect(new Set(links).size).toBe(letters.length);
      const { from, to } = letters[i % letters.length]!;
      const next = state.under === 'a coin' ? rules.next(state)! : ({ type: 'deliver', from, to } as const);
      state = flpDemo.step(state, next);
    }
  }
});

test('the code that is shown delivers the same to the same cores', () => {
  const { state } = play(...dance!);
  const program = codeFor(state)
    .replace(/^import.*$/gm, '')
    .replace(/\nfor \(const \{ state[\s\S]*$/, '\nreturn world;');
  const world = new Function('paxos', 'coreSystem', 'coresOf', program)(paxos, coreSystem, coresOf);
  expect(canonicalize(world)).toBe(canonicalize(state.net));
});

test('a link that holds anything else is refused, and so is a message that isn’t there', () => {
  for (const action of [null, { type: 'drop' }, { type: 'deliver', from: 'A', to: 'z' }, { type: 'under', under: 'x' }])
    expect(() => flpDemo.readAction(action)).toThrow(RangeError);
  expect(() => play({ type: 'deliver', from: 'x', to: 'A' })).toThrow('No message is in flight from x to A.');
  const over = playOn(under('a leader'));
  expect(() => flpDemo.step(over.state, { type: 'deliver', from: 'A', to: 'x' })).toThrow('They have decided');
});

test('choosing an assumption after the decision says that the run is over', () => {
  let { state } = play();
  const actions: Action[] = [];
  while (decisionIn(state.net) === null) {
    const { from, to } = nextMessage(state)!;
    actions.push({ type: 'deliver', from, to });
    state = flpDemo.step(state, actions.at(-1)!);
  }
  expect(play(...actions, under('a pause')).sentence).toMatch(/^This run is over: they have decided on \w+\./);
});
