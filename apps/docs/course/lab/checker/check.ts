/**
 * Checks one stage of the lab. The page's sandbox and the command both call this, so their verdicts are the same.
 *
 *     compile ──► search ──► shrink ──► record
 *                   │
 *                   └─ many runs: a plan, rounds with faults, and sometimes a fault-free phase
 *
 * `docs/decisions/0160-raft-lab.md` has the reasons and the rejected alternatives.
 */
import type { CheckRequest, Progress, Verdict } from '../model.ts';
import { adviceFor } from './advice/advice.ts';
import { compile } from './compile.ts';
import { Meter } from './meter.ts';
import { PROPERTIES } from './properties.ts';
import { record } from './recording.ts';
import { SCOPE_NAMES } from './scope.ts';
import { BUDGET, search } from './search.ts';
import { shortestOf } from './shrink.ts';
import type { Subject } from './system.ts';

const PROGRESS_INTERVAL_MS = 100;

export interface CheckOptions {
  /** Selects other seeds, to test the checker itself. Default: 0. */
  readonly seedSet?: number;
  /** Called several times a second, for as long as the calls of the reader's code return. */
  onProgress?(progress: Progress): void;
}

export function checkStage({ code, stage }: CheckRequest, { seedSet = 0, onProgress }: CheckOptions = {}): Verdict {
  const program = compile(code, SCOPE_NAMES);
  if (typeof program !== 'function') return program;

  let nextProgressMs = 0;
  const meter = new Meter(() => {
    if (onProgress === undefined || performance.now() < nextProgressMs) return;
    nextProgressMs = performance.now() + PROGRESS_INTERVAL_MS;
    onProgress({ type: 'progress', phase: meter.phase, share: Math.min(1, meter.spent / BUDGET) });
  });
  const subject: Subject = { program, spend: (cost) => meter.spend(cost) };

  const { failures, runs, events } = search(subject, stage, seedSet, meter);
  if (failures.length === 0) return { type: 'passed', runs, events, advice: adviceFor(subject, stage) };

  meter.phase = 'shrinking';
  const run = shortestOf(subject, failures, meter);
  const { property, text } = run.violation;
  const { statement, hint = null } = PROPERTIES[property];
  const { steps, line, conflict } = record(subject, run);
  return { type: 'counterexample', property, statement, text: text + conflict, hint, line, steps };
}
