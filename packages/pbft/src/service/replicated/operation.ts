/**
 * The operation in a service's request. The call and its result have the same format as on Raft.
 *
 *     version 1 │ 1 command or 2 query │ nonce (4 bytes, big-endian) │ call
 *
 * The reply cache takes equal bytes with the same client and timestamp for a retry. Two processes that share a directory
 * can reach the same timestamp, so each has a random nonce. The later call is then signed again with a new timestamp,
 * instead of getting the other's result without being executed. Members do not interpret the nonce.
 */
import { isMap, isSet, isUint8Array } from '@dsys/codec';
import { NotApplied } from '@dsys/core/service';
import {
  type Call,
  type CallLimit,
  decodeUntrustedCall,
  encodeCall,
  type Handlers,
  tooLarge,
  typeOf,
} from '@dsys/core/service/internal';

const VERSION = 1;
const KINDS = ['commands', 'queries'] as const;
const NONCE_OFFSET = 2;
const HEADER_BYTES = 6;
const MAX_ARGUMENT_DEPTH = 32;

type Types = Handlers['types'];

export interface Operation {
  readonly kind: (typeof KINDS)[number];
  readonly call: Call;
}

/** @throws NotApplied if the members would refuse the arguments. */
export function encodeOperation(
  kind: Operation['kind'],
  name: string,
  args: readonly unknown[],
  types: Types = [],
  nonce = 0,
  limit?: CallLimit,
): Uint8Array {
  // Encoding comes first, because it stops at the limit.
  const call = encodeCall(name, args, 1, types, limit);
  if (limit !== undefined && HEADER_BYTES + call.length > limit.maxBytes) throw tooLarge(limit);
  if (!areTrees(args, types)) {
    throw new NotApplied(
      'bad-value',
      `${name}: arguments must have at most ${MAX_ARGUMENT_DEPTH} levels, and must not contain the same object twice. Pass copies or IDs.`,
    );
  }

  const bytes = new Uint8Array(HEADER_BYTES + call.length);
  bytes[0] = VERSION;
  bytes[1] = KINDS.indexOf(kind) + 1;
  bytes.set([nonce >>> 24, nonce >>> 16, nonce >>> 8, nonce], NONCE_OFFSET);
  bytes.set(call, HEADER_BYTES);
  return bytes;
}

const kindOf = (bytes: Uint8Array): Operation['kind'] | undefined =>
  bytes[0] === VERSION ? KINDS[bytes[1]! - 1] : undefined;

/** Whether an operation has the header of a query. Such bytes never run a command, whatever follows the header. */
export const isQuery = (bytes: Uint8Array): boolean => kindOf(bytes) === 'queries';

/** @throws Error if the bytes are malformed. */
export function decodeOperation(bytes: Uint8Array, types: Types, hasTemporal = true): Operation {
  const kind = kindOf(bytes);
  if (kind === undefined) throw new Error('The operation has an unknown header.');
  const call = decodeUntrustedCall(bytes.subarray(HEADER_BYTES), types, hasTemporal);
  if (!areTrees(call.args, types)) throw new Error('The arguments are not shallow trees.');
  return { kind, call };
}

/** A deep or circular argument would overflow the stack of any command that traverses it, on every member. */
function areTrees(args: readonly unknown[], types: Types): boolean {
  let seen: Set<object> | undefined;
  const isTree = (value: unknown, depth: number): boolean => {
    if (typeof value !== 'object' || value === null) return true;
    seen ??= new Set();
    if (depth > MAX_ARGUMENT_DEPTH || seen.has(value)) return false;
    seen.add(value);
    if (isUint8Array(value) || typeOf(types, value)) return true;
    return childrenOf(value).every((child) => isTree(child, depth + 1));
  };
  return args.every((argument) => isTree(argument, 1));
}

function childrenOf(value: object): unknown[] {
  if (isMap(value)) return [...value.keys(), ...value.values()];
  return isSet(value) ? [...value] : Object.values(value);
}
