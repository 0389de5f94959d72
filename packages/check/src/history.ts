/**
 * Client histories in Jepsen's format, and their conversion to operations:
 *
 *     {"process":1,"type":"invoke","f":"write","key":"x","value":3}     operation 0 ├──────┤
 *     {"process":2,"type":"invoke","f":"read","key":"x"}                operation 1    ├──────────┤
 *     {"process":1,"type":"ok","f":"write","key":"x","value":3}
 *     {"process":2,"type":"ok","f":"read","key":"x","value":3}
 *
 * An operation that ends with `info`, or has no response, is *open*: it may take effect at any later time, or never.
 */

import { BrandedError, wrongType } from '@dsys/codec';

/**
 * An event of a client history. Additional fields are ignored, but an event without `value` is refused if it has a field
 * that seems to stand for it, such as `input` or `output`.
 */
export interface HistoryEvent {
  /** ID of the client. A client has one pending operation at a time, and may start another after `info`. */
  readonly process: string | number;
  /**
   * `invoke` starts an operation. It completes with `ok`, `fail` (definitely no effect) or `info` (unknown outcome).
   */
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  /** Name of the operation, such as `read` or `write`. The model defines the valid names. */
  readonly f: string;
  /** Identifies the object, if the history covers several independent objects. */
  readonly key?: string | number | null;
  /** The argument of an `invoke` or the result of an `ok`, as JSON. A missing result counts as `null`. */
  readonly value?: unknown;
  /** Timestamp from a single monotonic clock. It is only displayed: the order of events determines the verdict. */
  readonly time?: number;
}

/** An invocation and its response. */
export interface Operation {
  /** Zero-based index in invocation order. */
  readonly id: number;
  readonly process: string | number;
  readonly f: string;
  /** The key as a string, or `''` if the event has none. */
  readonly key: string;
  /** The argument. */
  readonly input: unknown;
  /** The result, or `undefined` if the outcome is unknown. */
  readonly output: unknown;
  /** Index of the invocation event. */
  readonly start: number;
  /** Index of the response event, or `Infinity` if the outcome is unknown. */
  readonly end: number;
}

/** Returns the operation without its response, so that it may take effect at any later time, or never. */
export const opened = (operation: Operation): Operation => ({
  ...operation,
  output: undefined,
  end: Number.POSITIVE_INFINITY,
});

/**
 * A history is malformed or inconsistent.
 *
 * @example
 * ```ts
 * import { HistoryError, parseHistory } from '@dsys/check';
 *
 * try {
 *   parseHistory('not JSON');
 * } catch (error) {
 *   if (!(error instanceof HistoryError)) throw error;
 *   console.log(error.at); // → 1
 * }
 * ```
 */
export class HistoryError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/check HistoryError';
  override readonly name: string = 'HistoryError';
  /**
   * An event or operation is malformed, or contradicts an earlier one. Correct the entry that the message names, or the
   * code that recorded it.
   */
  readonly code = 'bad-history';
  /** Zero-based index of the event, or one-based line number in NDJSON. */
  readonly at: number;

  constructor(place: 'event' | 'line', at: number, message: string) {
    super(`${place} ${String(at)}: ${message}`);
    this.at = at;
  }
}

/**
 * Pairs invocations with responses. Returns the operations in invocation order, without the failed ones.
 *
 * @throws HistoryError if an event is malformed or does not match an invocation.
 * @example
 * ```ts
 * import { operationsOf } from '@dsys/check';
 *
 * const [write] = operationsOf([{ process: 1, type: 'invoke', f: 'write', value: 3 }]);
 * console.log(write?.end); // → Infinity
 * ```
 */
export function operationsOf(history: readonly HistoryEvent[]): Operation[] {
  const found: { -readonly [Field in keyof Operation]: Operation[Field] }[] = [];
  pairEvents(history, (call, start, completion, at) => {
    // A missing result means null, not unknown. Otherwise a read that finds nothing could never be wrong.
    if (completion?.type === 'ok') {
      found.push(begin(call, start, completion.value ?? null, at));
    } else if (completion?.type !== 'fail') {
      found.push(begin(call, start));
    }
  });

  found.sort((a, b) => a.start - b.start);
  for (const [id, operation] of found.entries()) operation.id = id;
  return found;
}

/** Validates the events, and visits each invocation with its completion, if it has one, and the indexes of both. */
export function pairEvents(
  history: readonly HistoryEvent[],
  visit: (call: HistoryEvent, start: number, completion: HistoryEvent | undefined, at: number) => void,
): void {
  if (typeof history?.entries !== 'function') throw wrongType('history', 'an array of events', history);

  const open = new Map<string | number, { call: HistoryEvent; start: number }>();
  let time = Number.NEGATIVE_INFINITY;
  for (const [at, event] of history.entries()) {
    const refuse = (why: string) => new HistoryError('event', at, why);
    checkShape(event, refuse);
    if (event.time !== undefined) {
      if (event.time < time) throw refuse(`time goes back from ${time} to ${event.time}; sort the events by time`);
      time = event.time;
    }

    const pending = open.get(event.process);
    if (event.type === 'invoke') {
      if (pending !== undefined) {
        throw refuse(
          `process ${event.process} invokes an operation while its invocation at event ${pending.start} is still pending`,
        );
      }
      open.set(event.process, { call: event, start: at });
      continue;
    }

    if (pending === undefined) throw refuse(`process ${event.process} has a completion without a pending invocation`);

    const { call, start } = pending;
    if (call.f !== event.f || keyText(call) !== keyText(event)) {
      throw refuse(mismatchText(call, start, event));
    }

    open.delete(event.process);
    visit(call, start, event, at);
  }

  for (const { call, start } of open.values()) visit(call, start, undefined, Number.POSITIVE_INFINITY);
}

/**
 * Parses an NDJSON history with {@link parseEvent}. Empty lines are skipped.
 *
 * @example
 * ```ts
 * import { parseHistory } from '@dsys/check';
 *
 * console.log(parseHistory('{"process":1,"type":"invoke","f":"read"}\n').length); // → 1
 * ```
 */
export function parseHistory(text: string): HistoryEvent[] {
  if (typeof text?.split !== 'function') throw wrongType('text', 'a string', text);
  return text.split('\n').flatMap((line, i) => (line.trim() === '' ? [] : [parseEvent(line, i + 1)]));
}

/**
 * Parses one line of NDJSON. Use it for histories that are too large for one string.
 *
 * @param number - Line number for error messages.
 * @throws HistoryError if the line is malformed, is nested more than 1,000 levels deep, or has an integer beyond 2^53
 * in `process`, `key` or `value`. Rounding could make two such integers equal.
 * @example
 * ```ts
 * import { parseEvent } from '@dsys/check';
 *
 * console.log(parseEvent('{"process":1,"type":"invoke","f":"read"}', 1).f); // → read
 * ```
 */
export function parseEvent(line: string, number: number): HistoryEvent {
  const refuse = (why: string) => new HistoryError('line', number, why);
  if (opensTooMany(String(line))) throw refuse(`a value is nested deeper than ${MAX_DEPTH} levels`);

  let event: unknown;
  try {
    event = JSON.parse(line);
  } catch (error) {
    throw refuse(`not JSON: ${syntaxErrorText(String(line), error as SyntaxError)}`);
  }

  checkShape(event, refuse);
  for (const field of ['process', 'key', 'value'] as const) {
    if (isDeeper(event[field], MAX_DEPTH)) throw refuse(`"${field}" is nested deeper than ${MAX_DEPTH} levels`);
    if (isRounded(event[field])) throw refuse(`"${field}" has a number beyond 2^53: write it as a string`);
  }
  return event;
}

/** Number of characters that a message quotes on each side of a syntax error. */
const QUOTED_CHARACTERS = 20;

/** Returns the parser's reason. If that has an offset, adds the text there, and counts lines from the event's start. */
function syntaxErrorText(json: string, { message }: SyntaxError): string {
  const match = /(?: in JSON)? at position (\d+)(?: \(line \d+ column \d+\))?$/.exec(message);
  if (match === null) return message;

  const offset = Number(match[1]);
  const lines = json.slice(0, offset).split('\n');
  const place = `${lines.length > 1 ? `line ${lines.length}, ` : ''}column ${lines.at(-1)!.length + 1}`;
  const near = json.slice(Math.max(0, offset - QUOTED_CHARACTERS), offset + QUOTED_CHARACTERS);
  return `${message.slice(0, match.index)} at ${place} of the event, near: ${near.trim()}`;
}

/** Models and renderers traverse values recursively, so deeper nesting could overflow the call stack. */
const MAX_DEPTH = 1_000;

/** `JSON.parse` allocates for each level, so far deeper nesting is refused before parsing. */
const MAX_PARSED_DEPTH = 1_000_000;

function opensTooMany(json: string): boolean {
  if (json.length <= MAX_PARSED_DEPTH) return false;

  let depth = 0;
  let isInString = false;
  for (const [token] of json.matchAll(/\\.|["[\]{}]/g)) {
    if (token === '"') {
      isInString = !isInString;
    } else if (!isInString) {
      depth += '[{'.includes(token) ? 1 : -1;
    }
    if (depth > MAX_PARSED_DEPTH) return true;
  }

  return false;
}

const isDeeper = (value: unknown, levels: number): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (levels === 0 || Object.values(value).some((each) => isDeeper(each, levels - 1)));

/** Creates an operation. Its ID is assigned after sorting. Without a response, it stays open. */
const begin = (
  call: HistoryEvent,
  start: number,
  output?: unknown,
  end: number = Number.POSITIVE_INFINITY,
): Operation => ({
  id: 0,
  process: call.process,
  f: call.f,
  key: keyText(call),
  input: call.value,
  output,
  start,
  end,
});

const keyText = ({ key }: HistoryEvent): string => (key === undefined || key === null ? '' : String(key));

/** Describes a completion whose `f` or `key` differs from that of its invocation. */
function mismatchText(call: HistoryEvent, start: number, completion: HistoryEvent): string {
  const field = call.f === completion.f ? 'key' : 'f';
  const shown = (event: HistoryEvent): string => {
    if (field === 'f') return `"${event.f}"`;
    return keyText(event) === '' ? `"${event.f}" without a key` : `"${event.f}" on "${keyText(event)}"`;
  };
  return (
    `process ${call.process} completes ${shown(completion)}, but invoked ${shown(call)} at event ${start}; ` +
    `give both events the same "${field}"`
  );
}

function isRounded(value: unknown): boolean {
  if (typeof value === 'number') return Number.isInteger(value) && !Number.isSafeInteger(value);
  return typeof value === 'object' && value !== null && Object.values(value).some(isRounded);
}

const TYPES: readonly unknown[] = ['invoke', 'ok', 'fail', 'info'];

function checkShape(event: unknown, refuse: (why: string) => HistoryError): asserts event is HistoryEvent {
  if (typeof event !== 'object' || event === null) throw refuse('an event must be an object');

  const { process, type, f, key, time } = event as Record<string, unknown>;
  if (typeof process !== 'string' && typeof process !== 'number') {
    throw refuse('"process" must be a string or a number');
  }
  if (!TYPES.includes(type)) throw refuse('"type" must be one of invoke, ok, fail, info');
  if (typeof f !== 'string') throw refuse('"f" must be a string');
  if (key !== undefined && key !== null && typeof key !== 'string' && typeof key !== 'number') {
    throw refuse('"key" must be a string, a number or null');
  }
  if (time !== undefined && (typeof time !== 'number' || !Number.isFinite(time))) {
    throw refuse('"time" must be a number');
  }

  const misnamed = 'value' in event ? undefined : misnamedValueOf(event);
  if (misnamed !== undefined) {
    throw refuse(`"${misnamed}" would be ignored. Rename it to "value", or add "value": null if the event has none`);
  }
}

/** Finds another name for `value`. If it were ignored, all writes and reads would have `null`, and any history would be legal. */
function misnamedValueOf(event: object): string | undefined {
  const { type, input, arg, args, argument, output, result, val } = event as Record<string, unknown>;
  const isSet = ([, value]: [string, unknown]): boolean => value !== undefined && value !== null;
  if (type === 'invoke' && (input ?? arg ?? args ?? argument ?? val) !== undefined) {
    return Object.entries({ input, arg, args, argument, val }).find(isSet)?.[0];
  }
  if (type === 'ok' && (output ?? result ?? val) !== undefined) {
    return Object.entries({ output, result, val }).find(isSet)?.[0];
  }
  return undefined;
}
