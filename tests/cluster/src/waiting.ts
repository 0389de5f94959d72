/** Polling helpers for external processes. */

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Polls until the condition holds, and fails with `what` after a minute. */
export async function until<T>(what: string, ask: () => Promise<T | null | false> | T | null | false): Promise<T> {
  const began = performance.now();
  for (;;) {
    const answer = await ask();
    if (answer !== null && answer !== false) return answer;
    if (performance.now() - began > 60_000) throw new Error(`${what}: not within a minute`);
    await sleep(20);
  }
}
