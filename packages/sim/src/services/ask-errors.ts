/**
 * A rejection of `workload.ask` counts as `info`, unless it is a failed assertion. The history does not store errors, so
 * these warnings show the ones that may be mistakes.
 */
import { warn } from '../warn.js';

const PROBLEMS = {
  typo: "a rejection counts as 'info', but this one may be a typo:",
  noSuccess: "no operation of a run succeeded. A rejection counts as 'info', and this was the first:",
};
const warned = { typo: new WeakSet<object>(), noSuccess: new WeakSet<object>() };

/** Prints the error, if there is one. Each problem is reported once per workload. */
export function warnOfAskError(problem: keyof typeof PROBLEMS, workload: object | undefined, error: unknown): void {
  if (workload === undefined || error === undefined || warned[problem].has(workload)) return;
  warned[problem].add(workload);
  warn(`workload.ask: ${PROBLEMS[problem]}`, error);
}
