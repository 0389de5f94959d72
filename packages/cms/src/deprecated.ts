/** Deprecated names of the main entry point. */
import {
  fromTransferable,
  type Transferable,
  type TransferableMessage,
  toTransferable,
} from './formats/transferable.js';

/** @deprecated Use {@link toTransferable}. */
export const handOver: typeof toTransferable = toTransferable;

/** @deprecated Use {@link fromTransferable}. */
export const takeOver: typeof fromTransferable = fromTransferable;

/** @deprecated Use {@link TransferableMessage}. */
export type HandedOver<S extends Transferable = Transferable> = TransferableMessage<S>;
