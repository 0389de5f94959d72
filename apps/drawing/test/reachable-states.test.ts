/**
 * Every state that an explanation names or draws is one that the whole history can have had. The test has its own objects
 * and formats, and replays the order that the explanation gives, so it shares no decision with the checker.
 */
import { casRegister, keyValue, lock, queue, register, set } from '@dsys/check';
import { expect, test } from 'vitest';
import { counterexampleOf, pictureOf, verdictSentence } from '../src/index.ts';
import { pictured } from './history.ts';

const FIRST_SEED = Number(process.env.DSYS_SEED ?? 1);
const SEEDS = Number(process.env.DSYS_SEEDS ?? 120);

/** A call returns the next state and the result, or nothing if it is impossible. An `input` is drawn from 1 to 3. */
const REGISTER = { write: (_, { input }) => [input, null], read: (state) => [state, state] };
const CAS = { ...REGISTER, cas: (state, { input: [from, to] }) => (state === from ? [to, true] : [state, false]) };
const quoted = (state) => JSON.stringify(state);

const OBJECTS = [
  { model: register, initial: null, calls: REGISTER, text: quoted },
  { model: register, initial: null, calls: REGISTER, text: quoted, hasUniqueInputs: true },
  { model: casRegister, initial: null, calls: CAS, text: quoted },
  {
    model: keyValue,
    initial: null,
    keys: ['x', 'y'],
    calls: { ...CAS, append: (state, { input }) => [`${state ?? ''}${input}`, null], delete: () => [null, null] },
    text: quoted,
  },
  {
    model: queue,
    initial: [],
    calls: {
      enqueue: (items, { input }) => [[...items, input], null],
      dequeue: (items) => [items.slice(1), items[0] ?? null],
    },
    text: (items) => (items.length === 0 ? 'empty' : quoted(items)),
  },
  {
    model: set,
    initial: [],
    calls: {
      add: (items, { input }) => [[...new Set([...items, input])].sort(), null],
      remove: (items, { input }) => [items.filter((each) => each !== input), null],
      contains: (items, { input }) => [items, items.includes(input)],
      read: (items) => [items, items],
    },
    text: (items) => `{${items}}`,
  },
  {
    model: lock,
    initial: null,
    calls: {
      acquire: (holder, { process }) => (holder === null ? [process, true] : [holder, false]),
      release: (holder, { process }) => (holder === process ? [null, null] : undefined),
    },
    text: (holder) => (holder === null ? 'free' : `held by ${holder}`),
  },
];

function randomOf(seed: number) {
  let state = ((Math.imul(seed, 0x9e3779b1) >>> 1) % 2_147_483_646) + 1;
  return (below: number): number => (state = (state * 48_271) % 2_147_483_647) % below;
}

/** Three clients use an object that sometimes forgets its changes. Some calls fail, and some get no response. */
function record({ initial, calls, keys = [''], hasUniqueInputs }, seed: number) {
  const random = randomOf(seed);
  const pick = (choices) => choices[random(choices.length)];
  const states = new Map(keys.map((key) => [key, [initial]]));
  const [events, operations, pending] = [[], [], new Map()];

  for (let turns = 12 + random(30); turns > 0; turns--) {
    const process = 1 + random(3);
    const call = pending.get(process);
    if (call === undefined) {
      const [f, key] = [pick(Object.keys(calls)), pick(keys)];
      const value = hasUniqueInputs ? events.length : 1 + random(3);
      const takesValue = /write|append|enqueue|add|remove|contains/.test(f);
      const input = f === 'cas' ? [value, 1 + random(3)] : takesValue ? value : null;
      const start = events.push({ process, type: 'invoke', f, key: key || null, value: input }) - 1;
      operations.push({ process, f, key, input, start, end: Number.POSITIVE_INFINITY });
      pending.set(process, operations.at(-1));
      continue;
    }

    const earlier = states.get(call.key);
    const effect = calls[call.f](random(3) === 0 ? pick(earlier) : earlier.at(-1), call);
    if (effect !== undefined) earlier.push(effect[0]);
    const type = effect === undefined || random(15) === 0 ? 'fail' : random(10) === 0 ? 'info' : 'ok';
    const end = events.push({ process, type, f: call.f, key: call.key || null, value: effect?.[1] }) - 1;
    if (type === 'ok') Object.assign(call, { end, result: quoted(effect[1]) });
    if (type === 'fail') operations.splice(operations.indexOf(call), 1);
    pending.delete(process);
  }
  return { events, operations };
}

/** Returns the texts of the states that the order passes. It must respect real time, and explain each result. */
function replay({ initial, calls, text }, all, order) {
  let state = initial;
  const texts = order.map((call, i) => {
    const missed = all.filter((other) => other.end < call.start && !order.slice(0, i).includes(other));
    expect(missed, 'operations that ended earlier, but come later or never').toEqual([]);

    const [next, result] = calls[call.f](state, call) ?? [state, 'impossible'];
    if (call.result !== undefined) expect(quoted(result), `the result of ${quoted(call)}`).toBe(call.result);
    state = next;
    return text(state);
  });
  return { texts: [text(initial), ...texts], state };
}

/** Checks one explanation, and returns whether it has a state. */
function checkExplanation(object, operations, whole): boolean {
  const { bars, copies } = pictureOf(whole);
  const callOf = (bar) => operations.find(({ start }) => start === bar.start);
  const named = /the state(?: of \w)? is (.*?)\. The result/.exec(verdictSentence(whole.verdict, whole))?.[1];
  const refused = bars.filter(({ tone }) => tone === 'refused').map(callOf);

  for (const key of refused.length > 0 ? [refused[0].key] : (object.keys ?? [''])) {
    const all = operations.filter((each) => each.key === key);
    const order = bars
      .filter((bar) => bar.point !== null && callOf(bar).key === key)
      .sort((a, b) => a.point.nth - b.point.nth)
      .map(callOf);
    const { texts, state } = replay(object, all, order);

    const row = copies.find(({ name }) => name === (key === '' ? 'state' : `key ${key}`));
    if (row !== undefined) expect([row.initial, ...row.states.map(({ text }) => text)]).toEqual(texts);
    if (refused.length === 0 || (row === undefined && named === undefined)) continue;

    // The last state is the one that the refused operations meet, and each of them contradicts it.
    if (named !== undefined) expect(named).toBe(texts.at(-1));
    for (const call of refused) {
      expect(all.filter((other) => other.end < call.start && !order.includes(other))).toEqual([]);
      expect(quoted(object.calls[call.f](state, call)?.[1])).not.toBe(call.result);
    }

    // A picture of the counterexample alone has the same states at the same operations.
    if (row === undefined) continue;
    const starts = counterexampleOf(whole.verdict.witness, whole).map(({ start }) => start);
    const [part] = pictureOf({ ...whole, placed: whole.placed.filter(({ from }) => starts.includes(from)) }).copies;
    const expected = texts.slice(1).filter((_, i) => starts.includes(order[i].start));
    expect(part.states.map(({ text }) => text.replace(/ …$/, ''))).toEqual(expected);
    expect(part.states.at(-1).text).toBe(texts.at(-1));
  }
  return refused.length > 0 && (copies.length > 0 || named !== undefined);
}

test.each(OBJECTS)('every state in an explanation for the model $model.name (%#) is reachable', (object) => {
  let [violations, withState] = [0, 0];
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
    const { events, operations } = record(object, seed);
    // A witness whose minimization was cut short must be explained truly too.
    const whole = pictured(events, object.model, { steps: 5_000, explainSteps: seed % 4 === 0 ? 20 : 2_000 });
    try {
      if (checkExplanation(object, operations, whole)) withState++;
    } catch (cause) {
      throw new Error(`Replay with DSYS_SEED=${seed} DSYS_SEEDS=1 npx vitest run test/reachable-states.test.ts`, {
        cause,
      });
    }
    if (whole.verdict.verdict === 'illegal') violations++;
  }

  // An explanation without any state would pass too.
  if (SEEDS >= 100) {
    expect(violations).toBeGreaterThan(SEEDS / 10);
    expect(withState).toBeGreaterThan(violations / 4);
  }
});
