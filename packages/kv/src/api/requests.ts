/** Translates reads and writes to the backend's requests, and its responses to results. */
import { type OptionNames, outOfRange, wrongType } from '@dsys/codec';
import { compareBytes, isOpenEnded, isSingleKey, keyAfter, prefixRange, ZERO_BYTE } from '../keys.ts';
import type {
  DeleteRequest,
  DeleteResponse,
  KeyRange,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
} from '../model.ts';
import { checkNames, flagOf, leaseIdOf, positiveOf } from './arguments.ts';
import { type Bytes, bytesOf, isBytes, keyOf, valueBytesOf } from './bytes.ts';
import { entriesOf, entryOf } from './entry.ts';
import type {
  AtRevision,
  DeleteResult,
  KeySelector,
  Page,
  PutResult,
  RangeQuery,
  WithLease,
  WithPrevious,
} from './types.ts';

export const SELECTOR_NAMES: OptionNames<KeySelector> = { key: true, prefix: true, start: true, end: true };
export const COUNT_NAMES: OptionNames<KeySelector & AtRevision> = { ...SELECTOR_NAMES, revision: true };
export const QUERY_NAMES: OptionNames<RangeQuery> = {
  ...COUNT_NAMES,
  after: true,
  limit: true,
  descending: true,
  keysOnly: true,
};

/** No key is both at least and below the same key. */
const NO_KEYS: KeyRange = { key: /* @__PURE__ */ Uint8Array.of(1), end: /* @__PURE__ */ Uint8Array.of(1) };

/** A single zero byte is the lowest key, but the backend would take it for "no end". */
const rangeBelow = (key: Uint8Array, end: Uint8Array): KeyRange => (isOpenEnded({ key, end }) ? NO_KEYS : { key, end });

/** An empty selector is an error, so that an undefined variable cannot select every key. */
export function rangeOf(selector: KeySelector): KeyRange {
  if (typeof selector !== 'object' || selector === null) {
    throw wrongType('selector', "an object such as { prefix: 'config/' } or { key: 'a' }", selector);
  }

  const { key, prefix, start, end } = selector;
  const forms =
    Number(key !== undefined) + Number(prefix !== undefined) + Number(start !== undefined || end !== undefined);
  if (forms !== 1) {
    const given = Object.keys(SELECTOR_NAMES).filter((name) => selector[name as keyof KeySelector] !== undefined);
    throw outOfRange('selector', "one of key, prefix ('' for all keys), or start and end", given.join(', ') || 'none');
  }

  if (key !== undefined) return { key: keyOf('key', key) };
  if (prefix !== undefined) return prefixRange(bytesOf('prefix', prefix));

  const given = start === undefined ? ZERO_BYTE : bytesOf('start', start);
  const first = given.length === 0 ? ZERO_BYTE : given;
  return end === undefined ? { key: first, end: ZERO_BYTE } : rangeBelow(first, keyOf('end', end));
}

/** Returns the part of a range that follows a key in the order of a listing. */
export function rangeAfter(range: KeyRange, after: Uint8Array, descending: boolean | undefined): KeyRange {
  const { key } = range;
  const end = isSingleKey(range) ? keyAfter(key) : range.end!;
  if (!descending) return { key: compareBytes(after, key) < 0 ? key : keyAfter(after), end };
  return isOpenEnded(range) || compareBytes(after, end) < 0 ? rangeBelow(key, after) : { key, end };
}

export const getRequest = (key: Bytes, options: AtRevision | undefined): RangeRequest => ({
  type: 'range',
  key: keyOf('key', key),
  revision: positiveOf('revision', options?.revision),
});

export function listRequest(query: RangeQuery): RangeRequest {
  const range = rangeOf(query);
  const descending = flagOf('descending', query.descending);
  return {
    type: 'range',
    ...(query.after === undefined ? range : rangeAfter(range, keyOf('after', query.after), descending)),
    revision: positiveOf('revision', query.revision),
    limit: positiveOf('limit', query.limit),
    descending,
    keysOnly: flagOf('keysOnly', query.keysOnly),
  };
}

export const countRequest = (query: KeySelector & AtRevision): RangeRequest => ({
  type: 'range',
  ...rangeOf(query),
  revision: positiveOf('revision', query.revision),
  countOnly: true,
});

export const putRequest = (key: Bytes, value: Bytes, options: (WithLease & WithPrevious) | undefined): PutRequest => ({
  type: 'put',
  key: keyOf('key', key),
  value: valueBytesOf(value),
  lease: options?.lease === undefined ? undefined : leaseIdOf(options.lease),
  previous: flagOf('previous', options?.previous),
});

const BOUNDS = ['start', 'end'] as const;

export function deleteRequest(keys: Bytes | KeySelector, options: WithPrevious | undefined): DeleteRequest {
  const isSelector = typeof keys === 'object' && keys !== null && !isBytes(keys);
  // An undefined variable must not extend the range to the end of the store.
  for (const bound of isSelector && keys.key === undefined && keys.prefix === undefined ? BOUNDS : []) {
    if (bound in (keys as KeySelector)) bytesOf(bound, (keys as KeySelector)[bound]!);
  }
  const range = isSelector ? rangeOf(checkNames('delete', keys, SELECTOR_NAMES)) : { key: keyOf('key', keys) };
  return { type: 'delete', ...range, previous: flagOf('previous', options?.previous) };
}

export const pageOf = (request: RangeRequest, { entries, revision, more }: RangeResponse): Page => ({
  entries: entriesOf(entries),
  revision: request.revision ?? revision,
  more,
});

export const putResultOf = ({ revision, previous }: PutResponse): PutResult => ({
  revision,
  previous: entryOf(previous),
});

export const deleteResultOf = ({ revision, deleted, previous }: DeleteResponse): DeleteResult => ({
  revision,
  deleted,
  previous: entriesOf(previous),
});
