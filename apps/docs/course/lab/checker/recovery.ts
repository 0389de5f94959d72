/**
 * The fault-free phase, which checks liveness. Messages take 5 ms and timers are punctual, but one node may stay cut
 * off. The others must agree on a leader, apply and answer requests, and keep that leader for a while.
 */
import type { Cluster } from './cluster.ts';
import type { RecoveryPlan } from './plan.ts';
import { type Property, ViolationError } from './properties.ts';
import { type Command, nameOf } from './protocol.ts';

/**
 * The time limit behind a verdict. With election timeouts of up to 1 s, it allows 60 elections or more, so a correct
 * node practically never fails through split votes.
 */
export const TIMEOUT_SECONDS = 60;
/** The time limit for shrinking, where bad luck does no harm. */
export const SHORT_TIMEOUT_SECONDS = 6;

const SECOND_US = 1_000_000;
const LATENCY_US = 5_000;
const MAX_SLEEP_US = 100_000;
const RETRY_US = 2 * SECOND_US;
const MAX_MESSAGES_PER_NODE_PER_SECOND = 200;
/** A client that has made no request during the faults. */
const NEW_CLIENT = 9;

/** A request that must complete. */
interface Goal {
  readonly client: number;
  readonly op: Command['op'];
  /** The latest attempt, if this phase has made one. */
  command: Command | null;
}

export class Recovery {
  private readonly cluster: Cluster;
  private readonly plan: RecoveryPlan;
  /** The connected nodes. */
  private readonly nodes: readonly string[];
  private readonly goals: Goal[] = [];
  private retryAtUs = 0;
  /** The term on whose leader all nodes agree, and since when. */
  private agreement: { readonly term: number; readonly sinceUs: number } | null = null;
  private longestAgreementUs = -1;
  private traffic = { sinceUs: 0, messages: 0 };

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.plan = cluster.plan.recovery!;
    this.nodes = cluster.plan.nodes.filter((node) => node !== this.plan.isolated);
  }

  run(timeoutSeconds: number): void {
    const { world } = this.cluster;
    this.begin();

    const endUs = world.now + timeoutSeconds * SECOND_US;
    while (world.now < endUs) {
      this.advance();
      const leader = this.agreedLeader();
      if (leader === null) continue;
      this.serveClients(leader);
      if (this.goals.length === 0 && this.hasLeaderStayed) return;
    }

    const [property, problem] = this.diagnose();
    throw new ViolationError(
      property,
      `${this.nodes.join(', ')} have had a perfect network for ${timeoutSeconds} s, but ${problem}.`,
    );
  }

  private get hasLeaderStayed(): boolean {
    return this.longestAgreementUs >= this.plan.holdSeconds * SECOND_US;
  }

  private begin(): void {
    const { cluster } = this;
    cluster.recoveryStart = cluster.actions.length;
    for (const node of this.nodes) {
      if (!cluster.node(node).isUp) cluster.act({ type: 'restart', node });
      cluster.completeSaves(node);
    }
    cluster.outbox.length = 0;

    // The new command comes first, because a leader without a no-op commits older entries only with a new one.
    if (cluster.plan.stage >= 2) this.goals.push({ client: NEW_CLIENT, op: 'append', command: null });
    if (cluster.plan.stage < 4) return;
    const waiting = new Set(cluster.requests.map(({ client }) => client).filter((client) => cluster.isWaiting(client)));
    for (const client of [...[...waiting].slice(0, 2), NEW_CLIENT])
      this.goals.push({ client, op: 'get', command: null });
  }

  /** Moves on to the next delivery or timer. */
  private advance(): void {
    const { cluster, nodes } = this;
    const { world, outbox } = cluster;
    const timersUs = nodes.map((id) => {
      const deadline = cluster.node(id).deadline();
      return deadline === null ? Number.POSITIVE_INFINITY : cluster.node(id).whenUs(deadline);
    });
    const wakeUs = outbox.length > 0 ? 0 : Math.min(...timersUs, world.now + MAX_SLEEP_US);
    world.advance(Math.max(world.now + LATENCY_US, wakeUs));

    for (const { id, to } of outbox.splice(0)) {
      this.countMessage();
      if (!nodes.includes(to)) continue;
      cluster.act({ type: 'deliver', frame: id });
      cluster.completeSaves(to);
    }

    for (const id of nodes) {
      const node = cluster.node(id);
      while ((node.deadline() ?? Number.POSITIVE_INFINITY) <= node.nowMs(world.now)) {
        cluster.act({ type: 'timeout', node: id });
        cluster.completeSaves(id);
      }
    }
  }

  private countMessage(): void {
    const { world, plan } = this.cluster;
    if (world.now - this.traffic.sinceUs > SECOND_US) this.traffic = { sinceUs: world.now, messages: 0 };
    const limit = MAX_MESSAGES_PER_NODE_PER_SECOND * plan.nodes.length;
    if (++this.traffic.messages > limit) {
      throw new ViolationError(
        'Message Budget',
        `Without any faults, the nodes send more than ${limit} messages in one second.`,
      );
    }
  }

  /** Returns the only leader, if all nodes are in its term. */
  private agreedLeader(): string | null {
    const { cluster, nodes } = this;
    const leaders = nodes.filter((node) => cluster.isLeader(node));
    const { term } = cluster.core(nodes[0]!).status!;
    if (leaders.length !== 1 || nodes.some((node) => cluster.core(node).status!.term !== term)) {
      this.agreement = null;
      return null;
    }

    if (this.agreement?.term !== term) this.agreement = { term, sinceUs: cluster.world.now };
    this.longestAgreementUs = Math.max(this.longestAgreementUs, cluster.world.now - this.agreement.sinceUs);
    return leaders[0]!;
  }

  /** Sends the request of the first open goal, and repeats it if it takes too long. */
  private serveClients(leader: string): void {
    const { cluster, goals } = this;
    while (goals.length > 0 && this.isReached(goals[0]!)) goals.shift();
    const [goal] = goals;
    if (goal === undefined || (goal.command !== null && cluster.world.now < this.retryAtUs)) return;

    if (goal.command === null) cluster.requestStart = cluster.actions.length;
    goal.command = cluster.nextCommand(goal.client, goal.op);
    this.retryAtUs = cluster.world.now + RETRY_US;
    cluster.act({ type: 'ask', node: leader, client: goal.client, op: goal.command });
    cluster.completeSaves(leader);
  }

  private isReached(goal: Goal): boolean {
    if (goal.client === NEW_CLIENT && goal.command === null) return false;
    const isAnswered = this.cluster.plan.stage < 4 || !this.cluster.isWaiting(goal.client);
    return isAnswered && this.laggingNodes(goal).length === 0;
  }

  private laggingNodes({ op, command }: Goal): string[] {
    return op === 'append' && command !== null
      ? this.nodes.filter((node) => !this.cluster.hasApplied(node, command))
      : [];
  }

  private diagnose(): [Property, problem: string] {
    const { cluster } = this;
    const [goal] = this.goals;
    if (this.longestAgreementUs < 0) {
      const roles = this.nodes.map((node) => {
        const { role, term } = cluster.core(node).status!;
        return `${node} is a ${role} in term ${term}`;
      });
      return ['A Leader Emerges', roles.join(', ')];
    }

    if (goal === undefined || !this.hasLeaderStayed) {
      cluster.requestStart = null;
      return ['A Leader Stays', `no leader has lasted ${this.plan.holdSeconds} s`];
    }

    const lagging = this.laggingNodes(goal);
    if (lagging.length > 0) {
      return ['Commands Are Applied', `${lagging.join(', ')} did not apply the commands of client ${goal.client}`];
    }
    return ['Requests Are Answered', `the ${goal.command!.op} ${nameOf(goal.command!)} has no reply`];
  }
}
