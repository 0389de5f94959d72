import { CHECKS } from '../checks/index.ts';
import type { CheckEvent, Verdict } from '../model.ts';
import { Rejection, type Solution } from './solution.ts';

/** Runs the parts of an exercise's check, until one of them rejects the solution. */
export function runCheck(exercise: string, solution: Solution, report: (event: CheckEvent) => void): Verdict {
  // A search covers every case only if it controls every choice.
  const { random } = Math;
  Math.random = () => {
    throw new Error('Math.random() is not available, because the result must depend only on the arguments.');
  };

  try {
    for (const [title, check] of Object.entries(CHECKS[exercise]!)) {
      report({ type: 'part-started', title });
      report({ type: 'part-passed', title, coverage: check(solution) });
    }
    return { type: 'solved' };
  } catch (error) {
    if (error instanceof Rejection) return error.verdict;
    throw error;
  } finally {
    Math.random = random;
  }
}
