/** Tells the log entries that run the application's code from those that do not. */
import { decodeCommand } from '../sessions/commands.ts';
import { decodeSystemCommand, HEADER_BYTES, isEntry, isLevelEntry, PAYLOAD_KIND } from './log-format.ts';
import type { SystemCommand } from './registry.ts';

/** The system commands that can run the application's `migrate`. */
const MIGRATIONS: readonly SystemCommand['type'][] = ['migrate', 'reportDryRun', 'commitAttempt'];

/**
 * Counts the entries whose replay may run the application's code: calls, batches of calls, and migrations. A command
 * that a service did not write counts too, because it belongs to the state machine of a plain node.
 *
 * @internal
 */
export const countCallEntries = (entries: Iterable<{ readonly kind: string; readonly bytes: Uint8Array }>): number =>
  [...entries].filter(({ kind, bytes }) => kind === 'command' && !isBookkeeping(bytes)).length;

function isBookkeeping(entry: Uint8Array): boolean {
  if (!isEntry(entry) && !isLevelEntry(entry)) return false;

  const body = entry.subarray(HEADER_BYTES);
  try {
    const command = decodeCommand(body) ?? { payload: body };
    if (command === 'malformed') return false;
    if (!('payload' in command)) return true;

    const { payload } = command;
    return payload[0] === PAYLOAD_KIND.system && !MIGRATIONS.includes(decodeSystemCommand(payload).type);
  } catch {
    return false; // A later release or a plain node wrote it.
  }
}

/** Whether a session command holds calls of the application. */
export function hasCalls(bytes: Uint8Array): boolean {
  const command = decodeCommand(bytes);
  return command !== 'malformed' && command?.type === 'command' && command.payload[0] !== PAYLOAD_KIND.system;
}
