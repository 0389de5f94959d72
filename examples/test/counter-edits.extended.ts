/** Edits the README's counter as a new user would, between two runs in one folder, and follows the printed messages. */
import { readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, test } from 'vitest';
import { execute, installPackages } from './deployment-site.ts';

const README = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
const COUNTER = README.split(/```(?:js)?\n/).find((block) => block.includes("name: 'counter'"))!;
const STATE = 'state: { count: 0 }';
const ADD = '(state, n) => (state.count += n)';

/** Pairs of a text and its replacement. */
type Edits = [string, string][];

let packages: Promise<string> | undefined;

/** Runs the counter once, and returns the functions for the next runs. */
async function firstRun() {
  const cwd = newFolder('counter-');
  packages ??= installPackages();
  symlinkSync(await packages, join(cwd, 'node_modules'), 'junction');
  let code = COUNTER;
  for (const [address] of COUNTER.matchAll(/'127\.0\.0\.1:\d+'/g)) {
    code = code.replace(address, `'127.0.0.1:${await freePort()}'`);
  }

  function run(...edits: Edits): Promise<{ stdout: string; stderr: string }> {
    for (const [text, replacement] of edits) {
      expect(code).toContain(text);
      code = code.replaceAll(text, replacement);
    }
    writeFileSync(join(cwd, 'counter.mjs'), code);
    return execute(process.execPath, ['counter.mjs'], { cwd, env: {} }).catch((failure) => failure);
  }

  async function expectOutput(output: string, ...edits: Edits): Promise<void> {
    const { stdout, stderr } = await run(...edits);
    expect(stderr).not.toMatch(/lacks|differ|Error/);
    expect(stdout).toBe(`${output}\n`);
  }

  function deleteData(message: string): void {
    expect(message).toMatch(/delete their data directories. This member's is "data\/counter-n\d"/);
    rmSync(join(cwd, 'data'), { recursive: true });
  }

  await expectOutput('1');
  return { run, expectOutput, deleteData };
}

/** Returns the edit that pastes the migration in a message. */
function pasting(message: string): Edits[number] {
  const [, migration] = /`(stateVersion.*?)`/.exec(message)!;
  return [
    "name: 'counter',",
    `name: 'counter', ${migration!.replace('ACTIVE_DEFINITION', `{ ${STATE}, commands: { add: ${ADD} } }`)},`,
  ];
}

test('the data survives a failed call, its correction and a restart', async () => {
  const { run, expectOutput } = await firstRun();
  const { stderr } = await run(
    [ADD, '(state, n) => (state.count += n > 1 ? n.tofixed() : n)'],
    ['await n1.call.add(1);', 'await n1.call.add(1); await n1.call.add(10);'],
  );
  expect(stderr).toContain('n.tofixed is not a function');

  // The correction also changes what the call before the failure would write.
  await expectOutput('24', ['n > 1 ? n.tofixed() : n', '2 * n']);
  await expectOutput('46');
});

test('a new command with a new field works after pasting the printed migration', async () => {
  const { run, expectOutput } = await firstRun();
  const { stderr } = await run(
    [STATE, 'state: { count: 0, step: 10 }'],
    [ADD, `${ADD}, jump: (state) => (state.count += state.step)`],
    ['call.add(1)', 'call.jump()'],
  );
  expect(stderr).toContain('lacks state.step');
  await expectOutput('11', pasting(stderr));
});

test('a field that the existing command counts is named, and works on new data', async () => {
  const { run, expectOutput, deleteData } = await firstRun();
  const { stderr } = await run(
    [STATE, 'state: { count: 0, calls: 0 }'],
    ['(state.count += n)', '[(state.count += n), ++state.calls]'],
    ['(state) => state.count', '(state) => [state.count, state.calls]'],
  );
  expect(stderr).toContain('state.calls');
  deleteData(stderr);
  await expectOutput('[ 1, 1 ]');
});

test('a renamed field is named, and works on new data', async () => {
  const { run, expectOutput, deleteData } = await firstRun();
  const { stderr } = await run([STATE, 'state: { total: 0 }'], ['state.count', 'state.total']);
  expect(stderr).toContain('state.total');
  deleteData(stderr);
  await expectOutput('1');
});

test('a number that becomes a Map is named, and keeps its value in the printed migration', async () => {
  const { run, expectOutput } = await firstRun();
  const { stderr } = await run(
    [STATE, 'state: { count: new Map() }'],
    [ADD, `[${ADD}, ({ count }, n) => count.set('all', count.get('all') + n).get('all')]`],
    ['(state) => state.count', "(state) => state.count.get('all')"],
  );
  expect(stderr).toContain('lacks the Map state.count');
  await expectOutput('2', pasting(stderr), ['CONVERT(state.count)', "new Map([['all', state.count]])"]);
});

test('a to-do list in place of the counter is refused, and works on new data', async () => {
  const { run, expectOutput, deleteData } = await firstRun();
  const { stderr } = await run(
    [STATE, 'state: { todos: [] }'],
    [`add: ${ADD}`, 'addTodo: (state, todo) => state.todos.push(todo)'],
    ['call.add(1)', "call.addTodo('shop')"],
    ['(state) => state.count', '(state) => state.todos.length'],
  );
  expect(stderr).toMatch(/the command "add"|state.todos/);
  deleteData(stderr);
  await expectOutput('1');
});
