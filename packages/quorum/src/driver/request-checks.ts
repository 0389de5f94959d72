/** Validates the arguments of a `QuorumNode`'s requests, and converts them to the fields of the core's inputs. */
import { isUint8Array, type OptionNames, outOfRange, wrongType } from '@dsys/codec';
import { checkInteger } from '@dsys/codec/schema';
import { maskedAddressProblem, unmaskMembers } from '@dsys/core/driver';
import { checkNodeId } from '@dsys/transport';
import { decodeContext } from '../codec/context.ts';
import { MAX_KEY_BYTES, MAX_PAGE_KEYS } from '../codec/limits.ts';
import { checkText } from '../configuration/check-text.ts';
import { checkNewNames, type QuorumMember, ringAfter } from '../configuration/cluster.ts';
import { checkOptions } from '../configuration/option-names.ts';
import {
  type ConflictPolicy,
  type CrdtType,
  copiesOf,
  isCrdt,
  type PrefixConfig,
  type ResolvedPrefixConfig,
  rangesOf,
  ruleOf,
} from '../configuration/prefix-config.ts';
import { isRemoval } from '../records/crdt.ts';
import type { QuorumState } from '../state.ts';
import { isSameRange, MAX_ADDED_PREFIXES } from '../topology/transition.ts';
import type { QuorumTypes } from '../types.ts';
import {
  type ChangeNodesOptions,
  GET_OPTION_NAMES,
  type GetOptions,
  LIST_OPTION_NAMES,
  type ListOptions,
  type PutOptions,
  WRITE_OPTION_NAMES,
} from './requests.ts';

const PUT_OPTION_NAMES: OptionNames<PutOptions> = { ...WRITE_OPTION_NAMES, timestampMs: true };
const CHANGE_OPTION_NAMES: OptionNames<ChangeNodesOptions> = { lost: true, replacePending: true, signal: true };

/** The maximum value of a `Date`. Retried writes can still increment a timestamp beyond it. */
const LAST_DATE_MS = 8_640_000_000_000_000;

type Fields<Type, Keys extends string> = Omit<Extract<QuorumTypes['input'], { type: Type }>, 'type' | 'ref' | Keys>;

/** Checks that the key's rule matches the method: CRDT keys need a handle, and other keys need `get` and `put`. */
export function checkKey(state: QuorumState, key: string, expected: CrdtType | null): void {
  checkText('key', key, MAX_KEY_BYTES);
  const rule = ruleOf(state.placement, key);
  if ((isCrdt(rule) ? rule : null) !== expected) {
    throw outOfRange(
      'key',
      `${expected === null ? 'under a non-CRDT rule (for CRDTs, use getCounter, getSet or getMap)' : `under a prefix with the rule ${expected}`}`,
      `${key} (${rule})`,
    );
  }
}

/** Returns `r`. */
export const checkGet = (state: QuorumState, key: string, options: GetOptions): number =>
  countOf(state, 'r', key, checkOptions('QuorumNode.get', options, GET_OPTION_NAMES).r);

export function checkPut(
  state: QuorumState,
  key: string,
  value: Uint8Array | null,
  options: PutOptions,
  wallNow: () => number,
): Fields<'put', 'key' | 'value'> {
  if (value !== null) checkValueSize(state, key, value);

  checkOptions(value === null ? 'QuorumNode.delete' : 'QuorumNode.put', options, PUT_OPTION_NAMES);
  const { context, sloppyQuorum = false, timestampMs = wallNow() } = options;
  if (typeof sloppyQuorum !== 'boolean') throw wrongType('sloppyQuorum', 'true or false', sloppyQuorum);
  if (typeof timestampMs !== 'number') throw wrongType('timestampMs', 'a number', timestampMs);
  if (!Number.isSafeInteger(timestampMs) || timestampMs < 0 || timestampMs > LAST_DATE_MS) {
    throw outOfRange('timestampMs', `milliseconds since 1970, at most ${LAST_DATE_MS}`, timestampMs);
  }

  const w = countOf(state, 'w', key, options.w);
  if (context !== undefined && !isUint8Array(context)) throw wrongType('context', 'a Uint8Array', context);
  if (context === undefined && value === null && ruleOf(state.placement, key) === 'siblings') {
    throw wrongType(
      'context',
      'the context of a get, because a delete removes only the values that were read',
      context,
    );
  }

  const seen = context === undefined ? [] : decodeContext(key, context);
  return { context: seen, timeMs: timestampMs, w, standIns: sloppyQuorum };
}

function checkValueSize(
  { settings, placement, maxStoredValueBytes }: QuorumState,
  key: string,
  value: Uint8Array,
): void {
  // A removal from a set contains the element, which may have been added under a higher limit.
  const isStored = isRemoval(value) && isCrdt(ruleOf(placement, key));
  const maxBytes = isStored ? maxStoredValueBytes : settings.maxValueBytes;
  if (value.length > maxBytes) throw outOfRange('value', `at most ${maxBytes} bytes`, value.length);
}

export function checkChange(
  state: QuorumState,
  nodes: readonly QuorumMember[],
  options: ChangeNodesOptions,
): Fields<'changeNodes', never> {
  const { lost = [], replacePending = false } = checkOptions('QuorumNode.changeMembers', options, CHANGE_OPTION_NAMES);
  if (typeof replacePending !== 'boolean') throw wrongType('replacePending', 'true or false', replacePending);

  const { now, next, topology } = state.rings;
  const known = [...(topology?.target ?? []), ...(next?.members ?? []), ...now.members];
  const { members } = ringAfter(now, unmaskMembers(nodes, known));
  checkNewNames(nodes, known);
  const problem = maskedAddressProblem({ voters: members });
  if (problem !== null) throw Object.assign(new RangeError(problem), { code: 'bad-option', option: 'nodes' });

  if (!Array.isArray(lost)) throw wrongType('lost', 'an array of node IDs', lost);

  for (const id of lost) {
    checkNodeId('lost', id);
    if (id === state.id || members.some((member) => member.id === id)) {
      throw outOfRange('lost', 'IDs other than this node and the new members', id);
    }
  }

  return { nodes: members, lost, instead: replacePending };
}

export function checkList(options: ListOptions): Fields<'list', never> {
  const { prefix = '', after = null, limit = 100 } = checkOptions('QuorumNode.list', options, LIST_OPTION_NAMES);
  if (prefix !== '') checkText('prefix', prefix, MAX_KEY_BYTES);
  if (after !== null) checkText('after', after, MAX_KEY_BYTES);
  return { prefix, after, limit: checkInteger('limit', limit, 1, MAX_PAGE_KEYS) };
}

/** Maximum length of an added prefix. Every epoch has all of them, and must fit in one frame. */
const MAX_PREFIX_BYTES = 256;

/** Returns the normalized configuration of a new prefix, or null if the store already has exactly this one. */
export function checkPrefix(
  { placement, rings }: QuorumState,
  prefix: string,
  config: ConflictPolicy | PrefixConfig,
): ResolvedPrefixConfig | null {
  if (prefix !== '') checkText('prefix', prefix, MAX_PREFIX_BYTES);
  if (Array.isArray(config)) throw wrongType('config', 'a rule or { rule, n }', config);

  const range = rangesOf({ [prefix]: config }, placement.copies)[0]!;
  const existing = placement.ranges.find(([other]) => other === prefix);
  if (existing !== undefined && isSameRange(existing, range)) return null;
  if (existing !== undefined) throw outOfRange('prefix', 'a prefix that has no rule yet', `${prefix} (${existing[1]})`);

  const copies = range[2] ?? placement.copies;
  // The limits of frames and records were checked against the highest replication factor at startup.
  if (copies > placement.maxCopies) {
    throw outOfRange('n', `at most ${placement.maxCopies}, the highest one in use`, copies);
  }
  if (rings.topology?.prefixes.length === MAX_ADDED_PREFIXES) {
    throw outOfRange('prefix', `one of at most ${MAX_ADDED_PREFIXES} added prefixes`, prefix);
  }

  return range;
}

/** Validates `r` or `w`. Returns 0 if it is omitted, which selects a majority. */
function countOf(state: QuorumState, option: 'r' | 'w', key: string, count: number | undefined): number {
  const { placement } = state;
  if (count === undefined) return 0;
  if (typeof count !== 'number') throw wrongType(option, 'a number', count);
  if (ruleOf(placement, key) === 'linearizable') {
    throw outOfRange(option, 'omitted for a linearizable key, which always uses a majority', count);
  }

  const copies = copiesOf(placement, key);
  if (!Number.isInteger(count) || count < 1 || count > copies) {
    throw outOfRange(option, `1..${copies} (the replication factor of the key)`, count);
  }
  return count;
}
