/**
 * The eight classes of `Temporal`. A value is stored as its class's name and a text: the arguments of its constructor,
 * separated by spaces. Changing a name or a text changes snapshots, checksums and digests.
 *
 * Guarantee: the text depends on neither time zone data nor calendar data, and restores an equal value. The result of
 * `toString()` would not do. It has the local time of a `ZonedDateTime`, and turns 1,500 milliseconds of a `Duration` into
 * 1.5 seconds.
 */
import { malformed } from './cbor/reader.ts';

/** The format level from which arguments, results and states may have Temporal values. */
export const TEMPORAL_LEVEL = 8;

export const RAISE_FOR_TEMPORAL =
  'Temporal values need format level 8: upgrade all members, and remove the maxFormatLevel option.';

/** The parameters of each constructor. Those that start with `iso` are in the ISO 8601 calendar, whatever the value's is. */
const PARAMETERS = {
  'Temporal.Instant': 'epochNanoseconds',
  'Temporal.ZonedDateTime': 'epochNanoseconds timeZoneId calendarId',
  'Temporal.PlainDate': 'isoYear isoMonth isoDay calendarId',
  'Temporal.PlainTime': 'hour minute second millisecond microsecond nanosecond',
  'Temporal.PlainDateTime': 'isoYear isoMonth isoDay hour minute second millisecond microsecond nanosecond calendarId',
  'Temporal.PlainYearMonth': 'isoYear isoMonth calendarId isoDay',
  'Temporal.PlainMonthDay': 'isoMonth isoDay calendarId isoYear',
  'Temporal.Duration': 'years months weeks days hours minutes seconds milliseconds microseconds nanoseconds',
} as const;

export type TemporalClass = keyof typeof PARAMETERS;

/** Ten numbers need at most 250 characters. */
const MAX_TEXT_LENGTH = 256;
const ISO_DATE = /^(?<isoYear>[+-]?\d+)-(?<isoMonth>\d+)-(?<isoDay>\d+)/;

interface TemporalValue {
  readonly [field: string]: unknown;
  toString(options: { readonly calendarName: 'always' }): string;
}

type Constructors = Record<string, new (...args: unknown[]) => object>;

export const isTemporalClass = (name: unknown): name is TemporalClass =>
  typeof name === 'string' && Object.hasOwn(PARAMETERS, name);

/** Returns the Temporal class, of any realm, of which an object is a direct instance, or null. */
export function temporalClassOf(value: object): TemporalClass | null {
  const prototype = Object.getPrototypeOf(value) as { readonly [Symbol.toStringTag]?: unknown } | null;
  const name = prototype?.[Symbol.toStringTag];
  return isTemporalClass(name) && Object.hasOwn(prototype!, Symbol.toStringTag) ? name : null;
}

export function temporalText(value: object, name: TemporalClass): string {
  const fields = value as TemporalValue;
  const parameters = PARAMETERS[name];
  // No property has the ISO date. With this option, the text also has the day of a month, and the year of a day.
  const iso = parameters.startsWith('iso') ? ISO_DATE.exec(fields.toString({ calendarName: 'always' }))!.groups! : {};
  return parameters
    .split(' ')
    .map((parameter) => (parameter in iso ? Number(iso[parameter]) : fields[parameter]))
    .join(' ');
}

/**
 * Returns the value of an untrusted text. It is frozen, so that commands need no view of it: a property that one of them
 * added could not be undone.
 *
 * @throws Error if the text is malformed, or if this runtime lacks `Temporal`, the time zone or the calendar.
 */
export function temporalFrom(text: string, name: TemporalClass): object {
  const { Temporal } = globalThis as unknown as { Temporal?: Constructors };
  if (Temporal === undefined) {
    throw new TypeError(`A ${name} cannot be decoded, because this runtime has no Temporal. Use one that has it.`);
  }

  const parameters = PARAMETERS[name].split(' ');
  const words = text.length > MAX_TEXT_LENGTH ? [] : text.split(' ');
  if (words.length !== parameters.length) throw malformed(`it has an invalid ${name}`);

  try {
    const args = words.map((word, i) => argumentOf(word, parameters[i]!));
    return Object.freeze(new Temporal[name.slice('Temporal.'.length)]!(...args));
  } catch (cause) {
    // An exhausted stack says nothing about the text, and must stop a member. Other messages vary with the runtime.
    if ((cause as Error).message.startsWith('Maximum call stack')) throw cause;
    throw new RangeError(
      `The ${name} "${text}" is out of range, or this runtime lacks its time zone or calendar. Use the same Node.js version everywhere.`,
      { cause },
    );
  }
}

function argumentOf(word: string, parameter: string): unknown {
  if (parameter === 'epochNanoseconds') return BigInt(word);
  return parameter.endsWith('Id') ? word : Number(word);
}
