/** Deprecated names of `@dsys/core`. */

import type { PositionMismatch } from './executor/storage-out-of-order.js';
import { incrementalRecovery, type RecoveryGenerator, runToCompletion } from './protocol/incremental-recovery.js';
import type { ProtocolTypes } from './protocol/protocol-types.js';
import { WrongProtocolLog } from './protocol/wrong-protocol-log.js';

/** @deprecated Use {@link ProtocolTypes}. */
export type Vocabulary = ProtocolTypes;

/** @deprecated Use {@link incrementalRecovery}. */
export const inPieces: typeof incrementalRecovery = incrementalRecovery;

/** @deprecated Use {@link runToCompletion}. */
export const inOneGo: typeof runToCompletion = runToCompletion;

/** @deprecated Use {@link RecoveryGenerator}. */
export type BeginsRecovery<V extends ProtocolTypes> = RecoveryGenerator<V>;

/** @deprecated Use {@link WrongProtocolLog}. */
export const OtherLog: typeof WrongProtocolLog = WrongProtocolLog;

/** @deprecated Use {@link WrongProtocolLog}. */
export type OtherLog = WrongProtocolLog;

/** @deprecated Use {@link PositionMismatch}. */
export type Misplaced = PositionMismatch;
