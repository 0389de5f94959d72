/**
 * Hashes strings together that come one by one. A key that is added to a sketch need not be hashed before the sketch is
 * read. So keys wait here, joined to one text, until there are some hundred or the sketch is read:
 *
 *     add('a') add('b') … add('z')   ──▸   'ab…z', hashed in one go   ──▸   takeHashes(lanes, 26)
 *                          count() ──┘
 *
 * For 16 characters, this takes 20 ns a key instead of 40, since reading a string this way takes 14 ns, and 25 by
 * `charCodeAt`.
 *
 * All sketches share one waiting text, so that a thousand sketches hold no more memory than one. It belongs to the
 * sketch that was added to last. When another sketch adds a key, the waiting keys are hashed for the first one. This
 * doesn't pay when sketches take turns. So after some turns with too few keys, no keys may wait for a while.
 */
import { hashedLanes } from '../hashed-key.js';
import { BYTES } from '../kernel.js';
import { encode, FEW } from './hash-keys.js';
import { type Scratch, withScratch } from './scratch.js';

/** A sketch whose keys may wait. */
export interface HashTaker {
  /**
   * Takes in the hashes of its waiting keys, in the order in which they came: `lanes[2 * i]` is the lower half of the
   * i-th, `lanes[2 * i + 1]` the upper one. They are scratch. It must not throw.
   */
  takeHashes(lanes: Uint32Array, count: number): void;
}

/**
 * Most keys that wait. 64 keys already save half of the time, and 1,024 nearly all. More would only stay in memory
 * longer.
 */
const MOST_KEYS = 1024;
/** After this many turns in a row with few keys, some keys may not wait. */
const POOR_TURNS = 8;
const TURNED_AWAY = 256;

/**
 * The waiting keys, and their sketch. Each turn has a new object, since an engine takes 6 ns a key to record young
 * strings in an old object.
 */
interface Turn {
  readonly taker: HashTaker;
  text: string;
  count: number;
}

let turn: Turn | undefined;
/** The end of each key in the text; the first entry is 0. */
let ends: Uint32Array | undefined;
let poorTurns = 0;
let toTurnAway = 0;

/**
 * Lets a key wait for its taker, and returns whether it does. If it doesn't, the taker calls `flushKeys` and hashes
 * the key itself. The taker must also call `flushKeys` before it reads or changes its data.
 *
 * At most 1,024 keys of 128 UTF-16 units wait, for one taker. The keys and the taker stay in memory until the next key
 * comes or the sketch is read.
 */
export function deferKey(taker: HashTaker, key: string): boolean {
  let now = turn;
  if (now === undefined || now.taker !== taker) {
    now = moveIn(taker);
    if (now === undefined) return false;
  }
  // The limits are written as numbers, since bundlers turn constants into variables, which take 1 ns here. A slice of a
  // string keeps the whole string alive, so the number of waiting keys is limited too. At three bytes a unit, they fit
  // into the kernel.
  if (key.length > 128) return false;
  const text = now.text + key;
  now.text = text;
  const count = now.count + 1;
  now.count = count;
  ends![count] = text.length;
  if (count === 1024 || text.length > 32_768 - 128) {
    turn = { taker, text: '', count: 0 };
    hashAll(now);
  }
  return true;
}

/** Hashes the keys that wait for this taker. */
export function flushKeys(taker: HashTaker): void {
  if (turn !== undefined && turn.taker === taker && turn.count > 0) endTurn(turn);
}

function moveIn(taker: HashTaker): Turn | undefined {
  if (turn !== undefined && turn.count > 0) endTurn(turn);
  if (toTurnAway > 0) {
    toTurnAway--;
    return undefined;
  }
  ends ??= new Uint32Array(MOST_KEYS + 1);
  turn = { taker, text: '', count: 0 };
  return turn;
}

/** Ends a turn, and hashes its keys. */
function endTurn(ended: Turn): void {
  turn = undefined;
  poorTurns = ended.count < FEW ? poorTurns + 1 : 0;
  if (poorTurns === POOR_TURNS) {
    poorTurns = 0;
    toTurnAway = TURNED_AWAY;
  }
  hashAll(ended);
}

function hashAll({ taker, text, count }: Turn): void {
  withScratch((scratch) => {
    hashText(scratch, text, count);
    taker.takeHashes(scratch.lanes, count);
  });
}

function hashText({ kernel, lanes, pair }: Scratch, text: string, count: number): void {
  if (kernel !== null && count >= FEW) {
    kernel.ends.set(count === MOST_KEYS ? ends! : ends!.subarray(0, count + 1));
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
