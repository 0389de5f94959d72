/**
 * Deferred hashing. A key added to a sketch need not be hashed until the sketch is read, so strings are concatenated in
 * a buffer until it is full or the sketch is read:
 *
 *     add('a') add('b') … add('z')   ──▸   'ab…z', hashed in one call   ──▸   takeHashes(lanes, 26)
 *                          count() ──┘
 *
 * For 16-character keys, this takes 20 ns per key instead of 40 ns. Reading a concatenated string takes 14 ns per key,
 * compared with 25 ns using `charCodeAt`.
 *
 * All sketches share one buffer, so memory does not grow with their number. The buffer belongs to the most recently
 * updated sketch, and is flushed when another sketch adds a key. That is slower when sketches alternate, so deferral is
 * suspended for a while after several flushes with few keys.
 *
 * A concatenation points to its keys, and a key that is a substring keeps its parent string alive. Copying each key
 * would cost more than deferral saves, so keys are copied in groups of 32. Even that slows a tight loop by a seventh.
 * A long synchronous run therefore stops copying, and a microtask copies what is left when the run ends. Between tasks,
 * the buffer holds at most 31 of its callers' strings.
 *
 * `docs/decisions/0024-deferred-hashing.md` has the reasons and the rejected alternatives.
 */
import { copyString } from '../keys/copy-string.ts';
import { hashedLanes } from '../keys/hashed-key.ts';
import { BYTES } from '../xxhash/xxh64-kernel.ts';
import { encode, FEW } from './hash-keys.ts';
import { type Scratch, withScratch } from './scratch.ts';

/** A sketch that receives deferred hashes. */
export interface HashReceiver {
  /**
   * Receives the hashes of the deferred keys, in order: `lanes[2 * i]` is the lower half of hash i, and `lanes[2 * i +
   * 1]` the upper half. `lanes` is valid only during the call. This method must not throw.
   */
  takeHashes(lanes: Uint32Array, count: number): void;
}

/**
 * Maximum number of buffered keys. Buffering 64 keys achieves half of the possible speedup, and 1,024 nearly all of it.
 */
const MAX_DEFERRED_KEYS = 1024;
/** After this many consecutive flushes with few keys, deferral is suspended for `SUSPENDED_KEYS` keys. */
const MAX_SMALL_FLUSHES = 8;
const SUSPENDED_KEYS = 256;
/** Maximum number of groups that are copied during one synchronous run: 8,192 keys. */
const MAX_COPIES_PER_RUN = 256;

/**
 * The buffered keys and their sketch. A new object is allocated after each flush, because storing a young string in an
 * old object triggers the garbage collector's write barrier, which costs 6 ns per key.
 */
interface Turn {
  readonly receiver: HashReceiver;
  /** A copy of the earlier keys, concatenated. */
  copied: string;
  /** `copied.length`, which is faster to read from here. */
  copiedLength: number;
  /** The later keys, concatenated. These are still the caller's strings. */
  text: string;
  count: number;
  /** The count at which the keys are next copied or hashed. */
  groupEnd: number;
}

let turn: Turn | undefined;
/** The end of each key in the text; the first entry is 0. */
let ends: Uint32Array | undefined;
let smallFlushes = 0;
let suspendedKeysLeft = 0;
/** The number of groups in the current synchronous run. While it is above 0, `endRun` is scheduled. */
let groupsInRun = 0;

/**
 * Buffers a string so that it can be hashed in a batch later. The receiver must call {@link flushKeys} before it reads or
 * changes its state.
 *
 * The buffer holds up to 1,024 keys of up to 128 UTF-16 code units, for one receiver at a time. It keeps the receiver
 * alive until it is flushed. Once the calling code yields, all but at most 31 of the keys are copies.
 *
 * @returns Whether the key was buffered. If it was not, call {@link flushKeys} and hash the key yourself.
 * @example
 * ```ts
 * import { deferKey, flushKeys, type HashReceiver } from '@dsys/hash/batch';
 *
 * const receiver: HashReceiver = { takeHashes: (lanes, count) => console.log(lanes.slice(0, 2 * count)) };
 * if (deferKey(receiver, 'user:42')) flushKeys(receiver);
 * ```
 */
export function deferKey(receiver: HashReceiver, key: string): boolean {
  let now = turn;
  if (now === undefined || now.receiver !== receiver) {
    now = acquireBuffer(receiver);
    if (now === undefined) return false;
  }

  // The limits are literals because bundlers turn constants into variables, which costs 1 ns here. The length limit
  // ensures that the text fits into the kernel's memory even at three bytes per code unit.
  if (key.length > 128) return false;

  const text = now.text + key;
  now.text = text;
  const count = now.count + 1;
  now.count = count;
  const length = now.copiedLength + text.length;
  ends![count] = length;

  if (count === now.groupEnd || length > 32_768 - 128) endGroup(now);
  return true;
}

/** Flushes the buffer if it is full, and otherwise copies the latest keys. */
function endGroup(now: Turn): void {
  if (groupsInRun === 0) void Promise.resolve().then(endRun);
  groupsInRun++;

  if (now.count < MAX_DEFERRED_KEYS && ends![now.count]! <= 32_768 - 128) return copyKeys();
  turn = emptyTurn(now.receiver);
  hashAll(now);
}

function endRun(): void {
  groupsInRun = 0;
  copyKeys();
}

function copyKeys(): void {
  if (turn === undefined) return;
  turn.copied += copyString(turn.text);
  turn.copiedLength = turn.copied.length;
  turn.text = '';
  turn.groupEnd = groupEndAfter(turn.count);
}

/** Returns the next multiple of 32, or the size of the buffer in a long run. */
const groupEndAfter = (count: number): number =>
  groupsInRun < MAX_COPIES_PER_RUN ? (count | 31) + 1 : MAX_DEFERRED_KEYS;

const emptyTurn = (receiver: HashReceiver): Turn => ({
  receiver,
  copied: '',
  copiedLength: 0,
  text: '',
  count: 0,
  groupEnd: groupEndAfter(0),
});

/**
 * Hashes the keys that {@link deferKey} buffered for this receiver, and passes them to its `takeHashes`.
 *
 * @example
 * ```ts
 * import { flushKeys, type HashReceiver } from '@dsys/hash/batch';
 *
 * declare const sketch: HashReceiver;
 * flushKeys(sketch); // call before every read
 * ```
 */
export function flushKeys(receiver: HashReceiver): void {
  if (turn !== undefined && turn.receiver === receiver && turn.count > 0) endTurn(turn);
}

function acquireBuffer(receiver: HashReceiver): Turn | undefined {
  if (turn !== undefined && turn.count > 0) endTurn(turn);
  if (suspendedKeysLeft > 0) {
    suspendedKeysLeft--;
    return undefined;
  }
  ends ??= new Uint32Array(MAX_DEFERRED_KEYS + 1);
  turn = emptyTurn(receiver);
  return turn;
}

/** Flushes the buffer, and suspends deferral if too many consecutive flushes had few keys. */
function endTurn(ended: Turn): void {
  turn = undefined;
  smallFlushes = ended.count < FEW ? smallFlushes + 1 : 0;
  if (smallFlushes === MAX_SMALL_FLUSHES) {
    smallFlushes = 0;
    suspendedKeysLeft = SUSPENDED_KEYS;
  }
  hashAll(ended);
}

function hashAll({ receiver, copied, text, count }: Turn): void {
  withScratch((scratch) => {
    hashText(scratch, copied + text, count);
    receiver.takeHashes(scratch.lanes, count);
  });
}

function hashText({ kernel, lanes, pair }: Scratch, text: string, count: number): void {
  if (kernel !== null && count >= FEW) {
    kernel.ends.set(count === MAX_DEFERRED_KEYS ? ends! : ends!.subarray(0, count + 1));
    if (encode(kernel, text, count)) {
      kernel.hashRanges(0, count, BYTES);
      return;
    }
  }

  for (let i = 0; i < count; i++) {
    hashedLanes(text.slice(ends![i]!, ends![i + 1]!), pair);
    lanes[2 * i] = pair[0]!;
    lanes[2 * i + 1] = pair[1]!;
  }
}
