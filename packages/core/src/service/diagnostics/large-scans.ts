/** Warns about a function that reads so much through a transaction that it delays every other call. */
import type { Log } from '../../driver/telemetry/hooks.js';
import type { ScanListener } from '../../replicated/command-runner.js';

export const LARGE_SCAN = 'large-scan';

/** Opening this many objects takes tens of milliseconds. */
const MAX_QUIET_OBJECTS = 100_000;

/** Returns the listener for one member. It logs each function once. */
export function largeScanLog(node: string, log: Log): ScanListener {
  const logged = new Set<string>();

  return (command, openedObjects) => {
    if (openedObjects <= MAX_QUIET_OBJECTS || logged.has(command)) return;
    logged.add(command);
    const problem = `The function "${command}" opened more than ${MAX_QUIET_OBJECTS} objects of the state, or as much in bytes, which is slow in a transaction`;
    const remedy = 'Scan original(part) instead of the part, keep an index, or split large byte arrays';
    log('warn', `${problem}. ${remedy}.`, { node, code: LARGE_SCAN, command, openedObjects });
  };
}
