/**
 * Moves a sketch to another thread without a copy. Its counters are transferred, so only the new thread can use them.
 *
 *     const { message, transfer } = toTransferable(sketch);      the sketch is empty now
 *     worker.postMessage(message, transfer);
 *     const sketch = fromTransferable(message);                    in the worker
 *
 * Both threads must run the same version of this package. Use `toBytes` to store or send a sketch. Lists of keys
 * (`TopK`) must be copied in any case, so move them as bytes.
 */

import { checkCounterBits, checkShape } from '../counters/dimensions.ts';
import { emptyCells, type Table } from '../counters/table.ts';
import { outOfRange, wrongType } from '../errors.ts';
import { ConservativeCountMin } from '../sketch/conservative-update.ts';
import { CountMinSketch } from '../sketch/count-min-sketch.ts';
import { DyadicCountMin } from '../variants/dyadic.ts';
import { WindowedCountMin } from '../variants/sliding-window.ts';

/** The sketches that {@link toTransferable} accepts. */
export type Transferable = CountMinSketch | ConservativeCountMin | WindowedCountMin | DyadicCountMin;

/** A sketch as plain data. Its contents are private to `toTransferable` and `fromTransferable`. */
export interface CountMinMessage<S extends Transferable = Transferable> {
  /** The type of sketch. */
  readonly kind: S extends CountMinSketch
    ? 'plain'
    : S extends ConservativeCountMin
      ? 'conservative'
      : S extends WindowedCountMin
        ? 'windowed'
        : 'dyadic';
  /** The counter tables; null for an empty pane. */
  readonly tables: readonly (Table | null)[];
  /** The newest pane number of a windowed sketch, or the value width in bits of a dyadic sketch. */
  readonly own: number;
  /** The dimensions of the tables. */
  readonly shape: Omit<Table, 'cells'>;
}

/** The arguments of `postMessage`: the message, and the buffers to transfer. */
export interface TransferableMessage<S extends Transferable = Transferable> {
  /** The first argument of `postMessage`. Pass it to `fromTransferable` in the receiving thread. */
  readonly message: CountMinMessage<S>;
  /** The second argument of `postMessage`. Without it, the counters are copied. */
  readonly transfer: ArrayBufferLike[];
}

/**
 * Moves a sketch's state into a message for another thread, leaving the sketch empty. Counters are copied only if they
 * are a view of your bytes. Both threads must run the same version of this package. To move a top-k list or store a
 * sketch, use `toBytes`.
 *
 * @example
 * ```ts
 * import { CountMinSketch, fromTransferable, toTransferable } from '@dsys/cms';
 *
 * const hits = CountMinSketch.create({ width: 1024, depth: 4 });
 * hits.add('/home', 3);
 * const { message, transfer } = toTransferable(hits); // For worker.postMessage(message, transfer).
 * console.log(fromTransferable(message).total); // → 3
 * ```
 */
export function toTransferable<S extends Transferable>(sketch: S): TransferableMessage<S> {
  const message = messageOf(sketch) as CountMinMessage<S>;
  const transfer: ArrayBufferLike[] = [];
  for (const table of message.tables) {
    if (table === null) continue;
    if (table.cells.byteLength !== table.cells.buffer.byteLength) table.cells = table.cells.slice();
    transfer.push(table.cells.buffer);
  }
  return { message, transfer };
}

function messageOf(sketch: Transferable): CountMinMessage {
  if (sketch instanceof WindowedCountMin) {
    const { shape, newest, tables } = sketch.release();
    return { kind: 'windowed', tables, own: newest, shape };
  }

  if (sketch instanceof DyadicCountMin) {
    const { width, depth, counterBits, bits } = sketch;
    return {
      kind: 'dyadic',
      tables: sketch.release(),
      own: bits,
      shape: { width, depth, counterBits, total: 0, rounding: 0 },
    };
  }

  if (!(sketch instanceof CountMinSketch || sketch instanceof ConservativeCountMin)) {
    throw wrongType('sketch', 'a count-min sketch (plain, conservative, windowed or dyadic)', sketch);
  }

  sketch.saveAll();
  const { cells, ...shape } = sketch.table;
  const message = { kind: sketch.update, tables: [{ ...shape, cells }], own: 0, shape } as const;
  sketch.table.cells = emptyCells(sketch.table);
  sketch.clear();
  return message;
}

/**
 * Restores a sketch from a message created by {@link toTransferable}.
 *
 * @throws TypeError or RangeError if the message is invalid.
 * @example
 * ```ts
 * import { CountMinSketch, fromTransferable, toTransferable } from '@dsys/cms';
 *
 * const { message } = toTransferable(CountMinSketch.create({ width: 1024, depth: 4 }));
 * const sketch = fromTransferable(message); // In the worker that receives the message.
 * console.log(sketch.width, sketch.depth); // → 1024 4
 * ```
 */
export function fromTransferable<S extends Transferable>(message: CountMinMessage<S>): S {
  return sketchOf(message) as S;
}

function sketchOf(message: CountMinMessage): Transferable {
  if (typeof message !== 'object' || message === null || !Array.isArray(message.tables)) {
    throw wrongType('message', 'a message created by toTransferable', message);
  }

  const { kind, tables, own, shape } = message;
  for (const table of tables) if (table !== null) checkTable(table);
  if (kind === 'windowed') return WindowedCountMin.adopt(shape, own, [...tables]);

  const whole = tables.filter((table) => table !== null);
  if (whole.length === 0 || whole.length !== tables.length) throw wrongType('message.tables', 'tables', tables);
  if (kind === 'dyadic') return DyadicCountMin.adopt(own, shape, whole);
  if (kind === 'plain') return new CountMinSketch(whole[0]!);
  if (kind === 'conservative') return new ConservativeCountMin(whole[0]!);
  throw wrongType('message.kind', 'a kind created by toTransferable', kind);
}

function checkTable(table: Table): void {
  checkShape(table);
  checkCounterBits(table.counterBits);
  const { cells, width, depth, counterBits, total, rounding } = table;
  if (cells?.BYTES_PER_ELEMENT !== (counterBits === 32 ? 4 : 8) || cells.length !== width * depth) {
    throw wrongType('message.tables', `tables of ${width * depth} counters`, cells);
  }
  if (!(Number.isSafeInteger(total) && total >= 0 && rounding >= 0)) {
    throw outOfRange('message.tables', 'tables with a total of 0..2^53-1', total);
  }
}
