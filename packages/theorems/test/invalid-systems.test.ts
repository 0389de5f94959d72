/** A malformed system or callback must cause an error instead of a verdict. */
import { paxos } from '@dsys/paxos';
import { expect, test } from 'vitest';
import { checkConsensus, checkLasso, coreSystem, lasso, valency } from '../src/index.ts';

const system = (next, initial = [0]) => ({ initial: () => initial, next });
const step = (action, state) => ({ action, state });
const code = (value) => expect.objectContaining({ code: value });
const never = () => null;
const asks = (of, rules = { decided: never }) => [
  () => valency(of, rules),
  () => lasso(of, rules),
  () => checkLasso(of, { from: 0, path: [], loop: [] }, rules),
];

test('a system without an initial state gets no verdict', () => {
  const empty = system(() => [], []);
  for (const ask of [...asks(empty), () => checkConsensus(empty)]) expect(ask).toThrow(code('bad-option'));
});

test.each([
  ['an object', { value: 'x' }],
  ['bytes', Uint8Array.of(1)],
  ['undefined, since a field is misspelled', undefined],
  ['no number', Number.NaN],
  ['a list in a list', [['x']]],
])('a decision that is %s is rejected, because equal ones would count as different', (_what, value) => {
  for (const ask of asks(system(never), { decided: () => value })) expect(ask).toThrow(code('bad-option'));
});

test('two steps with the same name and different results are rejected', () => {
  // One branch decides, and the other loops forever.
  const twins = system((at) => (at === 0 ? [step('go', 1), step('go', 2)] : at === 2 ? [step('round', 2)] : []));
  for (const ask of asks(twins, { decided: (at) => (at === 1 ? 'x' : null) })) expect(ask).toThrow(code('same-name'));
  const same = system((at) => (at === 0 ? [step('go', 1), step('go', 1)] : []));
  expect(valency(same, { decided: (at) => (at === 1 ? 'x' : null) }).configurations).toBe(2);
});

test('a nondeterministic system gets no lasso', () => {
  let calls = 0;
  const moody = system((at) => (at < 3 ? [step(`step ${calls++}`, at + 1)] : []));
  expect(() => lasso(moody, { decided: never })).toThrow(code('not-repeatable'));
});

test.each([
  ['no list of steps', () => 7],
  ['nothing', never],
  ['a step without a name', () => [{ state: 0 }]],
  ['a step without a state', () => [{ action: 'x' }]],
  ['no step', () => [null]],
])('%s is rejected with a code', (_what, next) => {
  for (const ask of asks(system(next))) expect(ask).toThrow(code('bad-option'));
});

test('a system that mutates a state throws', () => {
  const shallow = system(
    (state) => (state.at < 3 ? [step('on', Object.assign(state, { at: state.at + 1 }))] : []),
    [{ at: 0 }],
  );
  const deep = system(
    (state) => {
      if (state.list.length < 3) state.list.push(1);
      return [step('on', { list: state.list })];
    },
    [{ list: [] }],
  );
  for (const changing of [shallow, deep]) for (const ask of asks(changing)) expect(ask).toThrow(TypeError);
});

test('a state with infinitely many steps is rejected', () => {
  const endless = system(function* () {
    for (let i = 0; ; i++) yield step(`to ${i}`, i);
  });
  const limited = { decided: never, maxStates: 100 };
  for (const search of [valency, lasso]) expect(() => search(endless, limited)).toThrow(code('too-many-states'));
});

test('fairActions must return a list, not a string', () => {
  const loop = system((at) => [step('on', at)]);
  const rules = { decided: never, fairActions: () => 'on' };
  expect(() => lasso(loop, rules)).toThrow(code('bad-option'));
  expect(() => checkLasso(loop, { from: 0, path: [], loop: ['on'] }, rules)).toThrow(code('bad-option'));
  expect(() => lasso(loop, { decided: never, canonicalize: () => 7 })).toThrow(code('bad-option'));
});

test('checkConsensus requires an input, a decision and a crash flag per process', () => {
  const right = { inputs: ['a', 'b'], decisions: ['a', null], crashed: [false, false] };
  for (const wrong of [
    { inputs: [], decisions: [], crashed: [] },
    { ...right, decisions: ['a'] },
    { ...right, decisions: ['a', undefined] },
    { ...right, inputs: [{ v: 1 }, 'b'] },
    { ...right, crashed: ['no', 'no'] },
  ])
    expect(() => checkConsensus(system(() => [], [wrong]))).toThrow(code('bad-option'));
  expect(checkConsensus(system(() => [], [right]))).toMatchObject({ agreement: null, termination: { loop: [] } });
});

test('a crash is recognized by its effect, not its name', () => {
  const alone = { inputs: ['a'], decisions: [null], crashed: [false] };
  const waits = system(({ crashed }) => (crashed[0] ? [] : [step('0 stops', { ...alone, crashed: [true] })]), [alone]);
  expect(checkConsensus(waits).termination).toEqual({ from: 0, path: [], loop: [] });
  const reports = system(
    ({ decisions }) => (decisions[0] ? [] : [step('crash report', { ...alone, decisions: ['a'] })]),
    [alone],
  );
  expect(checkConsensus(reports).termination).toBeNull();
});

test('a search for a loop can be aborted too', () => {
  const control = new AbortController();
  let calls = 0;
  const ring = system((at) => {
    if (++calls > 100) control.abort(); // All 100 states are known by then.
    return [step('on', (at + 1) % 100)];
  });
  expect(() => lasso(ring, { decided: never, signal: control.signal })).toThrow(code('aborted'));
});

test('coreSystem requires a map from node IDs to proposals', () => {
  const protocol = paxos({ name: 'one', acceptors: ['n1'] });
  for (const nodes of [['n1'], { n1: 7 }, { n1: undefined }, {}])
    expect(() => coreSystem(protocol, { nodes })).toThrow(code('bad-option'));
});
