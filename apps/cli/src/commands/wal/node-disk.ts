import type { Context } from '../../shared/context.ts';
import { inputError } from '../../shared/exit.ts';
import { type ClosedRecords, readClosedLog } from './closed-log.ts';
import { PROTOCOLS, type ProtocolName, wrongProtocolError } from './owner.ts';
import { cannotReadLog } from './scan.ts';

/**
 * Reads a stopped node's data folder with its protocol's reader, without modifying it. Throws an input error if the
 * folder belongs to another protocol or is in use.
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
    if (code === 'log-in-use') {
      throw inputError(`${folder}: a ${node} is running on it`, `Ask it (dsys ${protocol} status), or stop it first.`);
    }
    if (code === `${protocol}-newer-disk`) {
      throw inputError(
        `${folder}: this log is not that of ${PROTOCOLS[protocol]}, or a later release wrote it`,
        `If it is a ${node}’s, upgrade @dsys/cli: npm install -g @dsys/cli.`,
      );
    }
    if (code === 'raft-impossible-log' || String(code).startsWith('decode-')) {
      throw await wrongProtocolError(protocol, context, folder, { message });
    }
    throw cannotReadLog(folder, error);
  }
}
