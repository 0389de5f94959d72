/**
 * The file-based write-ahead log for Node.js. {@link openLog} opens a log for writing, {@link readLog} reads a closed
 * log, and {@link inspectLog} lists everything in a log directory.
 *
 * @module
 */
export { type InspectEvent, type InspectOptions, inspectLog } from './inspect.js';
export type { FileLog } from './log.js';
export { type OpenLogOptions, openLog } from './open.js';
export { type ClosedLog, readLog } from './read-log.js';

// Internal exports, which are not a stable API.

export { remedyIfNotEmpty, writeRestoredLog } from './restore.js';
