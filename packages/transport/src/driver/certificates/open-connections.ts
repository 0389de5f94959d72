/**
 * Applies a change of `ca` or `crl` to open connections, because TLS verifies a certificate only during the handshake.
 *
 * Guarantee: after `update`, a connection stays open only if its peer has a path to a new CA on which nothing is revoked.
 * Any uncertainty closes the connection, which is safe, because OpenSSL checks the next handshake. That includes
 * unfinished handshakes, which would complete under the old trust. Servers must not resume sessions, which lack the
 * peer's chain.
 *
 * There is one delay. At the end of a CA rotation, all connections between members still have certificates from the old
 * CA, and closing them together would cost the leader its quorum. So members whose CA was dropped are disconnected one at
 * a time, within `MAX_DELAY_MS`. No later update extends that time, and a revoked certificate never gets it.
 *
 * If `ca` and `crl` stay the same, nothing is closed. Validity periods are ignored, because a peer that has renewed its
 * certificate keeps the connections of the old one.
 */
import type { PemCredentials } from '../../credentials.ts';
import type { Machine } from '../../piped/machine.ts';
import type { Certificate } from '../node-modules.ts';
import { thisMachine } from '../this-machine.ts';
import { certificatesIn, chainOf } from './chain.ts';
import type { RevocationList } from './crl.ts';
import { trustOf } from './trust.ts';

/** Time for one member to reconnect before the next is disconnected. It is shorter if there are many. */
const TURN_MS = 500;
/** Maximum time for which a member whose CA was dropped stays connected. */
const MAX_DELAY_MS = 2_000;

/** A `net.Socket`. */
interface Socket {
  readonly localAddress?: string | undefined;
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
  once(event: string, listener: () => void): unknown;
  destroy(): unknown;
}

/** A `tls.TLSSocket`. */
interface SecureSocket extends Socket {
  getPeerCertificate(detailed: true): PeerChain | null;
}

interface PeerChain {
  readonly raw?: { toString(encoding: 'base64'): string };
  readonly issuerCertificate?: PeerChain;
}

/** A `tls.Server`. */
interface SecureServer {
  prependListener(event: string, listener: (socket: SecureSocket) => void): unknown;
}

/** How a connection is closed. Connections between members use `in-turn`, which destroys the socket. */
type Close = ((socket: Pick<Socket, 'destroy'>) => void) | 'in-turn';

type Verdict = 'accepted' | 'ca-dropped' | 'refused';

interface Connection {
  /** The peer's certificates as PEM. The text is empty during the handshake. */
  chain: string;
  readonly close: Close;
}

type Trusted = Pick<PemCredentials, 'ca' | 'crl'>;

/**
 * The TLS connections whose peers one set of credentials has verified.
 *
 * @internal
 */
export class OpenConnections {
  /** Hidden from `util.inspect`, because a socket shows its private key. */
  readonly #connections = new Map<Socket, Connection>();
  private readonly machine: Machine;
  private trusted: string;

  constructor(credentials: Trusted, machine: Machine = thisMachine) {
    this.machine = machine;
    this.trusted = textOf(credentials);
  }

  /** Tracks an outgoing connection. Call it before the handshake has finished. */
  addClient(socket: SecureSocket, close: Close = destroy): void {
    const connection = this.track(socket, { chain: '', close });
    socket.once('secureConnect', () => (connection.chain = peerChainOf(socket)));
  }

  /** Tracks the connections of a server that requires client certificates. */
  addServer(server: SecureServer, close: Close = destroy): void {
    // The server reports a TCP socket before the handshake, and another object with the same addresses after it.
    const handshakes = new Map<string, Socket>();
    server.prependListener('connection', (raw: Socket) => {
      const key = addressesOf(raw);
      handshakes.set(key, raw);
      raw.once('close', () => handshakes.get(key) === raw && handshakes.delete(key));
      this.track(raw, { chain: '', close });
    });

    server.prependListener('secureConnection', (socket: SecureSocket) => {
      const raw = handshakes.get(addressesOf(socket));
      if (raw !== undefined && this.#connections.delete(raw)) {
        this.track(socket, { chain: peerChainOf(socket), close });
      } else {
        socket.destroy();
      }
    });
  }

  /** Closes the connections that these credentials would refuse. */
  update(credentials: Trusted): void {
    const trusted = textOf(credentials);
    if (trusted === this.trusted) return;

    this.trusted = trusted;

    const verify = verifierOf(credentials);
    const chains = new Set(Array.from(this.#connections.values(), ({ chain }) => chain));
    const verdicts = new Map(Array.from(chains, (chain) => [chain, verify(chain)]));

    const socketsByMember = new Map<string, Socket[]>();
    for (const [socket, { chain, close }] of this.#connections) {
      const verdict = verdicts.get(chain);
      if (verdict === 'ca-dropped' && close === 'in-turn') {
        const member = firstCertificateOf(chain);
        const sockets = socketsByMember.get(member) ?? [];
        sockets.push(socket);
        socketsByMember.set(member, sockets);
      } else if (verdict !== 'accepted') {
        this.#connections.delete(socket);
        const closeNow = close === 'in-turn' ? destroy : close;
        closeNow(socket);
      }
    }

    this.closeInTurn([...socketsByMember.values()]);
  }

  private closeInTurn(members: readonly (readonly Socket[])[]): void {
    const turnMs = Math.min(TURN_MS, MAX_DELAY_MS / members.length);
    // Otherwise, members that get their credentials together would all begin with the same peer at the same time.
    const offset = this.machine.random();
    for (const [turn, sockets] of members.entries()) {
      this.machine.after((turn + offset) * turnMs, () => {
        for (const socket of sockets) socket.destroy();
      });
    }
  }

  private track(socket: Socket, connection: Connection): Connection {
    this.#connections.set(socket, connection);
    socket.once('close', () => this.#connections.delete(socket));
    return connection;
  }
}

const destroy = (socket: Pick<Socket, 'destroy'>): void => void socket.destroy();

/** Identifies a peer. The rest of its chain can depend on which side has dialed. */
const firstCertificateOf = (chain: string): string => chain.slice(0, chain.indexOf('-----END'));

const textOf = ({ ca = [], crl = [] }: Trusted): string => [...ca, ...crl].join('\n');

const addressesOf = ({ remoteAddress, remotePort, localAddress }: Socket): string =>
  `${remoteAddress} ${remotePort} ${localAddress}`;

/** It must run before `getPeerX509Certificate`, after which Node.js no longer returns the chain. */
function peerChainOf(socket: SecureSocket): string {
  const chain = new Set<PeerChain>();
  // A root is its own issuer.
  for (let next = socket.getPeerCertificate(true) ?? undefined; next?.raw && !chain.has(next);) {
    chain.add(next);
    next = next.issuerCertificate;
  }
  const pemOf = ({ raw }: PeerChain): string =>
    `-----BEGIN CERTIFICATE-----\n${raw!.toString('base64').replace(/.{1,64}/g, '$&\n')}-----END CERTIFICATE-----\n`;
  return Array.from(chain, pemOf).join('');
}

function verifierOf({ ca, crl = [] }: Trusted): (chain: string) => Verdict {
  const { trusted, allLists } = trustOf({ ca: ca ?? [], crl });
  const listByCa = new Map<string, RevocationList | undefined>();

  function listOf(issuer: Certificate): RevocationList | undefined {
    const key = issuer.raw.toString('hex');
    if (!listByCa.has(key)) {
      listByCa.set(
        key,
        allLists.find((list) => list.isIssuedBy(issuer)),
      );
    }
    return listByCa.get(key);
  }

  /** Returns whether each certificate is revoked, or undefined if its issuer has no list. */
  const revocationsIn = (chain: readonly Certificate[]) =>
    chain.map((each, i) => listOf(chain[i + 1] ?? each)?.revokes(each));

  return (pem) => {
    const presented = certificatesIn(pem);
    // Without `ca`, the roots are those of Node.js, which do not change. The chain ends in the one that it has used.
    const chain = chainOf(presented, ca === undefined ? presented.slice(-1) : trusted);
    if (chain === null) {
      return presented.length === 0 || revocationsIn(presented).includes(true) ? 'refused' : 'ca-dropped';
    }
    // With any list, OpenSSL requires one from every CA in the chain; see `trust.ts`.
    return crl.length === 0 || revocationsIn(chain).every((isRevoked) => isRevoked === false) ? 'accepted' : 'refused';
  };
}
