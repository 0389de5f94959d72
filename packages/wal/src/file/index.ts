/**
 * The file-based write-ahead log for Node.js. {@link openLog} opens a log for writing, {@link readLog} reads a closed
 * log, and {@link inspectLog} lists everything in a log directory.
 *
 * @module
 */
export { type InspectEvent, type InspectOptions, inspectLog } from './inspect.ts';
export type { FileLog } from './log.ts';
export { type OpenLogOptions, openLog } from './open.ts';
export { type ClosedLog, readLog } from './read-log.ts';

// Internal exports, which are not a stable API.

export { remedyIfNotEmpty, writeRestoredLog } from './restore.ts';
