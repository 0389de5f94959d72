/**
 * Happy Eyeballs (RFC 8305 §5): connects to a host name with several addresses. A new attempt starts every 250 ms, and all attempts continue until one succeeds.
 *
 *     IPv6, dead       ├──────────────────────────────────────────✕
 *     IPv4, 600 ms     ·    250 ms   ├──────────────── connected
 *
 * Node.js abandons an address after `autoSelectFamilyAttemptTimeout`, 500 ms, before it tries the next
 * (https://nodejs.org/api/net.html#socketconnectoptions-connectlistener). With that behavior, a peer 600 ms away is unreachable if a dead address follows its working one.
 */
import { connect, isIP, type Socket } from 'node:net';
import { systemResolver } from '../driver/system-dns.ts';
import type { Machine } from '../piped/machine.ts';
import type { Address } from './address.ts';

/** "Connection Attempt Delay" of RFC 8305 §8. */
const ATTEMPT_DELAY_MS = 250;
/** Further addresses of a name are ignored. */
const MAX_ADDRESSES = 8;

/** DNS lookup and socket creation. Tests inject fakes. */
interface SocketApi {
  /** The addresses of a name, in the order in which they should be tried. */
  lookup(host: string, done: (error: Error | null, addresses: readonly string[]) => void): void;
  connect(address: Address): Socket;
}

const SYSTEM: SocketApi = {
  // An outdated address is harmless, however old it is, because the handshake checks who answers.
  lookup: (host, done) => systemResolver.lookup(host, done),
  connect: (address) => connect({ ...address, noDelay: true }),
};

export interface AttemptsParts {
  readonly machine: Machine;
  /** The socket is connected, and has no listeners. */
  onConnected(socket: Socket): void;
  /** Called when all addresses have failed. */
  onFailed(detail: string): void;
}

/** Calls either `onConnected` or `onFailed`, once. The returned function cancels all attempts. */
export function connectToAny({ host, port }: Address, parts: AttemptsParts, socketApi: SocketApi = SYSTEM): () => void {
  const { machine, onConnected, onFailed } = parts;
  const inProgress = new Set<Socket>();
  const errors: string[] = [];
  let waiting: string[] = [];
  let isOver = false;
  let cancelNext: () => void = () => undefined;

  const stop = (): void => {
    isOver = true;
    cancelNext();
    for (const socket of inProgress) abandon(socket);
    inProgress.clear();
  };

  const tryNext = (): void => {
    cancelNext();
    const address = waiting.shift();
    if (address === undefined) {
      if (inProgress.size > 0) return;
      stop();
      return onFailed(errors.join('; '));
    }

    const socket = socketApi.connect({ host: address, port });
    inProgress.add(socket);

    const onError = (error: Error): void => {
      if (isOver) return;
      inProgress.delete(socket);
      errors.push(error.message);
      tryNext();
    };

    socket.on('error', onError).once('connect', () => {
      if (isOver) return;
      inProgress.delete(socket);
      stop();
      onConnected(socket.off('error', onError));
    });
    if (waiting.length > 0) cancelNext = machine.after(ATTEMPT_DELAY_MS, tryNext);
  };

  const begin = (addresses: readonly string[]): void => {
    waiting = alternating(addresses).slice(0, MAX_ADDRESSES);
    tryNext();
  };

  if (isIP(host) !== 0) {
    begin([host]);
  } else {
    socketApi.lookup(host, (error, addresses) => {
      if (isOver) return;
      if (error !== null) errors.push(error.message);
      begin(addresses);
    });
  }

  return stop;
}

/** Interleaves IPv4 and IPv6 addresses (RFC 8305 §4), so that the second attempt uses the other address family. */
export function alternating(addresses: readonly string[]): string[] {
  const family = isIP(addresses[0] ?? '');
  const same = addresses.filter((address) => isIP(address) === family);
  const others = addresses.filter((address) => isIP(address) !== family);
  return same.flatMap((address, i) => [address, ...others.slice(i, i + 1)]).concat(others.slice(same.length));
}

/** Closes a socket and ignores its errors. */
export function abandon(socket: Socket): void {
  socket.on('error', () => undefined);
  socket.destroy();
}
