/** The errors of a replicated service. Their class tells a caller whether the command took effect. */
import { BrandedError, isError } from '@dsys/codec';

/**
 * The reasons that only the quorum store reports.
 *
 * - `unavailable`: too few replicas responded.
 * - `conflict`: the key has siblings, and there is no function to resolve them.
 * - `prefix-in-use`: keys exist under the prefix that was to be added.
 * - The others are the `reason` of the underlying node's result.
 */
export type StoreFailureCode =
  | 'unavailable'
  | 'conflict'
  | 'prefix-in-use'
  | 'prefix-reserved'
  | 'quota-exceeded'
  | 'node-full'
  | 'upgrade-required'
  | 'sibling-limit'
  | 'size-limit'
  | 'entry-limit'
  | 'counter-limit';

/** The reason why a call had no effect. */
export type NotAppliedCode =
  | 'timeout'
  | 'aborted'
  | 'closed'
  | 'overloaded'
  | 'too-large'
  | 'bad-value'
  | 'unsupported-command'
  | 'migration-pending'
  | 'diverged'
  | 'rejected'
  | StoreFailureCode;

/**
 * The call had no effect and never will, so it is safe to retry. Failed reads also throw this error.
 *
 * @example
 * ```ts
 * import { NotApplied } from '@dsys/core/service';
 *
 * declare const error: unknown;
 * if (error instanceof NotApplied && error.code === 'timeout') console.log('No majority is available. Try again later.');
 * ```
 */
export class NotApplied extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core NotApplied';
  override readonly name: string = 'NotApplied';
  /** The reason for the failure. */
  readonly code: NotAppliedCode;

  constructor(code: NotAppliedCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** The reason why a caller stopped waiting for a command that was already sent. */
export type OutcomeUnknownCode = 'timeout' | 'aborted' | 'closed' | 'session-expired' | 'diverged' | StoreFailureCode;

/**
 * The command may have been applied, or may still be. It is applied at most once, but a new call is a new command.
 *
 * @example
 * ```ts
 * import { OutcomeUnknown } from '@dsys/core/service';
 *
 * declare const error: unknown;
 * if (error instanceof OutcomeUnknown) console.log('Read the state before you repeat the command.');
 * ```
 */
export class OutcomeUnknown extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core OutcomeUnknown';
  override readonly name: string = 'OutcomeUnknown';
  /** The reason for the failure. */
  readonly code: OutcomeUnknownCode;

  constructor(code: OutcomeUnknownCode, message: string) {
    super(`${message}. The command may or may not be applied.`);
    this.code = code;
  }
}

/**
 * A command or query threw, or returned a value that cannot be serialized. All replicas keep the changes that a command
 * made before it threw. `cause` has the `name`, `message` and `code` of the original error.
 *
 * @example
 * ```ts
 * import { CommandFailed } from '@dsys/core/service';
 *
 * declare const error: unknown;
 * if (error instanceof CommandFailed) console.log(error.command, error.cause.message);
 * ```
 */
export class CommandFailed extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core CommandFailed';
  override readonly name: string = 'CommandFailed';
  readonly code = 'command-failed';
  /** The name of the command or query. */
  readonly command: string;
  /** The error that it threw. */
  override readonly cause: ThrownError;

  constructor(command: string, cause: ThrownError) {
    super(`${command} failed: ${cause.message}`);
    this.command = command;
    this.cause = cause;
  }
}

/** The replicated fields of an error that a command threw. */
export interface ThrownError {
  /** The error's `name`. */
  readonly name: string;
  /** The error's `message`. */
  readonly message: string;
  /** The error's `code` if it is a string, or `null`. */
  readonly code: string | null;
}

/** The reason why a node could not start. */
export type StartupFailedCode =
  | 'wrong-secret'
  | 'wrong-cluster'
  | 'wrong-directory'
  | 'address-in-use'
  | 'create-required'
  | 'duplicate-id'
  | 'replacement-disabled'
  | 'unsupported-version'
  | 'replay-mismatch'
  | 'removed';

/**
 * A node or client could not start, and waiting would not help. The message names the remedy.
 *
 * @example
 * ```ts
 * import { StartupFailed } from '@dsys/core/service';
 *
 * declare const error: unknown;
 * if (error instanceof StartupFailed) console.error(error.code, error.message);
 * ```
 */
export class StartupFailed extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core StartupFailed';
  override readonly name: string = 'StartupFailed';
  /** The reason for the failure. */
  readonly code: StartupFailedCode;

  constructor(code: StartupFailedCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** Returns the message of anything that was thrown. */
export const messageOf = (error: unknown): string => (isError(error) ? error.message : String(error));
