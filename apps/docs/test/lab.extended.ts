import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { DOCS } from '../build/paths.ts';
import { checkStage } from '../course/lab/checker/check.ts';
import { diagramOf, pictureAt } from '../course/lab/components/playback.ts';
import { STAGES, TIMED_OUT } from '../course/lab/model.ts';
import { MAX_MESSAGE_LENGTH } from '../runner/messages.ts';
import { FAILING } from './lab/broken-rules.ts';
import { ADVISED, CORRECT, edited, MISTAKES, mistake, reference, STARTER, withTicks } from './lab/solutions.ts';

test.each(CORRECT)('$title passes all stages without advice', ({ code }) => {
  for (const stage of STAGES) expect(checkStage({ code, stage })).toMatchObject({ type: 'passed', advice: null });
});

test.each(ADVISED)('$title passes all stages, with advice that names a rule', ({ code }) => {
  const verdicts = STAGES.map((stage) => checkStage({ code, stage }));
  expect(verdicts.map(({ type }) => type)).toEqual(['passed', 'passed', 'passed', 'passed']);
  expect(verdicts[3].advice).toMatch(/^Stage \d, rule \d+: /);
});

test.each([1, 2, 3])('our solution to stage %i passes it, and fails the next stage', (stage) => {
  const code = reference(stage);
  expect(checkStage({ code, stage })).toMatchObject({ type: 'passed', advice: null });
  expect(checkStage({ code, stage: stage + 1 }).type).toBe('counterexample');
});

describe('mistakes', () => {
  const verdicts = new Map();
  const verdictOf = (request) => verdicts.getOrInsertComputed(request.stage + request.code, () => checkStage(request));

  test.each(MISTAKES)('$title violates $property, in a run that the player can show', (request) => {
    const { property, steps } = verdictOf(request);
    expect(property).toBe(request.property);
    for (const index of steps.keys()) expect(pictureAt(steps, index).stage.world.violation()).toBeNull();
    expect(diagramOf(steps).rows).toHaveLength(steps.length - 1);
  });

  test.each(FAILING)('stage $stage fails a node that breaks its rule $rule: $title', (request) => {
    expect(verdictOf(request).type).toBe('counterexample');
  });

  test('a leader that never backs up has its repeated heartbeats folded, and its nextIndex shown', () => {
    const { steps } = verdictOf(mistake('Never backs up'));
    const request = steps.findLastIndex(({ type }) => type === 'request');
    expect(steps.length - request).toBeLessThanOrEqual(16);
    expect(steps.at(-1).type).toBe('folded');
    const leader = steps.at(-1).nodes.find(({ id }) => id === steps[request].node);
    expect(leader.fields).toContainEqual({ name: 'nextIndex', value: expect.stringMatching(/n\d: 2/) });
  });

  test('safety counterexamples have a median of at most 15 events, and at most 80', () => {
    const unsafe = MISTAKES.map(verdictOf).filter(({ hint }) => hint === null);
    const lengths = unsafe.map(({ steps }) => steps.length - 1).sort((a, b) => a - b);
    expect(lengths[lengths.length >> 1]).toBeLessThanOrEqual(15);
    expect(lengths.at(-1)).toBeLessThanOrEqual(80);
  });
});

test('a node that counts ticks passes, and its counterexample of Figure 8 omits the idle ticks', () => {
  expect(checkStage({ code: withTicks(reference(4)), stage: 4 })).toMatchObject({ type: 'passed', advice: null });
  const { property, steps } = checkStage({ code: withTicks(mistake('Figure 8').code), stage: 2 });
  expect(property).toBe('State Machine Safety');
  expect(steps.length).toBeLessThanOrEqual(80);
});

test('a run with large messages and much output still fits into a message of the sandbox', () => {
  const code = edited(mistake('Never backs up').code, [
    'export function onMessage(from, m) {',
    "$& for (let i = 0; i < 30; i++) console.log(Date.now(), '\\0'.repeat(2000));",
  ]);
  const verdict = checkStage({ code, stage: 2 });
  expect(verdict.steps[0].text).toMatch(/first \d+ events are not shown/);
  expect(JSON.stringify(verdict).length).toBeLessThan(MAX_MESSAGE_LENGTH);
});

describe('the command', () => {
  const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-lab-'));
  afterAll(remove);

  /** Runs the command as npm does for a user who is in `folder`. */
  function lab(code, ...args) {
    writeFileSync(join(folder, 'my node.js'), code);
    const node = ['--conditions=@dsys/source', 'course/lab/command/main.ts'];
    const env = { ...process.env, INIT_CWD: folder };
    return spawnSync(process.execPath, [...node, ...args], { cwd: DOCS, env, encoding: 'utf8' });
  }

  test('without --stage, a solution passes all four stages with exit code 0', () => {
    const { status, stdout } = lab(`\uFEFF${reference(4).replaceAll('\n', '\r\n')}`, 'my node.js');
    expect(stdout.match(/^Stage \d.*: passed/gm)).toHaveLength(4);
    expect(status).toBe(0);
  });

  test('a mistake has exit code 1, and its counterexample is the checker’s', () => {
    const { code, stage } = mistake('Figure 8');
    const text = lab(code, 'my node.js', '--stage', '2');
    expect(text.stdout).toMatch(
      /received, from event \d+: \{ "type": "Vote".*<append \d\.\d>.*Violated: State Machine Safety/s,
    );
    expect(text.status).toBe(1);

    const json = lab(code, 'my node.js', '--stage=2', '--json');
    const stages = [{ stage, ...checkStage({ code, stage }) }];
    expect(JSON.parse(json.stdout)).toEqual({ file: 'my node.js', passed: false, stages });
  });

  test('code that hangs outside a loop is stopped', () => {
    const code = `${STARTER}\nconst split = (n) => n > 0 && split(n - 1) + split(n - 1);\nsplit(200);`;
    const { status, stdout } = lab(code, 'my node.js', '--stage=1');
    expect(stdout).toContain(TIMED_OUT.text);
    expect(status).toBe(1);
  });

  test.each([
    [[], /Name one file/],
    [['missing.js'], /Cannot read .*missing\.js/],
    [['my node.js', '--stage', '5'], /must be 1, 2, 3 or 4/],
    [['my node.js', '--stages'], /--stages/],
  ])('the arguments %j have exit code 2', (args, message) => {
    expect(lab('', ...args)).toMatchObject({ status: 2, stdout: '', stderr: expect.stringMatching(message) });
  });

  test('the help warns that the file runs with the user’s rights', () => {
    expect(lab('', '--help')).toMatchObject({ status: 0, stdout: expect.stringContaining("your user's rights") });
  });
});
