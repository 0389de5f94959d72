import { expect, test } from 'vitest';
import { bounds, exploreAll, findSuspects, signedMessages } from '../src/index.ts';

const MODELS = [
  'synchronous',
  'asynchronous',
  'partially-synchronous-messages',
  'partially-synchronous',
  'partially-synchronous-nodes',
] as const;

test.each([
  ['fail-stop', ['t', 'none', '2t + 1', '2t + 1', 't'], [3, null, 7, 7, 3]],
  ['omission', ['t', 'none', '2t + 1', '2t + 1', '2t or 2t + 1'], [3, null, 7, 7, 7]],
  ['signed-byzantine', ['t', 'none', '3t + 1', '3t + 1', '2t + 1'], [3, null, 10, 10, 7]],
  ['byzantine', ['3t + 1', 'none', '3t + 1', '3t + 1', '3t + 1'], [10, null, 10, 10, 10]],
] as const)('Table I of Dwork, Lynch and Stockmeyer, %s', (fault, formulas, nodes) => {
  const cells = MODELS.map((model) => bounds({ model, fault, faults: 3 }));
  expect(cells.map(({ formula }) => formula)).toEqual(formulas);
  expect(cells.map(({ enough }) => enough)).toEqual(nodes);
});

test('the one open cell needs 2t nodes, and 2t + 1 are enough', () => {
  const cell = bounds({ model: 'partially-synchronous-nodes', fault: 'omission', faults: 4 });
  expect(cell).toMatchObject({ needed: 8, enough: 9 });
});

test.each([1, 2, 3])('%i traitors: a run succeeds at the bound, and an attack succeeds one node below it', (faults) => {
  const { enough, works, fails } = bounds({ model: 'synchronous', fault: 'byzantine', faults });
  expect(works()).toMatchObject({ nodes: enough, agreement: true, validity: true });
  const attack = fails();
  expect(attack.nodes).toBe(enough - 1);
  expect(attack.traitors.length).toBeLessThanOrEqual(faults);
  expect(attack.agreement && attack.validity).toBe(false);
});

test('signed messages tolerate any number of traitors, given one more round than traitors', () => {
  const { works, fails } = bounds({ model: 'synchronous', fault: 'signed-byzantine', faults: 3 });
  expect(works()).toMatchObject({ nodes: 5, agreement: true, validity: true });
  expect(fails).toBeNull();
  expect(exploreAll(signedMessages({ traitors: 1 }), { nodes: 4, traitors: 2 }).agreementViolations).toBe(90);
});

test('two signed orders identify their signer as a traitor, but two unsigned ones do not', () => {
  const told = [
    { by: 1, of: 0, order: 'attack' },
    { by: 2, of: 0, order: 'retreat' },
  ];
  expect(findSuspects({ nodes: 3, traitors: 1, testimony: told })).toEqual({
    explanations: [[0], [1], [2]],
    convicted: [],
  });
  const signed = told.map((each) => ({ ...each, signed: true }));
  expect(findSuspects({ nodes: 3, traitors: 1, testimony: signed })).toEqual({ explanations: [[0]], convicted: [0] });
});

test('a missing message implicates either the sender or the reporter', () => {
  const testimony = [
    { by: 1, of: 0, order: null },
    { by: 2, of: 0, order: 'attack' },
  ];
  expect(findSuspects({ nodes: 4, traitors: 1, testimony }).explanations).toEqual([[0], [1]]);
});

test('with few traitors, enough matching reports identify one', () => {
  const testimony = [1, 2, 3].map((by) => ({ by, of: 0, order: null }));
  expect(findSuspects({ nodes: 4, traitors: 1, testimony })).toEqual({ explanations: [[0]], convicted: [0] });
  expect(findSuspects({ nodes: 4, traitors: 1, testimony: [] })).toEqual({ explanations: [[]], convicted: [] });
});

test('invalid options of bounds and findSuspects are rejected by name', () => {
  expect(() => bounds({ model: 'slow' as never, fault: 'byzantine' })).toThrow(/^model must be one of synchronous/);
  expect(() => bounds({ model: 'synchronous', fault: 'toString' as never })).toThrow(/^fault must be one of fail-stop/);
  const testimony = [{ by: 1, of: 0, order: null, signed: true }];
  expect(() => findSuspects({ nodes: 3, testimony })).toThrow(expect.objectContaining({ code: 'bad-option' }));
});
