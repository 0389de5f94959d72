/**
 * The errors of rings, and those for a wrong argument, can quote a node ID that is a URL with a password. Their text is a
 * replicated result, which must not change, so it is masked where the caller receives it.
 */
import { maskMessage } from '@dsys/codec';
import type { ThrownError } from './errors.ts';

/** Masks the message or the stack trace of such an error. The text of an application's own error is left as it is. */
export const maskThrownText = ({ name, code }: Omit<ThrownError, 'message'>, text: string): string =>
  name === 'RingError' || code === 'bad-option' ? maskMessage(text) : text;
