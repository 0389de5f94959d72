/** A rejection of `workload.ask` counts as `info`. These warnings show the rejections that may be mistakes. */
import { warn } from '../warn.js';

const PROBLEMS = {
  bug: "even a failed assertion or a typo counts as 'info'. To fail the run, check answers in an invariant or a judge.",
  noSuccess: "no operation of a run succeeded. A rejection counts as 'info', and this was the first:",
};
const warned = { bug: new WeakSet<object>(), noSuccess: new WeakSet<object>() };

/** Prints the error, if there is one. Each problem is reported once per workload. */
export function warnOfAskError(problem: 'bug' | 'noSuccess', workload: object | undefined, error: unknown): void {
  if (workload === undefined || error === undefined || warned[problem].has(workload)) return;
  warned[problem].add(workload);
  warn(`workload.ask: ${PROBLEMS[problem]}`, error);
}
