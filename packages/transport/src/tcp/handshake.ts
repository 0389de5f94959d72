/**
 * The handshake. It sends this node's hellos, validates remote ones, and resolves conflicts between connections and
 * processes with the same node ID.
 *
 *     dialer ── welcome ───┐                                   ┌── control ── queue, connection
 *                          ├── validate, tie-break ── peer ────┤
 *     listener ── hello ───┘                                   └── bulk ───── queue, connection
 *
 * `docs/decisions/0013-tcp.md` has the bytes of the protocol, and its reasons.
 */
import type { Socket } from 'node:net';
import type { Validity } from '../driver/certificates/validity.ts';
import type { DuplicateIdDetector } from '../duplicate-id.ts';
import type { LinkActivity } from '../link-activity.ts';
import type { Machine } from '../piped/machine.ts';
import type { Lane, NodeId } from '../transport.ts';
import { formatAddress } from './address.ts';
import { Connection } from './connection.ts';
import { type DialFailure, Dialler, type Welcome } from './dialler.ts';
import { goodbye } from './frames.ts';
import { encodeHandshake, type Hello } from './hello.ts';
import type { Link } from './link.ts';
import type { Caller } from './listener.ts';
import type { Peer } from './peer.ts';
import type { Reason } from './reason.ts';
import type { Settings } from './settings.ts';
import { lingerThenDestroy } from './socket.ts';
import { type ConnectionIdentity, compareRuns, type ProcessRun } from './tie-break.ts';
import type { PeerCertificate, TlsPolicy } from './tls.ts';
import { validateHello } from './validate-handshake.ts';

export interface HandshakesParts {
  readonly settings: Settings;
  readonly machine: Machine;
  readonly tls: TlsPolicy | null;
  readonly duplicateIds: DuplicateIdDetector;
  readonly activity: LinkActivity;
  peer(id: NodeId): Peer | undefined;
  onFrame(from: NodeId, lane: Lane, frame: Uint8Array): void;
  onRejected(peer: NodeId | null, address: string, reason: Reason, detail: string): void;
  onDialFailed(peer: Peer, failure: DialFailure): void;
  /** Called with the certificate of each admitted peer. */
  onCertificate(peer: NodeId, validity: Validity): void;
  /** Called with the heartbeat interval of each new connection. */
  onHeartbeatInterval(heartbeatMs: number): void;
}

export class Handshakes {
  private readonly parts: HandshakesParts;
  private readonly session: number;
  private serial = 0;
  /** The sockets of established connections. A socket is removed when it closes. */
  private readonly sockets = new Set<Socket>();
  private isClosed = false;

  constructor(parts: HandshakesParts) {
    this.parts = parts;
    this.session = Math.floor(parts.machine.random() * Number.MAX_SAFE_INTEGER);
  }

  /** Stops admitting peers. */
  close(): void {
    this.isClosed = true;
  }

  /** Resolves when all connection sockets have closed. */
  async allClosed(): Promise<void> {
    await Promise.all([...this.sockets].map((socket) => new Promise((resolve) => socket.once('close', resolve))));
  }

  diallerFor(peer: Peer, link: Link): Dialler {
    const { machine, tls, settings } = this.parts;
    const { connectTimeoutMs, handshakeTimeoutMs } = settings;
    return new Dialler({
      machine,
      tls,
      connectTimeoutMs,
      handshakeTimeoutMs,
      address: () => peer.address,
      hello: () => this.helloTo(peer.id, link.lane),
      onWelcome: (welcome) => this.onWelcome(peer, link, welcome),
      onFailure: (failure) => this.onDialFailed(peer, link, failure),
    });
  }

  /** Handles the hello of an incoming connection. */
  onCaller({ socket, hello, rest, certificate, address, markEstablished }: Caller): void {
    const refuse = (reason: Reason, detail: string, { quietly = false } = {}): void => {
      if (!quietly) this.parts.onRejected(hello.from, address, reason, detail);
      lingerThenDestroy(socket, encodeHandshake({ kind: 'refusal', reason, detail }), this.parts.machine);
    };

    if (this.isClosed) return refuse('closed', 'the transport is closed', { quietly: true });

    const validation = this.checkHello(hello, null, certificate);
    if ('fault' in validation) return refuse(validation.fault, validation.detail);

    const peer = this.parts.peer(hello.from)!;
    const link = peer.link(hello.lane);
    const identity = { identity: hello, dialledBy: peer.id };
    const decision = peer.decide(hello.lane, identity);
    if (decision === 'duplicate') {
      return refuse(decision, 'another connection to this node takes precedence', { quietly: true });
    }
    if (decision !== 'take') return refuse(decision, this.explainRejection(peer, hello, address));

    markEstablished();
    socket.write(encodeHandshake({ kind: 'welcome', hello: this.helloTo(peer.id, hello.lane) }));
    this.connect(peer, link, identity, { socket, hello, rest, certificate, address }, validation.protocol);
  }

  /** Handles the welcome on an outgoing connection. */
  private onWelcome(peer: Peer, link: Link, { socket, hello, rest, certificate }: Welcome): void {
    const address = formatAddress(peer.address);

    const refuse = (reason: Reason, detail: string, { quietly = false } = {}): void => {
      if (!quietly) {
        this.parts.onRejected(hello.from, address, reason, detail);
        peer.reachability.failed({ address, reason, detail });
      }
      lingerThenDestroy(socket, goodbye(reason), this.parts.machine);
      link.redial();
    };

    const validation = this.checkHello(hello, peer.id, certificate);
    if ('fault' in validation) return refuse(validation.fault, validation.detail);
    if (hello.lane !== link.lane) {
      return refuse('malformed-hello', `the remote node replied for the wrong lane, ${hello.lane}`);
    }

    const identity = { identity: hello, dialledBy: this.parts.settings.self };
    const decision = peer.decide(link.lane, identity);
    if (decision === 'duplicate') {
      return refuse(decision, 'another connection to this node takes precedence', { quietly: true });
    }
    if (decision !== 'take') return refuse(decision, this.explainRejection(peer, hello, address));
    this.connect(peer, link, identity, { socket, hello, rest, certificate, address }, validation.protocol);
  }

  /**
   * Returns the rejection detail for an outdated process, and reports a duplicate ID if a newer process is connected.
   */
  private explainRejection(peer: Peer, hello: Hello, address: string): string {
    const { id, latest } = peer;
    const other = peer.laterThan(hello);
    const seen = latest === null ? 'none' : describe(latest);
    if (other !== null) {
      const description = `Two processes use the node ID ${id}: a newer one at ${other} (${seen}), which stays connected, and an older one at ${address} (${describe(hello)}). Stop whichever should not be running`;
      this.parts.duplicateIds.refused(id, [other, address], description);
    }

    const isOlderRun = latest !== null && compareRuns(hello, latest) < 0;
    return isOlderRun
      ? `the remote node has ${describe(hello)}, but ${seen} has already connected`
      : `a newer process with the node ID ${id} is already connected from ${other}`;
  }

  private onDialFailed(peer: Peer, link: Link, failure: DialFailure): void {
    this.parts.onDialFailed(peer, failure);
    const { reason, detail, isByPeer } = failure;
    const address = formatAddress(peer.address);
    const description = isByPeer ? `${peer.id} reported: ${detail}` : detail;
    if (!QUIET_FAILURES.includes(reason)) this.parts.onRejected(peer.id, address, reason, description);
    if (reason !== 'duplicate') peer.reachability.failed({ address, reason, detail: description });

    // If a peer that admitted this node earlier now rejects it as stale, a newer process with this ID is running
    // elsewhere.
    const isSuperseded = reason === 'claimed-twice' || (reason === 'stale' && peer.latest !== null);
    if (isByPeer && isSuperseded) this.parts.duplicateIds.refused(this.parts.settings.self, ['', ''], description);
    link.redial();
  }

  private helloTo(to: NodeId, lane: Lane): Hello {
    const { self: from, protocol, clusterId, incarnation, boot, idleTimeoutMs, limits } = this.parts.settings;
    const { session } = this;
    const serial = ++this.serial;
    const { maxFrameBytes } = limits;
    return { protocol, clusterId, from, to, lane, incarnation, boot, session, serial, maxFrameBytes, idleTimeoutMs };
  }

  private checkHello(
    hello: Hello,
    dialled: NodeId | null,
    certificate: PeerCertificate | null,
  ): ReturnType<typeof validateHello> {
    const { self, clusterId, protocol } = this.parts.settings;
    const isPeer = (id: NodeId): boolean => this.parts.peer(id) !== undefined;
    return validateHello(hello, { self, clusterId, protocol, dialled, names: certificate?.names ?? null, isPeer });
  }

  private connect(
    peer: Peer,
    link: Link,
    identity: ConnectionIdentity,
    {
      socket,
      hello,
      rest,
      certificate,
      address,
    }: Pick<Caller, 'socket' | 'hello' | 'rest' | 'certificate' | 'address'>,
    protocol: number,
  ): void {
    const { settings, machine } = this.parts;
    const { limits, idleTimeoutMs, frameTimeoutMs } = settings;

    // Send heartbeats often enough for the peer's `idleTimeoutMs`, which may be shorter than ours.
    const heartbeatMs = Math.min(settings.heartbeatMs, hello.idleTimeoutMs >> 2);
    peer.recordProcess(hello);
    this.sockets.add(socket);
    socket.once('close', () => this.sockets.delete(socket));

    const connection = new Connection({
      ...identity,
      socket,
      address,
      queue: link.queue,
      machine,
      rest,
      protocol,
      maxFrameBytes: limits.maxFrameBytes,
      peerMaxFrameBytes: hello.maxFrameBytes,
      heartbeatMs,
      idleTimeoutMs,
      frameTimeoutMs,
      onFrame: (frame) => this.parts.onFrame(peer.id, link.lane, frame),
      onPart: (bytes, unfinishedMs) => {
        if (link.lane === 'control') this.parts.activity.report(peer.id, bytes, unfinishedMs);
      },
    });

    if (certificate !== null && certificate.validity !== null) this.parts.onCertificate(peer.id, certificate.validity);
    link.adopt(connection);
    this.parts.onHeartbeatInterval(heartbeatMs);
  }
}

/**
 * Failures that occur in normal operation and do not cause a `rejected` event: the peer is not up yet, both sides
 * dialed simultaneously, or the peer is closing.
 */
const QUIET_FAILURES: readonly Reason[] = ['broken', 'connect-timeout', 'duplicate', 'closed'];

const describe = ({ incarnation, boot }: ProcessRun): string => `incarnation ${incarnation}, boot ${boot}`;
