import type { Refusal } from './explained.ts';

/** Tries what can't be, and takes the package's own word for why. */
export function refusalOf(title: string, attempt: () => unknown): Refusal {
  try {
    attempt();
  } catch (error) {
    // Package errors have codes. Any other error is a bug in the demo.
    if (error instanceof Error && 'code' in error) return { title, why: error.message };
    throw error;
  }
  throw new Error(`${title} was to be refused, and was not`);
}
