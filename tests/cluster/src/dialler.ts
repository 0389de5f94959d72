/** Identifies the process at the other end of a connection on Linux, so that one proxy address can serve all peers. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { Socket } from 'node:net';

/** Returns the ID of the process that opened the connection, or null if it has exited or is not in `pids`. */
export function diallerOf(socket: Socket, pids: ReadonlyMap<string, number>): string | null {
  const inode = inodeBetween(socket.remotePort, socket.localPort);
  if (inode === null) return null;
  for (const [id, pid] of pids) if (holds(pid, `socket:[${inode}]`)) return id;
  return null;
}

/** A line of the table: number, local and remote address as `0100007F:1F90`, state, …, and the inode as the tenth. */
function inodeBetween(from: number | undefined, to: number | undefined): string | null {
  if (from === undefined || to === undefined) return null;
  for (const line of readFileSync('/proc/net/tcp', 'utf8').split('\n').slice(1)) {
    const [, local, remote, , , , , , , inode] = line.trim().split(/\s+/);
    if (portIn(local) === from && portIn(remote) === to) return inode!;
  }
  return null;
}

const portIn = (address = ''): number => Number.parseInt(address.split(':')[1] ?? '', 16);

function holds(pid: number, what: string): boolean {
  const folder = `/proc/${pid}/fd`;
  try {
    return readdirSync(folder).some((fd) => targetOf(`${folder}/${fd}`) === what);
  } catch {
    return false; // It has ended.
  }
}

function targetOf(link: string): string | null {
  try {
    return readlinkSync(link);
  } catch {
    return null; // Closed since the folder was read.
  }
}
