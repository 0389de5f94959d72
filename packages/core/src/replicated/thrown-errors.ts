/** Reads what an application's function has thrown, which can be any value. */
import { isError } from '@dsys/codec';
import type { ThrownError } from './errors.ts';
import { STACK_OVERFLOW } from './poison-call.ts';

/** V8's errors have no code. Only its complete messages count, because an application's error may quote any text. */
const EXHAUSTION_MESSAGES = [STACK_OVERFLOW, 'Array buffer allocation failed'];

/** Stack and memory limits differ between processes, so other replicas may not have thrown. */
export const isResourceExhaustion = (error: unknown): boolean =>
  (error instanceof RangeError || (isError(error) && error.name === 'RangeError')) &&
  EXHAUSTION_MESSAGES.includes(error.message);

export function thrownError(error: unknown): ThrownError {
  const { name, message, code } = Object(error) as Partial<Record<keyof ThrownError, unknown>>;
  const text =
    typeof message === 'string'
      ? message
      : typeof error === 'string'
        ? error
        : 'a value that is not an Error was thrown';

  return {
    name: typeof name === 'string' ? name.slice(0, 100) : 'Error',
    message: text.slice(0, 2_000),
    code: typeof code === 'string' ? code.slice(0, 100) : null,
  };
}
