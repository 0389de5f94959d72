/** Deprecated names of `@dsys/paxos/driver`. */
import { type RestoreTarget, restoreLog, restoreRegisters } from './restore.js';

/** @deprecated Use {@link restoreLog}. */
export const foundLog: typeof restoreLog = restoreLog;
/** @deprecated Use {@link restoreRegisters}. */
export const foundRegisters: typeof restoreRegisters = restoreRegisters;
/** @deprecated Use {@link RestoreTarget}. */
export type LogFounder = RestoreTarget;
