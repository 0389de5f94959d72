/** The history records a rejection of `workload.ask` as `info`, without its error. This warning shows the error. */
import { warn } from '../warn.ts';

const warned = new WeakSet<object>();

/** Prints the first error of a run in which no operation succeeded, once per workload. */
export function warnOfAskError(workload: object | undefined, error: unknown): void {
  if (workload === undefined || error === undefined || warned.has(workload)) return;
  warned.add(workload);
  warn("workload.ask: no operation of a run succeeded. A rejection counts as 'info', and this was the first:", error);
}
