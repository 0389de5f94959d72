/**
 * Reconnects a node that has missed a membership change. Raft and Multi-Paxos follow a leader that their configuration
 * does not list (Raft thesis §4.1), but a transport connects only listed peers. So a node that has had no leader for a
 * second asks its peers for the members of newer configurations, and *admits* them: its transport connects to them too.
 *
 *     c lists a, b          c ── my log is committed up to 7 ──► b
 *     c admits d            c ◄── entry 9 lists a, b, c, d ───── b
 *     c lists a, b, d       c ◄── entries 8 and 9 ────────────── d
 *
 * - Admission gives no vote, because a protocol counts only the members in its own configuration.
 * - It bypasses no authentication, because the transport checks an admitted peer like any other.
 * - A member whose removal this node has committed is not admitted. Only configurations that follow this node's last
 *   committed entry count, and they list that member only if it was added again.
 * - The leader stays a peer for as long as it leads. A node that catches up passes through old configurations, which
 *   may not list that leader yet, or may even remove it.
 * - Every other admission ends, because a response has only members from the sender's log, and none that it has admitted.
 *
 * Responses are trusted, so a protocol whose peers can lie must not use this. It does no I/O, and runs in both the
 * driver and the simulator.
 *
 * `docs/decisions/0131-peer-exchange.md` has the reasons and the rejected alternatives.
 */
import type { NodeId } from '@dsys/transport';
import type { LoggedMember, LogPosition, MembershipView, Rename } from '../protocol/core.ts';
import type { Peer } from '../protocol/output.ts';
import { decodeExchangeFrame, encodeExchangeFrame, isExchangeFrame, MAX_MEMBERS } from './frames.ts';

/** Time without a leader before the first request, and between requests. An ordinary election is shorter. */
const INTERVAL_MS = 1_000;
/** Time for which a peer stays admitted after it was last reported as a member. */
const ADMISSION_MS = 5_000;

/**
 * The node in which a {@link PeerExchange} runs.
 *
 * @internal
 */
export interface PeerExchangeHost {
  readonly self: NodeId;
  view(): MembershipView;
  /**
   * Returns the transport's peers: the listed ones, the admitted ones, and any that it was opened with. There are none
   * before the first `setPeers`.
   */
  peers(): readonly Peer[];
  send(to: NodeId, frame: Uint8Array): void;
  /** Updates the transport. */
  setPeers(listed: readonly Peer[], admitted: readonly Peer[]): void;
}

interface Admission extends LoggedMember {
  readonly untilMs: number;
}

/** @internal */
export class PeerExchange {
  private readonly host: PeerExchangeHost;
  private listed: readonly Peer[] = [];
  private admissions: readonly Admission[] = [];
  /** The peers that have not responded to the latest request. */
  private asked: readonly NodeId[] = [];
  private leader: NodeId | null = null;
  private leaderlessSinceMs: number;
  private tickAtMs: number | null;

  constructor(host: PeerExchangeHost, now: number) {
    this.host = host;
    this.leaderlessSinceMs = now;
    this.tickAtMs = now + INTERVAL_MS;
  }

  /** Returns the time at which `tick` is due. A node needs no timer while it has a leader and no admission can expire. */
  deadline(): number | null {
    return this.tickAtMs;
  }

  /** Returns the time since this node last had a leader, or 0 if it has one. */
  leaderlessMs(now: number): number {
    return this.leader === null ? now - this.leaderlessSinceMs : 0;
  }

  /** Call it after each step of the core, before the step's outputs are performed. */
  stepped(now: number): void {
    const leader = this.host.view().leader();
    if (leader === this.leader) return;

    this.leader = leader;
    if (leader === null) {
      this.leaderlessSinceMs = now;
    } else {
      this.asked = [];
    }
    this.expire(now);

    // A leader that keeps changing must not postpone the expiry of admissions.
    if (this.admissions.length === 0) this.scheduleTick(now);
  }

  /** Takes the protocol's list of peers, and passes it to the host together with the admitted ones. */
  setListed(listed: readonly Peer[]): void {
    const leader = this.host.peers().find(({ id }) => id === this.leader);
    if (leader !== undefined && !this.admissions.some(({ id }) => id === leader.id)) {
      // Nothing but its leadership keeps this admission.
      this.admissions = [...this.admissions, { ...leader, index: 0, untilMs: 0 }];
    }

    this.listed = listed;
    this.admissions = this.admissions.filter((admission) => this.isNeeded(admission));
    this.updateHost();
  }

  /** Ends the admissions that have expired, and sends requests if there is no leader. Does nothing before the deadline. */
  tick(now: number): void {
    if (this.tickAtMs === null || now < this.tickAtMs) return;
    this.expire(now);
    if (this.leader === null) this.sendRequests();
    this.scheduleTick(now);
  }

  /**
   * Handles an authenticated frame. Returns false if it belongs to the protocol.
   *
   * @throws DecodeError if it is malformed, in which case it has no effect.
   */
  receive(from: NodeId, frame: Uint8Array, now: number): boolean {
    if (!isExchangeFrame(frame)) return false;
    const message = decodeExchangeFrame(frame);
    if (message.type === 'request') {
      this.onRequest(from, message.committed);
    } else {
      this.onResponse(from, message.members, now);
    }
    return true;
  }

  /** Returns an independent copy for another host. */
  clone(host: PeerExchangeHost): PeerExchange {
    return Object.assign(new PeerExchange(host, 0), this, { host });
  }

  /** Returns a canonical string of the state that affects behavior, for a model checker. */
  fingerprint(now: number, rename: Rename = (id) => id): string {
    const admissions = this.admissions.map(
      ({ id, index, untilMs }) => `${rename(id)} ${index} ${Math.max(0, untilMs - now)}`,
    );
    return `${admissions.sort()};${this.asked.map(rename).sort()};${this.tickAtMs === null ? '' : this.tickAtMs - now}`;
  }

  private sendRequests(): void {
    const { host } = this;
    this.asked = host.peers().map(({ id }) => id);
    const frame = encodeExchangeFrame({ type: 'request', committed: host.view().committed() });
    for (const id of this.asked) host.send(id, frame);
  }

  private onRequest(from: NodeId, committed: LogPosition): void {
    const latest = new Map<NodeId, LoggedMember>();
    for (const member of this.host.view().membersAfter(committed)) latest.set(member.id, member);
    if (latest.size === 0) return;

    const members = [...latest.values()].sort((a, b) => b.index - a.index).slice(0, MAX_MEMBERS);
    this.host.send(from, encodeExchangeFrame({ type: 'response', members }));
  }

  private onResponse(from: NodeId, members: readonly LoggedMember[], now: number): void {
    if (!this.asked.includes(from)) return;
    this.asked = this.asked.filter((id) => id !== from);

    const all = new Map(this.admissions.map((admission) => [admission.id, admission]));
    for (const member of members) {
      const known = all.get(member.id);
      // Peers can disagree about an address. The newer configuration wins, so that they do not take turns.
      const newest = known !== undefined && known.index >= member.index ? known : member;
      if (this.isNeeded(member) && (known !== undefined || all.size < MAX_MEMBERS)) {
        all.set(member.id, { ...newest, untilMs: now + ADMISSION_MS });
      }
    }
    this.setAdmissions([...all.values()]);
  }

  /** Once this node has committed the entry that lists a member, its own log decides whether that member is a peer. */
  private isNeeded({ id, index }: LoggedMember): boolean {
    const { host } = this;
    if (id === host.self || this.listed.some((peer) => peer.id === id)) return false;
    return id === this.leader || index > host.view().committed().index;
  }

  private expire(now: number): void {
    const isCurrent = ({ id, untilMs }: Admission): boolean => now < untilMs || id === this.leader;
    this.setAdmissions(this.admissions.filter((admission) => isCurrent(admission) && this.isNeeded(admission)));
  }

  private setAdmissions(admissions: readonly Admission[]): void {
    const before = this.admissions;
    this.admissions = admissions;
    const isSame =
      admissions.length === before.length && admissions.every(({ address }, i) => address === before[i]!.address);
    if (!isSame) this.updateHost();
  }

  private updateHost(): void {
    this.host.setPeers(
      this.listed,
      this.admissions.map(({ id, address }) => ({ id, address })),
    );
  }

  private scheduleTick(now: number): void {
    this.tickAtMs = this.leader === null || this.admissions.length > 0 ? now + INTERVAL_MS : null;
  }
}
