/** A cluster of `examples/advanced/lin-kv` processes, with helpers for startup, leader discovery and catch-up. */
import { fileURLToPath } from 'node:url';
import type { CasRegisterStatus, MultiPaxosStatus } from '@dsys/paxos/driver';
import type { RaftStatus } from '@dsys/raft/driver';
import { Client } from '../../../examples/advanced/lin-kv/client.ts';
import { Cluster, sleep, until } from '../src/index.ts';

export const PROGRAM: string = fileURLToPath(new URL('../../../examples/advanced/lin-kv/main.ts', import.meta.url));

/** A protocol of `examples/advanced/lin-kv`. */
export type Protocol = 'raft' | 'multi-paxos' | 'caspaxos';

/** The status fields common to Raft and Multi-Paxos, plus the protocol-specific ones. */
type Status = Pick<RaftStatus, 'id' | 'role' | 'leader' | 'members' | 'appliedIndex' | 'snapshotIndex'> &
  Partial<Pick<RaftStatus, 'term' | 'commitIndex' | 'isInDoubt'>> &
  Partial<Pick<MultiPaxosStatus, 'ballot' | 'chosenIndex'>> &
  Partial<Pick<CasRegisterStatus, 'isVoter'>>;

export class KvCluster {
  readonly cluster: Cluster;
  private readonly protocol: Protocol;
  /** The first client sends admin commands. */
  private readonly clients: Client[] = [];
  /** The current disk incarnation of each node. */
  private readonly incarnations: Map<string, number>;
  /** The current members. A new node only accepts a leader that it knows about. */
  private readonly members: string[];
  private turn = 0;

  /**
   * Starts `voters` nodes, named n1 and up, and reserves addresses for `spare` more.
   * `prepare` is called before the first start.
   */
  static async begin({
    protocol = 'raft',
    voters,
    spare = 0,
    prepare = () => undefined,
  }: {
    readonly protocol?: Protocol;
    readonly voters: number;
    readonly spare?: number;
    readonly prepare?: (cluster: Cluster) => void;
  }): Promise<KvCluster> {
    const ids = Array.from({ length: voters + spare }, (_, i) => `n${i + 1}`);
    const members = ids.slice(0, voters);
    const incarnations = new Map(ids.map((id) => [id, 1]));
    const begun = new Set<string>();
    const cluster = await Cluster.create(ids, PROGRAM, ({ id, folder, listen, clients, cert, key, ca }, addresses) => {
      const incarnation = incarnations.get(id)!;
      const args = ['--id', id, '--data', folder, '--listen', listen, '--clients', clients];
      args.push('--cert', cert, '--key', key, '--ca', ca, '--incarnation', `${incarnation}`);
      args.push('--protocol', protocol);
      // Only once per disk, so that a node that loses its disk does not reinitialize itself.
      if (!begun.has(`${id} ${incarnation}`)) {
        args.push('--members', members.map((member) => `${member}=${addresses[member]!}`).join());
        if (incarnation > 1 || !members.includes(id)) args.push('--join');
      }
      begun.add(`${id} ${incarnation}`);
      return { args };
    });
    const kv = new KvCluster({ cluster, protocol }, incarnations, members);
    try {
      prepare(cluster);
      await Promise.all(members.map((id) => cluster.start(id)));
      await kv.leader();
      return kv;
    } catch (error) {
      await cluster.close();
      throw error;
    }
  }

  private constructor(
    { cluster, protocol }: { readonly cluster: Cluster; readonly protocol: Protocol },
    incarnations: Map<string, number>,
    members: string[],
  ) {
    this.cluster = cluster;
    this.protocol = protocol;
    this.incarnations = incarnations;
    this.members = members;
    this.newClient();
  }

  /** The client repeats a request after `attemptMs`. It is closed with the cluster. */
  newClient(attemptMs = 600): Client {
    const { clients: nodes, credentials: tls } = this.cluster;
    const client = new Client({ nodes, tls, tryMs: 3_600_000, patienceMs: attemptMs });
    this.clients.push(client);
    return client;
  }

  private order(at: string, order: Readonly<Record<string, unknown>>): Promise<unknown> {
    return this.clients[0]!.order(at, order).catch(() => null);
  }

  start(id: string): Promise<void> {
    return this.cluster.start(id);
  }

  kill(id: string): Promise<void> {
    return this.cluster.processes.kill(id);
  }

  /** Wipes a node's disk. It restarts with a new incarnation and waits to be added. */
  async replaceDisk(id: string): Promise<void> {
    await this.cluster.processes.wipe(id);
    this.incarnations.set(id, this.incarnations.get(id)! + 1);
  }

  /** Returns null if the node does not respond within a second. */
  status(id: string): Promise<Status | null> {
    const answered = this.order(id, { order: 'status' }) as Promise<Status | null>;
    return Promise.race([answered, sleep(1000).then(() => null)]);
  }

  /** Returns the leader according to a reachable majority. For CASPaxos, returns each member in turn. */
  leader(): Promise<string> {
    const { processes } = this.cluster;
    if (this.protocol === 'caspaxos') return Promise.resolve(this.members[this.turn++ % this.members.length]!);
    return until('a leader', async () => {
      const asked = await Promise.all([...processes.pids.keys()].map((id) => this.status(id)));
      const statuses = asked.filter((status) => status !== null);
      const leading = statuses.filter(({ role }) => role === 'leader').sort((a, b) => epochOf(b) - epochOf(a))[0];
      if (leading === undefined) return null;
      const following = statuses.filter((each) => each.leader === leading.id && epochOf(each) === epochOf(leading));
      return following.length * 2 > leading.members.voters.length ? leading.id : null;
    });
  }

  /** Waits until these nodes have applied everything committed so far or, for CASPaxos, are voting. */
  async caughtUp(...ids: readonly string[]): Promise<void> {
    if (this.protocol === 'caspaxos') {
      for (const id of ids) await until(`${id} votes`, async () => (await this.status(id))?.isVoter ?? false);
      return;
    }
    const leading = await until('the status of the leader', async () => this.status(await this.leader()));
    const index = leading.commitIndex ?? leading.chosenIndex!;
    for (const id of ids)
      await until(`${id} at ${index}`, async () => ((await this.status(id))?.appliedIndex ?? 0) >= index);
  }

  /** Retries a membership change to these voters, with their current incarnations, until it takes effect. */
  async changeMembers(...ids: readonly string[]): Promise<void> {
    const voters = ids.map((id) => {
      return { id, incarnation: this.incarnations.get(id)!, address: this.cluster.addresses[id]! };
    });
    const order = { order: 'members', target: { voters, learners: [] } };
    await until(`${ids.join()} as members`, async () => {
      const answer = await this.order(await this.leader(), order);
      const { outcome, message } = (answer ?? {}) as { outcome?: string; message?: string };
      if (outcome === 'refused') throw new Error(message);
      return outcome === 'changed';
    });
    this.members.splice(0, Infinity, ...ids);
  }

  async transfer(to: string): Promise<void> {
    await this.order(await this.leader(), { order: 'transfer', to });
  }

  async close(): Promise<void> {
    for (const client of this.clients) client.close();
    await this.cluster.close();
  }
}

/** The term of a leader, or the round of its ballot. */
const epochOf = ({ term, ballot }: Status): number => term ?? ballot?.round ?? 0;
