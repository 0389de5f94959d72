import { readdirSync, readFileSync } from 'node:fs';
import { checkCluster, findEquivocations, verifyEquivocation } from '@dsys/pbft';
import { verifyClaim } from '@dsys/pbft/keys';
import { named } from '@dsys/sim';
import { expect, test } from 'vitest';
import { Replay } from '../demos/kit/replay.ts';
import { decodeRun } from '../demos/kit/run.ts';
import { codeFor } from '../demos/pbft/code.ts';
import { goals, pbftDemo, rules } from '../demos/pbft/demo.ts';
import { ledgerOf, messagesTo } from '../demos/pbft/messages.ts';
import {
  type Action,
  canWait,
  differenceIn,
  honestIn,
  messagesIn,
  type State,
  start,
  step,
} from '../demos/pbft/state.ts';
import type { Scene } from '../demos/pbft/system.ts';
import { rowsOf } from '../demos/pbft/vote-table.ts';

/** Returns the caption of a step. Every caption in these tests must have at most 15 words. */
function captionOf(before: State, action: Action, after: State): string {
  const caption = pbftDemo.narrate(before, action, after);
  expect(caption.split(' ').length, caption).toBeLessThanOrEqual(15);
  return caption;
}

/** Performs the actions, and returns their captions. */
function play(state: State, actions: Iterable<Action>) {
  const said: string[] = [];
  let after = state;
  for (const action of actions) {
    const next = step(after, action);
    said.push(captionOf(after, action, next));
    after = next;
  }
  return { state: after, said };
}

/** As one press of Play does it: up to the first stop. */
function pressPlay(begin: State) {
  const said: string[] = [];
  let state = begin;
  for (;;) {
    const action = rules.next(state) ?? rules.begin(state);
    if (action === null) return { state, said };
    const after = step(state, action);
    said.push(captionOf(state, action, after));
    if (rules.isStop(state, after)) return { state: after, said };
    state = after;
  }
}

const ledgersOf = (state: State) => honestIn(state).map((id) => ledgerOf(state.net, id).join());

test('with one traitor, Play ends with the owner of the house, and not with the votes for the loser', () => {
  const { state, said } = pressPlay(start({ scene: 'one' }));
  expect(ledgersOf(state)).toEqual(['Bob,Ann', 'Bob,Ann', 'Bob,Ann']);
  expect(said.at(-1)).toBe('Ann’s request commits too late. All honest ledgers agree: the house is Bob’s.');
});

test('the first click plays one request: pre-prepare, prepare, commit, reply, in the 24 messages of the paper', () => {
  const { state, said } = pressPlay(start({ scene: 'none' }));
  expect(said).toEqual([
    'Ann requests the house. The primary, acme, assigns entry 1 and broadcasts PRE-PREPARE.',
    'bolt, corn and dune accept that entry 1 is Ann. Each broadcasts PREPARE.',
    'All four have 3 votes for Ann, a quorum, and send COMMIT.',
    'All four have 3 COMMITs for Ann: entry 1 is final.',
    'Ann has 4 matching replies, and two suffice: the house is Ann’s.',
  ]);
  expect(state.delivered).toBe(24);
  expect(ledgersOf(state)).toEqual(['Ann', 'Ann', 'Ann', 'Ann']);
  const votes = honestIn(state).flatMap((id) =>
    rowsOf(state, id).flatMap(({ seats }) => seats.flatMap(({ cells }) => cells)),
  );
  expect(votes.map(({ received }) => received)).toEqual(Array(32).fill('Ann'));
});

test.each(['none', 'one', 'two', 'silent'] as const)('the greeting of scene %s has at most 15 words', (scene) => {
  expect(pbftDemo.intro(start({ scene })).split(' ').length).toBeLessThanOrEqual(15);
});

/** The replicas whose seat for such a message is a button. */
function seatsAt(state: State, to: string, kind: string): string[] {
  const title = { 'PRE-PREPARE': 'PREPARE', SUSPECT: 'VIEW-CHANGE', 'NEW-VIEW': 'VIEW-CHANGE' }[kind] ?? kind;
  const { seats } = rowsOf(state, to).find((row) => row.title === title)!;
  return seats.filter(({ cells }) => cells.some(({ message }) => message !== null)).map(({ from }) => from);
}

/**
 * Delivers random messages and occasionally advances time. With `isSplit`, the traitors send Ann to bolt and Bob to the
 * others. Otherwise both versions arrive in any order.
 */
function wander(scene: Scene, seed: number, isSplit: boolean): State {
  let state = step(start({ scene }), { type: 'ask' });
  let random = seed;
  for (let i = 0; i < 40 && differenceIn(state) === null; i++) {
    random = (random * 48_271) % 2_147_483_647;
    const letters = messagesIn(state).filter(
      ({ from, to, says }) => !isSplit || honestIn(state).includes(from) || says === (to === 'bolt' ? 'Ann' : 'Bob'),
    );
    if (letters.length === 0 && !canWait(state)) break;
    const { kind, from, to, says } = letters[random % letters.length] ?? {};
    if (kind !== undefined) expect(seatsAt(state, to!, kind)).toContain(from);
    const isTime = kind === undefined || (canWait(state) && random % 12 === 0);
    state = play(state, [isTime ? { type: 'time' } : ({ type: 'deliver', kind, from, to, says } as Action)]).state;
  }
  return state;
}

test('one traitor: however messages are delivered, no two honest ledgers differ, and in the end all have sold the house', {
  tags: 'extended',
}, () => {
  for (const seed of [1, 2, 3, 4]) {
    const state = wander('one', seed, seed % 2 === 0);
    expect(differenceIn(state), `seed ${seed}`).toBeNull();
    const ledgers = ledgersOf(pressPlay(state).state).map((ledger) => ledger.split(',')[0]);
    expect(new Set(ledgers).size, `seed ${seed}: ${ledgers}`).toBe(1);
    expect(ledgers[0]).toMatch(/Ann|Bob/);
  }
  // The same deliveries with two traitors.
  expect(differenceIn(wander('two', 2, true))).not.toBeNull();
});

test('two traitors need eight messages, and no fewer: each of two honest replicas must hear four', () => {
  const { actions } = goals.find(({ id }) => id === 'two')!.solution!();
  const { state, said } = play(start({ scene: 'two' }), actions);
  expect([actions.length, state.delivered]).toEqual([9, 8]);
  expect(differenceIn(state)).toEqual(['bolt', 'corn']);
  expect(said.at(-1)).toBe('bolt records Ann, but corn records Bob. The signatures identify the traitors.');

  // corn has its entry. Now any three messages in any order leave bolt without one.
  const toCorn = actions.filter(
    (action) => action.type === 'ask' || (action.type === 'deliver' && action.to === 'corn'),
  );
  const { net } = play(start({ scene: 'two' }), toCorn).state;
  expect(ledgerOf(net, 'corn')).toEqual(['Bob']);
  let nets = [net];
  for (let heard = 1; heard <= 3; heard++) {
    nets = nets.flatMap((before) =>
      messagesTo(before, 'bolt').map(({ frame }) => {
        const after = before.fork();
        after.perform(named({ type: 'deliver', frame: frame.id }));
        return after;
      }),
    );
    expect(nets.length).toBeGreaterThan(9 ** heard / 3);
    expect(nets.some((after) => ledgerOf(after, 'bolt').length > 0)).toBe(false);
  }
});

test('two signed PRE-PREPAREs name the primary, and the code that is shown convicts both traitors', () => {
  const { state } = pressPlay(start({ scene: 'two' }));
  const kinds = state.accusations.map(({ replica, statements }) => [replica, ...statements.map(({ type }) => type)]);
  expect(kinds).toEqual([
    ['acme', 'prePrepare', 'prePrepare'],
    ['dune', 'prepare', 'prepare'],
  ]);
  expect(convictedBy(codeFor(state))).toEqual(['acme true', 'dune true']);
  expect(convictedBy(codeFor(start({ scene: 'two' })))).toEqual([]);
  // An altered signature proves no equivocation.
  expect(convictedBy(codeFor(state).replace(/bytes\('..../g, "bytes('0000"))).toEqual([]);
});

/** The output of a program that the page shows. */
function convictedBy(code: string): string[] {
  const printed: string[] = [];
  const program = code.replace(/^import.*$/gm, '');
  const console = { log: (...words: unknown[]) => printed.push(words.join(' ')) };
  new Function('checkCluster', 'verifyEquivocation', 'findEquivocations', 'verifyClaim', 'console', program)(
    ...[checkCluster, verifyEquivocation, findEquivocations, verifyClaim, console],
  );
  return printed;
}

test('with one traitor, a single press of Play continues through the view change', () => {
  const { state, said } = pressPlay(start({ scene: 'one' }));
  expect(said).toContain('corn and dune check the signatures, and follow bolt into view 1.');
  expect(ledgersOf(state)).toEqual(['Bob,Ann', 'Bob,Ann', 'Bob,Ann']);
});

test('a silent primary: the others time out in turn and continue in the next view', () => {
  const { state, said } = pressPlay(start({ scene: 'silent' }));
  expect(ledgersOf(state)).toEqual(['Ann', 'Ann', 'Ann']);
  expect(said).toContain('bolt times out on acme and sends SUSPECT, requesting view 1.');
  expect(said).toContain('bolt has a quorum of VIEW-CHANGEs, leads view 1, and broadcasts NEW-VIEW.');
  expect(said.at(-1)).toContain('Ann has 3 matching replies');
  expect(rowsOf(state, 'corn').map(({ done }) => done)).toEqual(['prepared', 'committed', 'view 1']);
});

test('each solution reaches its goal on its last step', () => {
  for (const { solution, reachedBy, id, scene } of goals) {
    if (solution === undefined) continue;
    const { actions } = solution();
    let state = start({ scene });
    const reached = actions.map((action) => {
      const before = state;
      state = step(state, action);
      return reachedBy(before, action, state);
    });
    expect(reached.indexOf(true), id).toBe(actions.length - 1);
  }
});

test('a link that holds anything else is refused, and so is a message that isn’t there', () => {
  const letter = { type: 'deliver', kind: 'COMMIT', from: 'acme', to: 'bolt', says: 'Ann' } as const;
  for (const action of [
    null,
    { type: 'drop' },
    { ...letter, from: 'evil' },
    { ...letter, says: 1 },
    { ...letter, kind: 'x' },
  ])
    expect(() => pbftDemo.readAction(action)).toThrow(RangeError);
  expect(() => pbftDemo.readOptions({ scene: 'three' })).toThrow(RangeError);
  expect(pbftDemo.readAction(letter)).toEqual(letter);
  expect(() => step(start({ scene: 'none' }), letter)).toThrow('No COMMIT for Ann is in flight from acme to bolt.');
});

test('links that were sent once show what they showed when they were made', () => {
  const folder = new URL('pbft-runs/', import.meta.url);
  for (const name of readdirSync(folder)) {
    const { link, sentence } = JSON.parse(readFileSync(new URL(name, folder), 'utf8'));
    const run = decodeRun(link, pbftDemo);
    expect(new Replay(pbftDemo, run.options).narrationAt(run.history), name).toBe(sentence);
  }
});
