/** The remedy for an edit during development, where the stored data is not worth a version or a migration. */
import { isError } from '@dsys/codec';
import { NO_ROLLBACK } from '../../replicated/releases/versions.ts';

/** The codes with which a member refuses code that does not fit its data. A refused replay has a remedy that keeps the data. */
const EDIT_CODES: readonly unknown[] = ['unsupported-version', 'field-missing', 'initial-changed'];

/** Appends the remedy to a message, unless the member has no data directory. */
export function withResetAdvice(message: string, dir: string | undefined): string {
  if (dir === undefined) return message;
  return `${message} In development, if all stored data is disposable, you can instead stop all members and delete their data directories. This member's is ${JSON.stringify(dir)}.`;
}

/** A rollback happens in production, where advice to delete data would be dangerous. */
const isFromEdit = (error: unknown): boolean =>
  isError(error) && EDIT_CODES.includes(Object(error).code) && !error.message.includes(NO_ROLLBACK);

/** Rethrows the error of a failed start, with the remedy if an edit can have caused it. */
export function rethrowWithResetAdvice(error: unknown, dir: string | undefined): never {
  if (isError(error) && [error, error.cause].some(isFromEdit)) {
    const message = withResetAdvice(error.message, dir);
    // Node.js prints the stack of an uncaught error, which has its own copy of the message.
    Object.assign(error, { stack: error.stack?.replace(error.message, () => message), message });
  }
  throw error;
}
