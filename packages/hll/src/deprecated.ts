/** Deprecated names of the main entry point. */

import {
  fromTransferable,
  type HyperLogLogMessage,
  type TransferableMessage,
  toTransferable,
} from './formats/transferable.js';
import type { SketchConstructor } from './hyperloglog/core-hyperloglog.js';

/** @deprecated Use {@link toTransferable}. */
export const handOver: typeof toTransferable = toTransferable;

/** @deprecated Use {@link fromTransferable}. */
export const takeOver: typeof fromTransferable = fromTransferable;

/** @deprecated Use {@link TransferableMessage}. */
export type HandedOver<M = HyperLogLogMessage> = TransferableMessage<M>;

/** @deprecated Use {@link SketchConstructor}. */
export type MadeOfParts<S> = SketchConstructor<S>;
