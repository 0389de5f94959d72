/** Measures the Raft lab's checker: the processor time of a stage, and the length of its counterexamples. */
import { Bench, median } from '@dsys/bench-kit';
import { checkStage } from '../course/lab/checker/check.ts';
import { type CheckRequest, STAGES } from '../course/lab/model.ts';
import { CORRECT, MISTAKES } from '../test/lab/solutions.ts';

const bench = new Bench('docs-lab', { from: import.meta.url });

function timed(request: CheckRequest) {
  const before = process.cpuUsage();
  const verdict = checkStage(request);
  const { user, system } = process.cpuUsage(before);
  return { verdict, seconds: Number(((user + system) / 1e6).toFixed(2)) };
}

const rangeOf = (measure: string, values: readonly number[]) => ({
  measure,
  count: values.length,
  median: Number(median(values).toFixed(2)),
  max: Math.max(...values),
});

const PASSES = 'Correct solutions, processor seconds per stage';
if (!bench.skips(PASSES)) {
  const times: number[] = [];
  const rows = CORRECT.slice(0, bench.isQuick ? 1 : undefined).map(({ title, code }) => {
    const cells = STAGES.slice(0, bench.isQuick ? 1 : undefined).map((stage) => {
      const { verdict, seconds } = timed({ code, stage });
      if (verdict.type !== 'passed') throw new Error(`"${title}" fails stage ${stage}: ${verdict.text}`);
      times.push(seconds);
      return [`stage ${stage}`, seconds];
    });
    return { solution: title, ...Object.fromEntries(cells) };
  });
  bench.table(PASSES, rows);
  bench.table('Correct solutions, summary', [rangeOf('processor seconds', times)]);
}

const FAILURES = 'Mistakes, including shrinking';
if (!bench.skips(FAILURES)) {
  const rows = MISTAKES.slice(0, bench.isQuick ? 3 : undefined).map((mistake) => {
    const { verdict, seconds } = timed(mistake);
    if (verdict.type !== 'counterexample') throw new Error(`"${mistake.title}" has no counterexample.`);
    const { property, hint, steps } = verdict;
    return { mistake: mistake.title, property, isSafety: hint === null, seconds, events: steps.length - 1 };
  });
  bench.table(FAILURES, rows);

  const seconds = rows.map((row) => row.seconds);
  const events = rows.filter(({ isSafety }) => isSafety).map((row) => row.events);
  bench.table('Mistakes, summary', [
    rangeOf('processor seconds', seconds),
    ...(events.length === 0 ? [] : [rangeOf('events of a safety counterexample', events)]),
  ]);
}

bench.end();
