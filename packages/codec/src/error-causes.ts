import { maskAddressesIn } from './mask-credentials.ts';

/** It also ends a cycle of causes. */
const MAX_DESCRIBED_ERRORS = 8;

/**
 * Joins the texts of an error, its aggregated errors and its causes, without repeating any. The outer message alone is
 * often just "fetch failed". A client's error may quote its URL, so credentials are masked.
 *
 * @param read - Returns the text of one thrown value, and the `errors` and `cause` to follow.
 * @internal
 */
export function describeCauses(
  error: unknown,
  read: (value: unknown, isOutermost: boolean) => { text: string; errors?: unknown; cause?: unknown },
): string {
  const queue = [error];
  let joined = '';
  for (let i = 0; i < Math.min(queue.length, MAX_DESCRIBED_ERRORS); i++) {
    const { text, errors, cause } = read(queue[i], i === 0);
    if (!joined.includes(text)) joined = joined === '' ? text : `${joined}: ${text}`;
    if (Array.isArray(errors)) queue.push(...errors.slice(0, MAX_DESCRIBED_ERRORS));
    if (cause !== undefined) queue.push(cause);
  }
  return maskAddressesIn(joined);
}
