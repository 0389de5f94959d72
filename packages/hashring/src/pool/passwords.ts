/**
 * Keeps passwords out of a pool's messages, if its node IDs are URLs such as `redis://:password@host`. The errors of
 * `Ring` itself cannot mask them, because replicated commands throw those, and an old log must replay to the same text.
 */
import { RingError } from '../errors.js';
import { warnOnce } from './warn-once.js';

/** The start of a URL's `//user:password@`. The colon of a port, as in `//host:80/`, or of `//[::1]` does not match. */
const BEFORE_PASSWORD = /\/\/[^:/[]*:(?!\d+[/?#])/;

/** Masks a URL's user and password. A password may contain any character, so it is taken to end at the last `@`. */
export function maskPassword(text: string): string {
  const end = text.lastIndexOf('@');
  const start = end < 0 ? -1 : text.slice(0, end).search(BEFORE_PASSWORD);
  return start < 0 ? text : `${text.slice(0, start)}//***${text.slice(end)}`;
}

/** Returns the name of a node in messages. */
export const nodeName = (id: string): string => `node ${JSON.stringify(maskPassword(id))}`;

/** Masks the ID in a `RingError`, such as `duplicate-node`. Other errors are returned unchanged. */
export const withoutPassword = (error: unknown): unknown =>
  error instanceof RingError ? new RingError(error.code, maskPassword(error.message)) : error;

export function warnOfPassword(id: string): void {
  if (maskPassword(id) === id) return;
  warnOnce(
    'a node ID contains a password, which status() and events show, and changing it moves keys. Use { id, url } instead. A new ID moves keys too, so treat it as replacing those nodes.',
  );
}
