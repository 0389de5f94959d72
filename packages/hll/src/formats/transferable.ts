/**
 * Moves a sketch to another thread without a copy. Its bytes are transferred, so only the new thread can use them.
 *
 *     const { message, transfer } = toTransferable(sketch);      the sketch is empty now
 *     worker.postMessage(message, transfer);
 *     const sketch = fromTransferable(message);                    in the worker
 *
 * Both threads must run the same version of this package. Use `toBytes` to store or send a sketch.
 */
import { outOfRange, wrongType } from '../errors.ts';
import { HyperLogLog } from '../hyperloglog/hyperloglog.ts';
import { Registers, registerBytes } from '../hyperloglog/registers.ts';
import { exactCapacity, Hashes, Tokens, tokenCapacity } from '../hyperloglog/sparse.ts';
import type { HashSource, Parts } from '../hyperloglog/state.ts';
import { UltraLogLog } from '../ultraloglog/ultraloglog.ts';

/** A HyperLogLog as plain data. */
export interface HyperLogLogMessage {
  /** The type of sketch. */
  readonly kind: 'hll';
  /** The sketch's precision. */
  readonly precision: number;
  /** The source of the hashes. */
  readonly hash: HashSource;
  /** How `state` is encoded. */
  readonly representation: 'exact' | 'sparse' | 'dense';
  /** Number of hashes or tokens; 0 for a dense sketch. */
  readonly count: number;
  /** The martingale estimate, or NaN if there is none. */
  readonly martingale: number;
  /** The hashes, tokens or registers, depending on `representation`. */
  readonly state: Uint32Array | Uint8Array;
}

/** An UltraLogLog as plain data. */
export interface UltraLogLogMessage {
  /** The type of sketch. */
  readonly kind: 'ull';
  /** The sketch's precision. */
  readonly precision: number;
  /** The source of the hashes. */
  readonly hash: HashSource;
  /** The martingale estimate, or NaN if there is none. */
  readonly martingale: number;
  /** Registers. */
  readonly state: Uint8Array;
}

/** The arguments of `postMessage`: the message, and the buffers to transfer. */
export interface TransferableMessage<M = HyperLogLogMessage> {
  /** The first argument of `postMessage`. Pass it to `fromTransferable` in the receiving thread. */
  readonly message: M;
  /** The second argument of `postMessage`. Without it, the state is copied. */
  readonly transfer: ArrayBufferLike[];
}

/**
 * Moves a sketch's state into a message for another thread, leaving the sketch empty. The state is copied only if it is
 * a view of your bytes. Both threads must run the same version of this package. To store a sketch, use `toBytes`.
 *
 * @example
 * ```ts
 * import { fromTransferable, HyperLogLog, toTransferable } from '@dsys/hll';
 *
 * const sketch = HyperLogLog.create();
 * sketch.add('alice');
 * const { message, transfer } = toTransferable(sketch); // For worker.postMessage(message, transfer).
 * console.log(fromTransferable(message).estimate()); // → 1
 * ```
 */
export function toTransferable(sketch: HyperLogLog): TransferableMessage;
export function toTransferable(sketch: UltraLogLog): TransferableMessage<UltraLogLogMessage>;
export function toTransferable(
  sketch: HyperLogLog | UltraLogLog,
): TransferableMessage<HyperLogLogMessage | UltraLogLogMessage> {
  if (typeof sketch?.dialect !== 'object') throw wrongType('sketch', 'a HyperLogLog or an UltraLogLog', sketch);
  sketch.saveAll?.(); // A sketch of the lean entry point has no savepoints.
  const message = isUltra(sketch) ? ultraMessage(sketch) : messageOf(sketch);
  sketch.clear();
  return { message, transfer: [message.state.buffer] };
}

/** Checks the dialect, because `instanceof` fails for a sketch from another installed copy of the package. */
const isUltra = (sketch: HyperLogLog | UltraLogLog): sketch is UltraLogLog => sketch.dialect.name === 'ultraloglog';

function messageOf({ precision, hash, representation, parts }: HyperLogLog): HyperLogLogMessage {
  const { hashes, tokens, registers } = parts;
  registers?.own();
  return {
    kind: 'hll',
    precision,
    hash,
    representation,
    count: hashes?.count ?? tokens?.count ?? 0,
    martingale: registers?.martingale ?? Number.NaN,
    state: hashes?.lanes ?? tokens?.table ?? registers!.bytes,
  };
}

function ultraMessage({ precision, hash, parts }: UltraLogLog): UltraLogLogMessage {
  parts.own();
  return { kind: 'ull', precision, hash, martingale: parts.martingale, state: parts.bytes };
}

/**
 * Restores a sketch from a message created by {@link toTransferable}.
 *
 * @throws TypeError or RangeError if the message is invalid.
 * @example
 * ```ts
 * import { fromTransferable, HyperLogLog, toTransferable } from '@dsys/hll';
 *
 * const { message } = toTransferable(HyperLogLog.create({ precision: 12 }));
 * const sketch = fromTransferable(message); // In the worker that receives the message.
 * console.log(sketch.precision); // → 12
 * ```
 */
export function fromTransferable(message: HyperLogLogMessage): HyperLogLog;
export function fromTransferable(message: UltraLogLogMessage): UltraLogLog;
export function fromTransferable(message: HyperLogLogMessage | UltraLogLogMessage): HyperLogLog | UltraLogLog {
  if (message?.kind === 'hll') return fromPlainMessage(message);
  if (message?.kind !== 'ull') throw wrongType('message', 'a message created by toTransferable', message);
  const { precision, hash, martingale, state } = message;
  const sketch = UltraLogLog.create({ precision, hash });
  expectState(state, 1, 2 ** precision);
  sketch.parts.bytes = state;
  sketch.parts.martingale = martingale;
  return sketch;
}

function fromPlainMessage(message: HyperLogLogMessage): HyperLogLog {
  const { precision, hash, representation, count, martingale, state } = message;
  // `create` checks precision and hash.
  const sketch = HyperLogLog.create({ precision, hash });
  const parts: Parts = { precision, hash, hashes: null, tokens: null, registers: null };
  if (representation === 'dense') {
    expectState(state, 1, registerBytes(precision) + 1);
    parts.registers = new Registers(precision);
    parts.registers.bytes = state as Uint8Array;
    parts.registers.martingale = martingale;
  } else if (representation === 'sparse') {
    expectState(state, 4, state.length);
    if (
      !(count <= tokenCapacity(precision) && 4 * count <= 3 * state.length) ||
      (state.length & (state.length - 1)) !== 0
    ) {
      throw outOfRange('count', `0..${tokenCapacity(precision)}, and at most three quarters of the table`, count);
    }
    parts.tokens = new Tokens();
    parts.tokens.table = state as Uint32Array;
    parts.tokens.count = count;
  } else {
    expectState(state, 4, 2 * exactCapacity(precision));
    if (!(count <= exactCapacity(precision))) throw outOfRange('count', `0..${exactCapacity(precision)}`, count);
    parts.hashes = new Hashes(0);
    (parts.hashes as { lanes: Uint32Array }).lanes = state as Uint32Array;
    parts.hashes.count = count;
  }

  Object.assign(sketch.parts, parts);
  return sketch;
}

function expectState(state: Uint8Array | Uint32Array, elementBytes: number, length: number): void {
  if (state?.BYTES_PER_ELEMENT !== elementBytes || state.length !== length) {
    throw wrongType('message.state', `${length} elements of ${elementBytes} bytes`, state);
  }
}
