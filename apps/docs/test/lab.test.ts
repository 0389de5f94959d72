import { describe, expect, test } from 'vitest';
import { readText } from '../build/page-files.ts';
import { checkStage } from '../course/lab/checker/check.ts';
import { compile, LOOP_GUARD } from '../course/lab/checker/compile.ts';
import { foldRepetitions } from '../course/lab/checker/folding.ts';
import { PROPERTIES } from '../course/lab/checker/properties.ts';
import { reportOf } from '../course/lab/command/report.ts';
import { diagramOf, pictureAt } from '../course/lab/components/playback.ts';
import { edited, MISTAKES, STARTER } from './lab/solutions.ts';

/** Checks the starter code with a statement on line 13, which runs when a timer fires. */
const checkWith = (statement, stage = 1) =>
  checkStage({ stage, code: edited(STARTER, ["console.log('timer', name);", `\n${statement}`]) });

describe('compiling', () => {
  const exportsOf = (code, guard = () => {}) => compile(code, ['id', LOOP_GUARD])({ id: 'n1', [LOOP_GUARD]: guard });

  test.each([
    'export function status() { return id; }',
    '\uFEFF#!/usr/bin/env node\r\nexport const other = 1, status = () => id // last line',
    'const own = () => id\nexport {\n  own as status,\n}\n;[].length',
    'export const { status } = { status: () => id };',
    "const id = 'n1'; export let status = () => this ?? id;",
  ])('%j exports status', (code) => {
    expect(exportsOf(code).status()).toBe('n1');
  });

  test('every kind of loop is guarded, and text that looks like a loop is not', () => {
    const lines = [];
    const code = `let n = 0;
      outer: for (const a of [1]) for (const b in [1]) continue outer;
      do n++; while (n < 1)
      if (n) while (n < 2) n++
      else n = 9;
      for (;;) break;
      export const result = [n, 'while (x) y'];`;
    expect(exportsOf(code, (line) => lines.push(line)).result).toEqual([2, 'while (x) y']);
    expect(lines).toEqual([2, 2, 3, 4, 6]);
  });

  test.each([
    ['const = 1;', /Unexpected token/],
    ['let id; let id;', /already been declared/],
    ["import fs from 'node:fs';", /no imports/],
    ['export async function onTimer() {}', /no async/],
    ['await 1;', /no async/],
    ['export default {};', /by its name/],
  ])('%s is refused with its line', (code, text) => {
    const verdict = checkStage({ stage: 1, code: `// First line\n${code}` });
    expect(verdict).toEqual({ type: 'failure', text: expect.stringMatching(text), line: 2 });
  });
});

test.each([
  ['null.x;', 'No Exception', /TypeError/],
  ['for (;;) {\nfor (const peer of peers) peer.length; }', 'Termination', /loop is still running/],
  ['for (;;) send(peers[0], 1);', 'Message Budget', /more than 200 messages/],
  ["send(peers[0], 'x'.repeat(50_000));", 'Interface', /limit is 50,000/],
  ["send('n9', 1);", 'Interface', /'n9'/],
  ['save({ votes: new Set() });', 'Interface', /Set.*Use an object/],
  ["setTimer('a', NaN);", 'Interface', /NaN/],
  ['setTimeout(() => {}, 1);', 'Interface', /Use setTimer/],
  ['process.exit(0);', 'Interface', /process is not available/],
  ['apply(1, { term: 1 });', 'Interface', /null for a no-op/],
  ['apply(0, null);', 'Apply Order', /1 is next/],
])('%j violates %s, with its line', (statement, property, text) => {
  expect(checkWith(statement)).toMatchObject({ property, text: expect.stringMatching(text), line: 13 });
});

test('an exception at the start has a run without events, with the output before it', () => {
  const verdict = checkStage({ stage: 1, code: "console.log('I am', id);\nthrow new Error('early');" });
  expect(verdict).toMatchObject({ property: 'No Exception', line: 2, steps: [{ type: 'start' }] });
  expect(verdict.steps[0].output).toContain('n1: I am n1');
});

test('the starter code gets the same two events each time, and the report escapes control characters', () => {
  const statement = "console.log('\\x1b[2J', { name });";
  const verdict = checkWith(statement);
  expect(verdict).toMatchObject({ property: 'Election Safety', hint: null });
  expect(verdict.steps.map(({ type }) => type)).toEqual(['start', 'timeout', 'timeout']);
  expect(checkWith(statement)).toEqual(verdict);
  expect(reportOf(1, verdict, '')).toContain("\\x1b[2J { name: 'election' }");
});

test('a counterexample names the earlier event, and shows the clock and the saved state', () => {
  const { text, steps } = checkWith('save({ at: Date.now() });');
  expect(text).toContain(`event 1, with ${steps[1].node} as leader in term 1`);
  expect(steps[1].text).toContain(`Its clock shows ${JSON.parse(steps[1].saved).at} ms.`);
});

test('further fields of status() are shown as bounded text, and do not change the verdict', () => {
  const extra = `votes: new Set([id]), twice: 2n * BigInt(currentTerm), get broken() { throw 1; },
    ['n'.repeat(99)]: 'v'.repeat(999), ...Object.fromEntries([...'abcdefghij'].map((name) => [name, 0]))`;
  const verdict = checkStage({ stage: 1, code: edited(STARTER, ['currentTerm, role', `$&, ${extra}`]) });
  expect(verdict.property).toBe('Election Safety');

  const fields = verdict.steps[0].nodes[0].fields.map(({ name, value }) => `${name}: ${value}`);
  expect(fields.slice(0, 3)).toEqual(["votes: Set(1) { 'n1' }", 'twice: 0n', 'broken: (throws an error)']);
  expect(fields[3]).toMatch(/^n{24}…: 'v{119}…$/);
  expect(fields.slice(11)).toEqual(['h: 0', '…: 2 more']);
  expect(reportOf(1, verdict, '')).toMatch(/changed on n\d: twice = 2n\n/);
});

describe('folding', () => {
  let key = 0;
  function heartbeat({ body = 'beat', commitIndex = 0 } = {}) {
    const message = { key: key++, from: 'n1', to: 'n2', body };
    const common = { received: null, sent: [], nodes: [{ id: 'n1', fields: [commitIndex] }] };
    return [
      { ...common, type: 'timeout', sent: [message] },
      { ...common, type: 'receive', received: message },
    ];
  }
  const start = { ...heartbeat()[0], type: 'start' };
  const typesOf = (...steps) =>
    foldRepetitions([start, ...steps.flat()], 1)
      .slice(1)
      .map(({ type }) => type);

  test('equal heartbeats after the first become one step, even if the recording ends within one', () => {
    expect(typesOf(heartbeat(), heartbeat(), heartbeat(), heartbeat()[0])).toEqual(['timeout', 'receive', 'folded']);
  });

  test.each([{ body: 'other' }, { commitIndex: 1 }])('a heartbeat with %j is shown', (change) => {
    expect(typesOf(heartbeat(), heartbeat(), heartbeat(change)).slice(2)).toEqual(['folded', 'timeout', 'receive']);
  });
});

test('the pictures keep a message only if it has just been sent or will arrive', () => {
  const [lost, late] = ['n2', 'n3'].map((to, key) => ({ key, from: 'n1', to, label: 'Hello' }));
  const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id, role: 'follower', term: 0 }));
  const steps = [
    { type: 'start', sent: [lost, late] },
    { type: 'timeout', node: 'n2' },
    { type: 'receive', node: 'n3', received: late },
  ].map((step) => ({ received: null, sent: [], nodes, ...step }));

  const receivers = steps.map((_, i) =>
    pictureAt(steps, i)
      .stage.world.network.inOrder()
      .map(({ to }) => to),
  );
  expect(receivers).toEqual([['n2', 'n3'], ['n3'], []]);
  expect(diagramOf(steps).arrows).toMatchObject([{ to: 'n3', sentAt: 0, endedAt: 2 }]);
});

test('a page explains each property of the protocol, and a mistake violates it', () => {
  const pages = ['election', 'replication', 'key-value-service'].map((name) =>
    readText(`apps/docs/course/lab/${name}.md`),
  );
  const aboutCode = ['Interface', 'No Exception', 'Termination'];
  for (const name of Object.keys(PROPERTIES).filter((each) => !aboutCode.includes(each))) {
    expect(pages.join()).toContain(`| ${name} |`);
    expect(MISTAKES.map(({ property }) => property)).toContain(name);
  }
});
