/** `inspect --check-snapshot`: whether a stopped member's code can be edited without changing the replay of its log. */
import { Option } from 'commander';
import type { Context } from '../../shared/context.ts';
import { count } from '../../shared/table.ts';

export interface SnapshotCheckOptions {
  readonly checkSnapshot?: true;
}

export const checkSnapshotOption = (): Option =>
  new Option(
    '--check-snapshot',
    'exit with 1 unless the snapshot covers every call in the log, as an edit in place requires',
  );

/**
 * Returns the verdict, and its forms for the text and for the JSON output.
 *
 * @param callEntries - The number of entries with calls after the snapshot, if the folder has an undamaged log.
 */
export function checkSnapshot(
  context: Context,
  callEntries?: number,
): { isPassed: boolean; text: string; json: object } {
  const problem = problemOf(callEntries);
  const isPassed = problem === null;
  const verdict = isPassed ? 'check passed: the snapshot covers every call in this log.' : `check failed: ${problem}`;
  const json = { snapshotCheck: { passed: isPassed, callEntries: callEntries ?? null } };
  return { isPassed, text: `\n${context.wrapped(verdict)}`, json };
}

function problemOf(callEntries: number | undefined): string | null {
  if (callEntries === undefined) {
    return 'this folder has no intact log of a member. Check the path, or start the member with the code that it last ran.';
  }
  if (callEntries === 0) return null;

  const entries = `${count(callEntries)} ${callEntries === 1 ? 'entry' : 'entries'}`;
  return `the log has ${entries} with calls after the snapshot, which edited code would replay. Stop the callers, start all members with the code that they last ran, and close them again.`;
}
