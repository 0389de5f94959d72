/**
 * Keeps passwords out of a pool's messages, if its node IDs are URLs such as `redis://:password@host`. The errors of
 * `Ring` itself cannot mask them, because replicated commands throw those, and an old log must replay to the same text.
 */
import { RingError } from '../errors.js';
import { warnOnce } from '../misuse.js';

/** The user and password of a URL, up to its last `@`. A colon that starts a port or is part of `[::1]` does not match. */
const USER_INFO = /\/\/[^:/[]*:(?!\d+[/?#]).*@/s;

const maskPassword = (text: string): string => text.replace(USER_INFO, '//***@');

/** Returns the name of a node in messages. */
export const nodeName = (id: string): string => `node ${JSON.stringify(maskPassword(id))}`;

/** Masks the ID in a `RingError`, such as `duplicate-node`. Other errors are returned unchanged. */
export const withoutPassword = (error: unknown): unknown =>
  error instanceof RingError ? new RingError(error.code, maskPassword(error.message)) : error;

export function warnOfPassword(id: string): void {
  if (!USER_INFO.test(id)) return;
  warnOnce(
    'a node ID contains a password, which status() and events show, and changing it moves keys. Use { id, url } instead. A new ID moves keys too, so treat it as replacing those nodes.',
  );
}
