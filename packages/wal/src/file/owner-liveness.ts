/**
 * Checks whether a log's owner is alive. The owner listens on a Unix socket in the log directory:
 *
 *     owner running, suspended or hung                the system accepts the connection: alive
 *     its process or its worker thread has ended      connection refused, or no socket file: dead
 *
 * This check does not expire, so a paused owner keeps its log. It also works across containers: their pids, boot IDs and
 * network namespaces differ, but a socket is addressed by its file in the shared directory.
 *
 * A socket cannot be reached through a second mount by FUSE or NFS, and macOS refuses connections when the backlog is
 * full. A `dead` result is therefore confirmed by the process check in `holder.ts`.
 *
 * On Windows the owner listens on a named pipe instead. A pipe does not depend on a mount, and Windows removes it when
 * its owner exits (https://nodejs.org/api/net.html#identifying-paths-for-ipc-connections), so it needs no confirmation.
 *
 * `docs/decisions/0095-other-systems-and-workspaces.md` has the reasons for the rules on macOS and Windows.
 */
import { randomBytes } from 'node:crypto';
import { constants } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { resolve as absolute, join } from 'node:path';
import { perform } from './file-call.ts';
import { errorCode, isDiskFull } from './filesystem.ts';
import type { Holder, Liveness } from './holder.ts';
import { ioThreads } from './io-scheduler.ts';

const openFolder = (path: string, flags: number) => perform<number>(ioThreads, { name: 'open', args: [path, flags] });
const closeFolder = (descriptor: number) => perform(ioThreads, { name: 'close', args: [descriptor] });
const renameFile = (from: string, to: string) => perform(ioThreads, { name: 'rename', args: [from, to] });
const makeSymlink = (to: string, path: string) => perform(ioThreads, { name: 'symlink', args: [to, path] });
const removeFile = (path: string) => perform(ioThreads, { name: 'unlink', args: [path] });

/** The socket of an owner. */
export interface OwnerSocket {
  /** The fields of the lock file that tell contenders how to probe this owner. */
  readonly fields: Pick<Holder, 'listens' | 'hasPipe'>;
  /** Closes the socket. Other processes then consider the owner dead. */
  end(): Promise<void>;
}

/** The file on which the owner with this token listens. */
export function socketName(token: string): string {
  return `lock-${token}.socket`;
}

/**
 * Listens on a socket in the directory. Resolves to `null` if sockets are unsupported or unreachable there. Rejects if
 * the disk is full.
 */
export async function listenAsOwner(folder: string, token: string): Promise<OwnerSocket | null> {
  if (process.platform === 'win32') return listenOnPipe(token);

  const file = join(folder, socketName(token));
  // The link of `linkedAddress` serves only to connect: a server cannot listen on a path that exists.
  if (process.platform !== 'linux' && isTooLong(file)) return null;

  let address: Address | null = null;
  let server: Server | null = null;

  const end = async (): Promise<void> => {
    await removeFile(file).catch(() => undefined);
    if (server !== null) await stop(server);
    await address?.release();
  };

  try {
    // Rename the socket only after listening, so that a socket file without a listener always means a dead owner.
    const draft = `lock-${token}.tmp`;
    address = await addressOf(folder, draft);
    server = await listen(address.path);

    const isNamed = await renameFile(join(folder, draft), file).then(
      () => true,
      () => false,
    );
    if (isNamed && (await probeOwner(folder, token)) === 'alive') return { fields: { listens: true }, end };

    await end();

    // A new owner's cleanup may have removed the temporary socket file. The cleanup runs only once, so retry.
    return isNamed ? null : listenAsOwner(folder, token);
  } catch (error) {
    await end();
    if (isDiskFull(error)) throw error;
    return null;
  }
}

/**
 * Checks the socket of the owner with this token. Returns `unknown` if this process cannot connect, for example for
 * lack of permission.
 */
export async function probeOwner(folder: string, token: string): Promise<Liveness> {
  let address: Address | null = null;
  try {
    address = await addressOf(folder, socketName(token));
    await tryConnect(address.path);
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

const pipeName = (token: string): string => `\\\\.\\pipe\\dsys-wal-${token}`;

async function listenOnPipe(token: string): Promise<OwnerSocket | null> {
  const server = await listen(pipeName(token)).catch(() => null);
  if (server === null) return null;
  return { fields: { hasPipe: true }, end: () => stop(server) };
}

/** Checks the named pipe of the owner with this token. A pipe that is busy or forbidden gives `unknown`. */
export async function probePipe(token: string): Promise<Liveness> {
  try {
    await tryConnect(pipeName(token));
    return 'alive';
  } catch (error) {
    return errorCode(error) === 'ENOENT' ? 'dead' : 'unknown';
  }
}

interface Address {
  readonly path: string;
  release(): Promise<void>;
}

/** A socket path is limited to 107 bytes on Linux and 103 on macOS. Node.js silently truncates longer paths. */
const MAX_PATH_BYTES = 103;

const isTooLong = (path: string): boolean => Buffer.byteLength(path) > MAX_PATH_BYTES;

/** Returns a path to a socket that is short enough to be its address. */
async function addressOf(folder: string, name: string): Promise<Address> {
  const path = join(folder, name);
  if (!isTooLong(path)) return { path, release: async () => undefined };
  if (process.platform !== 'linux') return linkedAddress(path);
  const descriptor = await openFolder(folder, constants.O_RDONLY | constants.O_DIRECTORY);
  return { path: `/proc/self/fd/${descriptor}/${name}`, release: () => closeFolder(descriptor) };
}

/**
 * Reaches a socket through a temporary symbolic link. Its owner had a shorter path to the directory, which may have been
 * moved or copied since. The link is in `/tmp` because `os.tmpdir()` can be too long itself.
 */
async function linkedAddress(socket: string): Promise<Address> {
  const path = `/tmp/dsys-wal-${randomBytes(8).toString('hex')}`;
  await makeSymlink(absolute(socket), path).catch((cause: unknown) => {
    // The system's error code must not pass for the result of a probe.
    throw new Error(`${socket} is too long for the address of a socket`, { cause });
  });
  return { path, release: () => removeFile(path).catch(() => undefined) };
}

function listen(path: string): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    // Later errors are failed accepts and can be ignored: connecting has already shown the client that the owner is
    // alive.
    server.on('error', reject);
    // Without `exclusive`, a `node:cluster` primary would own the socket and outlive its worker.
    server.listen({ path, exclusive: true }, () => resolve(server));
    server.unref();
  });
}

function stop(server: Server): Promise<void> {
  return new Promise((resolve) => server.close(() => resolve()));
}

function tryConnect(path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ path });
    socket.once('error', reject);
    socket.once('connect', () => {
      socket.destroy();
      resolve();
    });
  });
}
