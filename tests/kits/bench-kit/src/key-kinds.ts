/** The kinds of keys that services have. A hash function's speed depends on their length, alphabet and representation. */
import { createHash } from 'node:crypto';
import { compileFunction } from './compile.ts';

const hex = (i: number): string => createHash('sha256').update(`${i}`).digest('hex');
const uuid = (i: number): string => hex(i).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');
const url = (i: number): string =>
  `https://shop.example/catalogue/${uuid(i)}/reviews?page=${i % 50}&ref=${hex(-i).slice(0, 32)}`;

/** Parsing gives a flat string, like those of a request. */
const flat = (text: string): string => JSON.parse(JSON.stringify(text)) as string;

export interface KeyKind {
  /** Creates the input with this index, before the measurement. */
  readonly input: (i: number) => unknown;
  /** The expression that makes a key from `input` in the timed loop, because V8 flattens a string when it is read. */
  readonly key: string;
}

const parsed = (text: (i: number) => string, key = 'input'): KeyKind => ({ input: (i) => flat(text(i)), key });

export const KEY_KINDS = {
  short: parsed((i) => `user:${hex(i).slice(0, 11)}`),
  concatenated: parsed((i) => hex(i).slice(0, 11), "'user:' + input"),
  sliced: parsed((i) => `/users/${hex(i).slice(0, 20)}/orders`, 'input.slice(7, 27)'),
  UUIDs: parsed(uuid),
  URLs: parsed(url),
  '512 characters': parsed((i) => hex(i).repeat(8)),
  accents: parsed((i) => `café:München:${hex(i).slice(0, 10)}`),
  numbered: parsed((i) => `user:7:${i}:profile`),
  integers: { input: (i) => 1_000_000 + i * 7919, key: 'input' },
  'URLs in Buffers': { input: (i) => Buffer.from(url(i)), key: 'input' },
} satisfies Record<string, KeyKind>;

export type KeyKindName = keyof typeof KEY_KINDS;

/** Returns new strings in V8's representations: internalized, flat, concatenated and sliced, with one or two bytes. */
export function mixedStrings(): string[] {
  const variants = compileFunction<(text: string, length: number) => string[]>(
    ['text', 'length'],
    "return [JSON.parse(JSON.stringify(text.slice(0, length))), 'a' + text.slice(0, length), text.slice(1, length)];",
  );
  return Array.from({ length: 40 }, (_, i) =>
    [flat(uuid(i)), flat(`名${uuid(i)}`)].flatMap((text) =>
      [6, 15, 24, 36].flatMap((length) => variants(text, length)),
    ),
  ).flat();
}
