/**
 * Waits for `result`, or rejects with the signal's reason as soon as it is aborted.
 *
 * @internal
 */
export function abortable<T>(result: T, signal: AbortSignal | undefined): Promise<Awaited<T>> {
  if (signal === undefined) return Promise.resolve(result);
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    Promise.resolve(result)
      .finally(() => signal.removeEventListener('abort', abort))
      .then(resolve, reject);
  });
}
