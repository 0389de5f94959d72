/** The option names that the sketch factories share. */
import type { OptionNames } from '@dsys/codec';
import type { ErrorOptions, ShapeOptions } from './base-count-min.ts';

export const ERROR_OPTIONS: OptionNames<ErrorOptions> = { epsilon: true, delta: true, rule: true, counterBits: true };

export const SHAPE_OPTIONS: OptionNames<ShapeOptions> = { width: true, depth: true, counterBits: true };

/**
 * Returns the names of the sizing options that `tableFor` will read. It accepts either kind from every factory, so
 * `create({ epsilon, delta })` must not be refused. `expected` applies if neither is given.
 */
export function sizingOptions<Names extends object>(options: unknown, expected: Names): Names;
export function sizingOptions(options: unknown, expected: object): object {
  if (typeof options !== 'object' || options === null) return expected;
  if ('epsilon' in options) return ERROR_OPTIONS;
  return 'width' in options && 'depth' in options ? SHAPE_OPTIONS : expected;
}
