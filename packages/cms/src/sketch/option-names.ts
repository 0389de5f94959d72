/** The option names that the sketch factories share. `/lean` does not check option names. */
import type { OptionNames } from '@dsys/codec';
import type { ErrorOptions, ShapeOptions } from './base-count-min.js';

export const ERROR_OPTIONS: OptionNames<ErrorOptions> = { epsilon: true, delta: true, rule: true, counterBits: true };

export const SHAPE_OPTIONS: OptionNames<ShapeOptions> = { width: true, depth: true, counterBits: true };
