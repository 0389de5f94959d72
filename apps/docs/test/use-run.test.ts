import { expect, test } from 'vitest';
import { createSSRApp, shallowRef } from 'vue';
import { renderToString } from 'vue/server-renderer';
import { type CheckRun, checkDemo } from '../demos/check/demo.ts';
import { type ExplainRun, explainDemo } from '../demos/explain/demo.ts';
import { SAMPLES } from '../demos/explain/samples.ts';
import { generalsDemo } from '../demos/generals/demo.ts';
import { type Demo, decodeRun, encodeRun } from '../demos/kit/run.ts';
import { type RunInPage, useRun } from '../demos/kit/use-run.ts';

/** A demo's run as a page has it. */
async function runOf<O, A, S>(demo: Demo<O, A, S>): Promise<RunInPage<O, A, S>> {
  let run: RunInPage<O, A, S> | undefined;
  const setup = () => {
    run = useRun(shallowRef(demo));
    return () => null;
  };
  await renderToString(createSSRApp({ setup }));
  return run!;
}

const reread = <O, A, S>(demo: Demo<O, A, S>, { history, options }: RunInPage<O, A, S>) =>
  decodeRun(
    encodeRun({ demo: demo.name, version: demo.version, options: options.value, history: history.value }),
    demo,
  );

test('user blobs are stored in the link, and a blob that does not fit is not opened', {
  tags: 'extended',
}, async () => {
  const run: ExplainRun = await runOf(explainDemo);
  const { data } = SAMPLES.find(({ id }) => id === 'redis-dense')!;
  for (let i = 0; run.errorMessage.value === ''; i++) run.act({ type: 'drop', name: `visitors ${i}`, data });
  expect(run.errorMessage.value).toContain('fills its link');
  expect(run.history.value.steps.length).toBeGreaterThan(10);
  expect(reread(explainDemo, run).history).toEqual(run.history.value);
});

test('an action that a link cannot encode is not applied', async () => {
  const run: CheckRun = await runOf(checkDemo);
  run.act({ type: 'change', id: 0, operation: [0, 'write', null, 1, null, 'ok', 2, 1_000_000_000] });
  expect(run.errorMessage.value).toBe('The time of an answer is a whole number from 0 to 240.');
  expect(reread(checkDemo, run).history.steps).toEqual([]);
});

test('a way that is laid out is followed, also where an earlier try began like it', async () => {
  const run = await runOf(generalsDemo);
  run.act({ type: 'generals', nodes: 3 });
  run.load({}, generalsDemo.goals[0]!.solution!().actions);
  run.act({ type: 'generals', nodes: 3 });
  run.forward();
  expect(run.state.value).toMatchObject({ nodes: 3, round: 1 });
});
