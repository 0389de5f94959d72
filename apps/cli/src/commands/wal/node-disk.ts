import type { Context } from '../../shared/context.js';
import { inputError } from '../../shared/exit.js';
import { type ClosedRecords, readClosedLog } from './closed-log.js';
import { notOf, PROTOCOLS, type ProtocolName } from './owner.js';
import { cannotReadLog } from './survey.js';

/**
 * Reads the data folder of a stopped node as its protocol does, and changes nothing. Throws an input error for a folder that is no such
 * node's, or is in use.
 */
export async function readNodeDisk<T>(
  protocol: ProtocolName,
  context: Context,
  folder: string,
  read: (disk: ClosedRecords) => T,
): Promise<T> {
  const node = protocol === 'pbft' ? 'replica' : 'node';
  try {
    return read(await readClosedLog(context, folder));
  } catch (error) {
    const { code, message } = error as { code?: unknown; message: string };
    if (code === 'log-in-use')
      throw inputError(`${folder}: a ${node} is running on it`, `Ask it (dsys ${protocol} status), or stop it first.`);
    if (code === `${protocol}-newer-disk`)
      throw inputError(
        `${folder}: this log is not that of ${PROTOCOLS[protocol]}, or a later release wrote it`,
        `If it is a ${node}’s, upgrade @dsys/cli: npm install -g @dsys/cli.`,
      );
    if (code === 'raft-impossible-log' || String(code).startsWith('decode-'))
      throw await notOf(protocol, context, folder, { message });
    throw cannotReadLog(folder, error);
  }
}
