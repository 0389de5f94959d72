/**
 * Tells whether the owner of a log still lives, wherever it runs. The owner listens on a socket in the log's folder:
 *
 *     the owner works, is suspended, hangs            the system accepts the connection: alive
 *     its process or its worker thread has ended      refused, or the socket's file is gone: dead
 *
 * The owner need not renew anything, so an owner that stands still keeps its log. The answer holds across containers
 * too: they differ in process ids, boot ids and network namespaces, but a socket is found by its file, and they share
 * the folder.
 *
 * A socket cannot be reached through a second mount by FUSE or NFS, and macOS refuses connections when the backlog is
 * full. A `dead` result is therefore confirmed by the process check in `holder.ts`.
 */
import { close, constants, open, rename, unlink } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { errorCode, isNoRoom } from './filesystem.js';
import type { Life } from './holder.js';

const openFolder = promisify(open);
const closeFolder = promisify(close);
const renameFile = promisify(rename);
const removeFile = promisify(unlink);

/** The socket of an owner. */
export interface Presence {
  /** Ends the socket. Other processes then take the owner for dead. */
  end(): Promise<void>;
}

/** The file on which the owner with this token listens. */
export function socketName(token: string): string {
  return `lock-${token}.socket`;
}

/**
 * Listens in a folder. Resolves to `null` when the system or the file system has no sockets, or when they can't be
 * reached. Rejects when the disk has no room for the socket's file.
 */
export async function bePresent(folder: string, token: string): Promise<Presence | null> {
  if (process.platform === 'win32') return null;
  const file = join(folder, socketName(token));
  let address: Address | null = null;
  let server: Server | null = null;
  const end = async (): Promise<void> => {
    await removeFile(file).catch(() => undefined);
    if (server !== null) await stop(server);
    await address?.release();
  };
  try {
    // The file gets its name only once this process listens. So a file without a listener belongs to a dead owner.
    const draft = `lock-${token}.tmp`;
    address = await addressOf(folder, draft);
    server = await listen(address.path);
    const isNamed = await renameFile(join(folder, draft), file).then(
      () => true,
      () => false,
    );
    if (isNamed && (await isPresent(folder, token)) === 'alive') return { end };
    await end();
    // The log's owner removes drafts when it begins, and may have removed this one. The second draft comes after that.
    return isNamed ? null : bePresent(folder, token);
  } catch (error) {
    await end();
    if (isNoRoom(error)) throw error;
    return null;
  }
}

/** Whether the owner with this token lives; `unknown` when this process may not ask. */
export async function isPresent(folder: string, token: string): Promise<Life> {
  let address: Address | null = null;
  try {
    address = await addressOf(folder, socketName(token));
    await knock(address.path);
    return 'alive';
  } catch (error) {
    // EAGAIN means that the listener's backlog is full, which happens while its process is suspended.
    if (errorCode(error) === 'EAGAIN') return 'alive';
    // ECONNREFUSED means that no listener is reachable through this mount. With EACCES, there may be one.
    return ['ECONNREFUSED', 'ENOENT'].includes(errorCode(error) ?? '') ? 'dead' : 'unknown';
  } finally {
    await address?.release();
  }
}

interface Address {
  readonly path: string;
  release(): Promise<void>;
}

/** A socket's address has room for 107 bytes on Linux and for 103 on macOS. Node silently cuts off longer ones. */
const LONGEST_PATH = 103;

async function addressOf(folder: string, name: string): Promise<Address> {
  const path = join(folder, name);
  if (Buffer.byteLength(path) <= LONGEST_PATH) return { path, release: async () => undefined };
  if (process.platform !== 'linux') throw new Error(`${path} is too long for the address of a socket`);
  const descriptor = await openFolder(folder, constants.O_RDONLY | constants.O_DIRECTORY);
  return { path: `/proc/self/fd/${descriptor}/${name}`, release: () => closeFolder(descriptor) };
}

function listen(path: string): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    // Later errors concern callers that could not be accepted. The attempt alone has shown them that the owner lives.
    server.on('error', reject);
    // Without `exclusive` the primary of a cluster would listen in the place of its worker, and outlive it.
    server.listen({ path, exclusive: true }, () => resolve(server));
    server.unref();
  });
}

function stop(server: Server): Promise<void> {
  return new Promise((resolve) => server.close(() => resolve()));
}

function knock(path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ path });
    socket.once('error', reject);
    socket.once('connect', () => {
      socket.destroy();
      resolve();
    });
  });
}
