/** Runs a single seed or replays a saved run. */
import { describeInvariant, STALLED, Summary, summaryLines } from '@dsys/sim';
import { BadInput, EXIT } from './bad-input.ts';
import { describe, failureLines, jobOf } from './batch.ts';
import type { Bundle } from './bundle.ts';
import type { Io } from './io.ts';
import type { Options } from './options.ts';
import { readRun } from './saved-run.ts';
import type { Place } from './systems.ts';

/** Runs one seed, and prints its trace if that is wanted. The exit code. */
export async function runSeed(io: Io, place: Place, bundle: Bundle, options: Options): Promise<number> {
  const job = jobOf(options, options.seed!);

  // The trace comes first, because shrinking a failure, or finding the options that it needs, may take minutes.
  const text = options.trace ? await bundle.engine.trace(job, options.clocks) : null;
  if (text !== null && !options.json) io.stdout.write(text);

  const startedAt = io.now();
  const ran = await bundle.engine.run(job);
  if (ran.report === null) throw new BadInput('there is no such profile for this protocol');

  const { report } = ran;
  const summary = new Summary();
  summary.add(report);

  const totals = summary.totals();
  const failure = report.violation === null ? null : await describe(io, place, bundle, options, job, report);
  if (options.json) {
    io.stdout.write(
      `${JSON.stringify({ system: place.name, variant: job.variant, ...report, outcome: totals.outcome, failure, ...(text !== null && { trace: text }) })}\n`,
    );
  } else {
    const lines = [...summaryLines(totals, io.now() - startedAt), `${'trace hash'.padEnd(13)} ${report.traceHash}`];
    io.stdout.write(`${[...lines, ...failureLines(failure, totals.violations)].join('\n')}\n`);
  }

  return { held: EXIT.held, broken: EXIT.broken, 'nothing-proven': EXIT.nothingProven }[totals.outcome];
}

/**
 * Replays a saved run. Returns 1 if it violates an invariant. Otherwise returns 0, or 2 if the replay was another run,
 * which proves nothing about the saved one.
 */
export async function replayRun(io: Io, bundle: Bundle, options: Options): Promise<number> {
  const run = readRun(io, options.replay!);
  const { text, ...replayed } = await bundle.engine.replay(run, options.trace, options.clocks);
  const { violation, happened, skipped, mismatch, isVerified } = replayed;
  const exitCode = violation !== null ? EXIT.broken : mismatch !== null ? EXIT.nothingProven : EXIT.held;

  if (options.json) {
    io.stdout.write(`${JSON.stringify({ system: run.system, ...replayed, ...(text !== null && { trace: text }) })}\n`);
    return exitCode;
  }

  if (text !== null) io.stdout.write(text);
  const lines = [
    `${happened} of ${run.actions.length} actions were replayed${violation === null ? '' : ', up to the violation'}.`,
  ];
  if (skipped.length > 0) lines.push(`${skipped.length} were skipped because they were not enabled.`);
  if (mismatch !== null) {
    lines.push(`This is not the saved run: ${mismatch.detail}`);
  } else if (!isVerified) {
    lines.push('The file has no digest of its effects, so the nodes may have behaved differently when it was saved.');
  }

  lines.push(
    violation === null
      ? 'No invariant is violated.'
      : `Violated: ${describeInvariant(violation.invariant)}: ${violation.detail}`,
  );
  if (run.violation?.invariant === STALLED) {
    lines.push(`The run was saved for a stall, which a replay does not check. Use --seed ${run.seed} for that.`);
  }
  io.stdout.write(`${lines.join('\n')}\n`);
  return exitCode;
}
