import { isFailedAssertion } from '@dsys/codec';
import { warn } from '../warn.js';

const warnedOfAssertion = new WeakSet<object>();
const warnedOfNoSuccess = new WeakSet<object>();

/** A rejection of `workload.ask` counts as `info`. This warns, once per workload, if that may hide a mistake. */
export function warnOfAskError(workload: object | undefined, error: unknown, hasNoSuccess: boolean): void {
  const isAssertion = isFailedAssertion(error);
  const warned = isAssertion ? warnedOfAssertion : warnedOfNoSuccess;
  if (workload === undefined || error === undefined || !(isAssertion || hasNoSuccess) || warned.has(workload)) return;

  warned.add(workload);
  const problem = isAssertion
    ? "a failed assertion counts as 'info', and fails no run. To fail it, check the answer in an invariant or a judge."
    : "no operation of a run succeeded. A rejection counts as 'info', and this was the first:";
  warn(`workload.ask: ${problem}`, error);
}
