/** Error reporting of the recipes that run in the background. */
import type { OptionNames } from '@dsys/codec';
import * as shared from '@dsys/core/service/internal';
import { checkFunction } from '../api/arguments.js';

/** Options of a recipe that runs in the background until it is closed. */
export interface BackgroundOptions {
  /**
   * Receives errors, such as outages, lost leases and failed jobs. The recipe continues unless the store has closed.
   *
   * @defaultValue a function that calls `console.error`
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

/** Validates the options, and returns a function that reports an error and never throws. */
export function reporterOf(recipe: string, name: string, options: BackgroundOptions): (error: unknown) => void {
  const log = (error: unknown): void => {
    const { console } = globalThis as { console?: { error(...parts: unknown[]): void } };
    console?.error('dsys error: %s(%s):', recipe, JSON.stringify(name), error);
  };
  const { onError = log, signal } = options;
  checkFunction('onError', onError);
  shared.checkSignal(signal);
  return (error) => void (async () => onError(error))().catch(log);
}
