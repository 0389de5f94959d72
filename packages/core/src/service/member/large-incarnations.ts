/**
 * Holds back the first configuration with a *large* incarnation until every member has shown that it can read it.
 *
 * A new disk's incarnation is a log index. On Multi-Paxos, releases up to 0.7 cannot decode a configuration with an
 * incarnation of 2^26 or more. Their failed joins stay in the registry, so without this check the first upgraded leader
 * would resume one and stall the cluster.
 *
 * Before the change, the leader asks the members and the joining node. Older releases refuse the request as malformed. For a
 * member that does not respond, its latest answer counts. All members of an old cluster collect those answers in the
 * background, because a node often joins to replace one that has died, which may have been the leader.
 *
 * Nothing is stored, and a younger cluster never asks, so a rollback stays possible until the join. After it, no check is
 * needed: every later disk gets a large incarnation, with which an older release does not start.
 */
import type { NodeId } from '@dsys/transport';
import type { HealthIssue } from '../../driver/telemetry/health.js';
import type { Clock } from '../../driver/time/clock.js';
import type { Peer } from '../../protocol/output.js';
import { memberIn } from '../../replicated/registry.js';
import type { Requester } from '../cluster/network.js';
import { type Answer, askAll, mergePeers, type Sender } from '../cluster/peer-queries.js';
import type { Settings } from '../options.js';
import { configuredMembers, type ServiceNode } from '../protocol.js';
import type { Task } from './background-tasks.js';
import type { LogAccess } from './log-access.js';

/** The parts of a member that the check uses. */
export interface IncarnationContext extends Pick<LogAccess, 'registry'> {
  readonly id: NodeId;
  readonly leader: NodeId | null;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly settings: Pick<Settings, 'name'>;
  readonly node: Pick<ServiceNode, 'firstLargeIncarnation' | 'status'>;
}

/** The pause between rounds for a join. In the background, it doubles from here to `MAX_PAUSE_MS`. */
const PAUSE_MS = 200;
const MAX_PAUSE_MS = 60_000;

export class LargeIncarnations implements Task {
  private readonly context: IncarnationContext;
  private readonly sender: Sender;
  /** The members whose latest answer has shown support. */
  private readonly supporters = new Set<NodeId>();
  /** The joins that their latest round has held back, by member ID. */
  private readonly held = new Map<NodeId, { readonly obstacles: string; readonly nextRoundAt: number }>();
  private nextRoundAt = 0;
  private pauseMs = PAUSE_MS;

  constructor(context: IncarnationContext, network: Requester) {
    const { settings, clock, signal } = context;
    this.context = context;
    this.sender = { name: settings.name, network, clock, signal };
  }

  /** Runs a background round if one is due. */
  tick(): Promise<void> | undefined {
    const { clock, node } = this.context;
    if (clock.now() < this.dueAtMs()) return undefined;

    this.nextRoundAt = clock.now() + this.pauseMs;
    this.pauseMs = Math.min(2 * this.pauseMs, MAX_PAUSE_MS);
    return this.runRound(configuredMembers(node)).then(() => undefined);
  }

  dueAtMs(): number {
    const { node } = this.context;
    const isOld = node.firstLargeIncarnation !== undefined && this.wouldBeFirst((node.status().lastIndex ?? 0) + 1);
    return isOld ? this.nextRoundAt : Number.POSITIVE_INFINITY;
  }

  /** Whether the leader may propose a configuration that lists the new disk of this joining member. */
  async allows(joiner: Peer): Promise<boolean> {
    const { clock, node } = this.context;
    if (!this.needsSupport(joiner.id)) return true;
    if (clock.now() < (this.held.get(joiner.id)?.nextRoundAt ?? 0)) return false;

    // The configuration can list disks that other pending joins have replaced. Those never read it.
    const readers = configuredMembers(node).filter(({ id }) => !this.needsSupport(id));
    const membership = this.membershipVersion();
    const obstacles = await this.runRound([joiner, ...readers]);
    if (obstacles.length > 0) {
      this.held.set(joiner.id, { obstacles: obstacles.join('; '), nextRoundAt: clock.now() + PAUSE_MS });
      return false;
    }

    this.held.delete(joiner.id);
    return this.membershipVersion() === membership;
  }

  /** Explains why this leader holds a member's join back, or returns null. */
  problemOf(id: NodeId): string | null {
    const { id: self, leader } = this.context;
    const held = this.held.get(id);
    if (held === undefined || leader !== self || !this.needsSupport(id)) return null;
    return `"${id}" can join a log of this length only once all members confirm that they run release 0.8 or later: ${held.obstacles}. Upgrade, start or remove these members`;
  }

  warnings(): HealthIssue[] {
    const problems = Array.from(this.held.keys(), (id) => this.problemOf(id)).filter((problem) => problem !== null);
    return problems.map((problem) => ({ code: 'join-needs-upgrade', detail: `${problem}.` }));
  }

  /** Asks these nodes, and describes those that have not shown support. */
  private async runRound(peers: readonly Peer[]): Promise<string[]> {
    const answers = await askAll(this.sender, mergePeers(this.context.id, peers), { type: 'largeIncarnations' });
    const obstacles: string[] = [];
    for (const [id, answer] of answers) {
      const obstacle = this.obstacleIn(id, answer);
      if (obstacle === null) {
        this.supporters.add(id);
      } else {
        this.supporters.delete(id);
        obstacles.push(`${id} ${obstacle}`);
      }
    }
    return obstacles;
  }

  private obstacleIn(id: NodeId, answer: Answer): string | null {
    if (answer.type === 'refused' && answer.reason === 'bad-request') return 'runs an older release';

    // A joining node has a new disk, so an earlier answer under its ID proves nothing. Its start waits for the join.
    const isJoining = this.needsSupport(id);
    if (answer.type !== 'largeIncarnations') return this.supporters.has(id) && !isJoining ? null : 'does not respond';

    // The first start with a release may still fail and be rolled back.
    return answer.hasStarted || isJoining || this.supporters.has(id) ? null : 'is starting';
  }

  /** Changes with the members. A round counts only for the members with which it began. */
  private membershipVersion(): string {
    const { node, registry } = this.context;
    return `${registry().epoch} ${node.status().configurationIndex}`;
  }

  private needsSupport(id: NodeId): boolean {
    const member = memberIn(this.context.registry(), id);
    return member?.state === 'joining' && this.wouldBeFirst(member.incarnation);
  }

  /** Whether this incarnation would be the first large one in the configuration. */
  private wouldBeFirst(incarnation: number): boolean {
    const { node } = this.context;
    const { firstLargeIncarnation: first = Number.POSITIVE_INFINITY } = node;
    return incarnation >= first && configuredMembers(node).every((member) => member.incarnation < first);
  }
}
