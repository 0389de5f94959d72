import type { Context } from '../../shared/context.ts';
import { type CommandError, inputError } from '../../shared/exit.ts';
import { readClosedLog } from './closed-log.ts';

/** The protocols that use a write-ahead log: command name and display name. */
export const PROTOCOLS = {
  raft: 'a Raft node',
  paxos: 'a Paxos node',
  pbft: 'a PBFT replica',
  quorum: 'a quorum store',
} as const;

export type ProtocolName = keyof typeof PROTOCOLS;

/**
 * Builds the error for a folder that this protocol cannot read. It rereads the folder to find the protocol that can.
 */
export async function wrongProtocolError(
  protocol: ProtocolName,
  context: Context,
  folder: string,
  { message }: { readonly message: string },
): Promise<CommandError> {
  const owner = await ownerOf(context, folder);
  if (owner === null || owner === protocol) {
    return inputError(`${folder}: the log is there, but it is not that of ${PROTOCOLS[protocol]}: ${message}`);
  }
  return inputError(
    `${folder}: this is the folder of ${PROTOCOLS[owner]}, not of ${PROTOCOLS[protocol]}`,
    `Try dsys ${owner} inspect.`,
  );
}

async function ownerOf(context: Context, folder: string): Promise<ProtocolName | null> {
  const { records } = await readClosedLog(context, folder);
  const readers = {
    raft: (await import('@dsys/raft')).readDisk,
    paxos: (await import('@dsys/paxos')).readDisk,
    log: (await import('@dsys/paxos')).readLogDisk,
    registers: (await import('@dsys/paxos')).readRegisterDisk,
    pbft: (await import('@dsys/pbft')).readDisk,
    quorum: (await import('@dsys/quorum')).readDisk,
  };

  for (const protocol of ['raft', 'paxos', 'log', 'registers', 'pbft', 'quorum'] as const) {
    try {
      if (readers[protocol](records).identity !== null) {
        return protocol === 'log' || protocol === 'registers' ? 'paxos' : protocol;
      }
    } catch {
      // Another protocol wrote it, or none.
    }
  }

  return null;
}
