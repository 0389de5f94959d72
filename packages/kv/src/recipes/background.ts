/** Error reporting of the recipes that run in the background. */
import { describeCauses, isError, type OptionNames } from '@dsys/codec';
import type { Log } from '@dsys/core/driver';
import * as shared from '@dsys/core/service/internal';
import { checkFunction } from '../api/arguments.ts';
import type { Context } from '../api/context.ts';

/** Options of a recipe that runs in the background until it is closed. */
export interface BackgroundOptions {
  /**
   * Receives errors, such as outages, lost leases and failed jobs. The recipe continues unless the store has closed.
   * If the store has a `log`, the errors also go there.
   *
   * @defaultValue `console.error`, unless the store has a `log`
   */
  readonly onError?: ((error: unknown) => unknown) | undefined;
  /**
   * Stops the recipe, like its `close` method.
   *
   * @defaultValue none
   */
  readonly signal?: AbortSignal | undefined;
}

export const BACKGROUND_NAMES: OptionNames<BackgroundOptions> = { onError: true, signal: true };

export type LogFields = Parameters<Log>[2];

/** Reports an error, and never throws. `message` and `fields` are for the log. */
export type Reporter = (error: unknown, message?: string, fields?: LogFields) => void;

/** Returns the message of anything that an application can throw, followed by the messages of its causes. */
export function describeError(error: unknown): string {
  try {
    return describeCauses(error, (value) => {
      const { cause, errors }: Partial<AggregateError> = isError(value) ? value : {};
      return { text: String(shared.messageOf(value)), errors, cause: cause ?? undefined };
    });
  } catch {
    return 'a value that cannot be converted to a string';
  }
}

/** Validates the options. */
export function reporterOf(
  { telemetry, prefix }: Context,
  recipe: string,
  name: string,
  options: BackgroundOptions,
): Reporter {
  const { onError, signal } = options;
  if (onError !== undefined) checkFunction('onError', onError);
  shared.checkSignal(signal);

  const key = prefix + name;

  const toConsole: Reporter = (error) => {
    // biome-ignore lint/suspicious/noConsole: Without a log or a handler, the error would be lost.
    console.error('dsys error: %s(%s):', recipe, JSON.stringify(key), error);
  };

  const toLog: Reporter = (error, message = 'background task failed', fields = {}) => {
    const stack = isError(error) ? (error.stack ?? null) : null;
    telemetry.log('error', message, { recipe, key, ...fields, error: describeError(error), stack });
  };

  const log = telemetry.hasOwnLog ? toLog : toConsole;
  if (onError === undefined) return log;

  return (error, message, fields) => {
    if (telemetry.hasOwnLog) toLog(error, message, fields);
    (async () => onError(error))().catch((thrown: unknown) => log(thrown, 'onError failed'));
  };
}
