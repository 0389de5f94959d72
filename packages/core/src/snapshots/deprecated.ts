/** Deprecated names of `@dsys/core/snapshots`. */
import type { ErrorFactory } from './backup.js';
import { continueDigest } from './digest.js';
import { retentionIndex } from './log-limits.js';
import { encodeBackupPart } from './parts.js';
import { abortReceiving, receiveChunk } from './receiving.js';
import { compactLog, type SnapshotState } from './retention.js';
import { continueSending, type PeerProgress } from './sending.js';
import type { SnapshotHead } from './snapshot-head.js';

/** @deprecated Use {@link PeerProgress}. */
export type Fed<S extends SnapshotHead = SnapshotHead> = PeerProgress<S>;

/** @deprecated Use {@link SnapshotState}. */
export type Keeper<S extends SnapshotHead = SnapshotHead> = SnapshotState<S>;

/** @deprecated Use {@link ErrorFactory}. */
export type Wrong = ErrorFactory;

/** @deprecated Use {@link continueSending}. */
export const goOnSending: typeof continueSending = continueSending;

/** @deprecated Use {@link continueDigest}. */
export const goOnDigesting: typeof continueDigest = continueDigest;

/** @deprecated Use {@link abortReceiving}. */
export const giveUpReceiving: typeof abortReceiving = abortReceiving;

/** @deprecated Use {@link receiveChunk}. */
export const takeChunk: typeof receiveChunk = receiveChunk;

/** @deprecated Use {@link retentionIndex}. */
export const keptBehind: typeof retentionIndex = retentionIndex;

/** @deprecated Use {@link compactLog}. */
export const coverLog: typeof compactLog = compactLog;

/** @deprecated Use {@link encodeBackupPart}. */
export const sealPart: typeof encodeBackupPart = encodeBackupPart;
