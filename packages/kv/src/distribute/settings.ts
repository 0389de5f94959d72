/** Validates the arguments of a group. */
import { type OptionNames, outOfRange, wrongType } from '@dsys/codec';
import { checkFunction, checkNames, integerOf } from '../api/arguments.ts';
import { bytesOf } from '../api/bytes.ts';
import type { Context } from '../api/context.ts';
import { TIMING_NAMES, type Timing, timingOf } from '../api/lease.ts';
import { BACKGROUND_NAMES, type Reporter, reporterOf } from '../recipes/background.ts';
import { checkId, checkName } from '../recipes/layout.ts';
import { GroupKeys, recordOf } from './layout.ts';
import { DEFAULT_EPSILON } from './placement.ts';
import type { Assignment, DistributeOptions } from './types.ts';

export type Work = (assignment: Assignment) => unknown;

export interface Settings {
  readonly context: Context;
  readonly name: string;
  readonly id: string;
  readonly keys: GroupKeys;
  /** The value of this instance's keys. */
  readonly record: string;
  readonly timing: Timing;
  readonly graceSeconds: number;
  readonly epsilon: number;
  readonly work: Work;
  readonly report: Reporter;
}

/** Keeps a full transaction of claims below the default `maxRequestBytes`. */
const MAX_TEXT_BYTES = 1024;

/** A longer time without workers is almost certainly a value in milliseconds. */
const MAX_SECONDS = 900;

const NAMES: OptionNames<DistributeOptions> = {
  ...TIMING_NAMES,
  ...BACKGROUND_NAMES,
  id: true,
  items: true,
  address: true,
  graceSeconds: true,
  epsilon: true,
};

function checkText(argument: string, text: string): string {
  const { length } = bytesOf(argument, checkName(argument, text));
  if (length > MAX_TEXT_BYTES) throw outOfRange(`length of ${argument}`, `at most ${MAX_TEXT_BYTES} bytes`, length);
  return text;
}

function checkSeconds(option: string, seconds: number): number {
  if (seconds > MAX_SECONDS) throw outOfRange(option, `at most ${MAX_SECONDS} (seconds, not milliseconds)`, seconds);
  return seconds;
}

function checkEpsilon(epsilon: number): number {
  if (typeof epsilon !== 'number') throw wrongType('epsilon', 'a number', epsilon);
  if (!(epsilon >= 0 && epsilon <= 1000)) throw outOfRange('epsilon', 'from 0 to 1000', epsilon);
  return epsilon;
}

export function checkItem(item: string): string {
  if (typeof item !== 'string') throw wrongType('an item', 'a string (for numbers, use items.map(String))', item);
  return checkText('an item', item);
}

export function checkIterable(items: Iterable<string>): Iterable<string> {
  if (typeof items !== 'object' || typeof items?.[Symbol.iterator] !== 'function') {
    throw wrongType('items', 'an array or another iterable of strings (await a promise first)', items);
  }
  return items;
}

/** Returns the distinct items, sorted by their UTF-16 code units. */
export const itemsOf = (items: Iterable<string>): string[] =>
  Array.from(new Set(checkIterable(items)), checkItem).sort();

export function settingsOf(context: Context, name: string, options: DistributeOptions, work: Work): Settings {
  const keys = new GroupKeys(checkText('name', name));
  const { id, address = id, graceSeconds = 0 } = checkNames('distribute', options, NAMES);
  checkFunction('work', work);

  const timing = timingOf(options);
  checkSeconds('ttlSeconds', timing.ttlSeconds);
  return {
    context,
    name,
    id: checkText('id', checkId(id)),
    keys,
    record: recordOf(id, checkText('address', address)),
    timing,
    graceSeconds: checkSeconds('graceSeconds', integerOf('graceSeconds', graceSeconds, 0)),
    epsilon: checkEpsilon(options.epsilon ?? DEFAULT_EPSILON),
    work,
    report: reporterOf(context, 'distribute', name, options),
  };
}
