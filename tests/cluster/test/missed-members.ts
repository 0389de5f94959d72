/** A cluster of one node class in which a node misses membership changes. Tests supply the transport and the time. */
import type { Clock } from '@dsys/core/driver';
import { CasRegister, MultiPaxosNode } from '@dsys/paxos/driver';
import { RaftNode } from '@dsys/raft/driver';
import { type Call, casProtocol, logProtocol, type Member, type Protocol } from '@dsys/scenario-kit/membership';
import type { Transport } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, onTestFinished } from 'vitest';

export const WITH_LEADER: readonly (readonly [string, Protocol])[] = [
  ['Raft', logProtocol(RaftNode)],
  ['Multi-Paxos', logProtocol(MultiPaxosNode)],
];
export const PROTOCOLS = [...WITH_LEADER, ['CASPaxos', casProtocol(CasRegister)] as const];

export interface Surroundings {
  readonly clock: Clock;
  addressOf(id: string): string;
  openTransport(id: string, peers: ReadonlyMap<string, string>): Promise<Transport>;
  /** Lets a short time pass. */
  pause(): Promise<void>;
}

export class Cluster {
  /** The links, such as `ab`, on which frames are lost although the nodes stay connected. */
  readonly lossyLinks = new Set<string>();
  /** The link of each frame of the peer exchange that a node has sent. */
  readonly exchangeFrames: string[] = [];
  /** The links that the nodes have asked their transports for. */
  readonly requestedLinks = new Set<string>();
  private readonly protocol: Protocol;
  private readonly around: Surroundings;
  private readonly members = new Map<string, Member>();
  private readonly disks = new Map<string, MemoryDisk>();

  constructor(protocol: Protocol, around: Surroundings) {
    this.protocol = protocol;
    this.around = around;
    onTestFinished(async () => {
      await Promise.all([...this.members.keys()].map((id) => this.stop(id)));
    });
  }

  /** IDs are single letters, so `abc` is a list of three. Every member has applied the first write afterward. */
  async bootstrap(ids: string): Promise<this> {
    for (const id of ids) await this.start(id, 'bootstrap', ids);
    await this.write('first');
    for (const id of ids) await this.read(id);
    return this;
  }

  /** Starts a node, on a transport that is opened with `peers`. */
  async start(id: string, how: 'bootstrap' | 'join' | 'restart', peers: string): Promise<void> {
    const { clock, addressOf, openTransport } = this.around;
    const others = [...peers].filter((peer) => peer !== id);
    const transport = await openTransport(id, new Map(others.map((peer) => [peer, addressOf(peer)])));
    this.intercept(transport);
    if (how !== 'restart') this.disks.set(id, new MemoryDisk());

    // With an odd seed, the log is never compacted.
    const options = { cluster: 'test', id, incarnation: 1, seed: 2 * id.charCodeAt(0) + 1, transport, clock };
    const members = how === 'bootstrap' && { members: this.voters(peers) };
    const storage = openMemory(this.disks.get(id)!);
    this.members.set(id, await this.protocol(how, { ...options, ...members, storage } as never));
  }

  async stop(id: string): Promise<void> {
    const node = this.node(id);
    this.members.delete(id);
    await this.during(node.close());
  }

  /** All three classes have the members that the tests use. */
  node(id: string): RaftNode {
    return this.members.get(id)!.node as RaftNode;
  }

  peersOf(id: string): string {
    const { peers } = this.node(id).status();
    return peers
      .map((peer) => peer.id)
      .sort()
      .join('');
  }

  warningsOf(id: string): string[] {
    return this.node(id)
      .health()
      .warnings.map(({ code }) => code);
  }

  async change(ids: string): Promise<void> {
    await this.onAny(async (member, call) => (await member.changeVoters(this.voters(ids), call)).outcome === 'changed');
  }

  async lead(id: string): Promise<void> {
    await this.onAny((member, call) => member.transferLeadership!(id, call));
  }

  async write(value: string): Promise<void> {
    await this.onAny(async (member, call) => (await member.put('key', value, call)).type === 'ok');
  }

  /** Returns the result of one linearizable read on this node, or null if it fails. */
  async tryRead(id: string): Promise<unknown> {
    const { type, value } = await this.call((call) => this.members.get(id)!.get('key', call));
    return type === 'ok' ? value : null;
  }

  async read(id: string): Promise<unknown> {
    return this.until(`a read on ${id}`, () => this.tryRead(id));
  }

  async wait(ms: number): Promise<void> {
    const { clock, pause } = this.around;
    const endMs = clock.now() + ms;
    while (clock.now() < endMs) await pause();
  }

  /** Polls until the result is truthy, for up to a minute on the cluster's clock. */
  async until<T>(what: string, ask: () => T | Promise<T>): Promise<T> {
    const { clock, pause } = this.around;
    for (const endMs = clock.now() + 60_000; clock.now() < endMs; await pause()) {
      const result = await ask();
      if (result) return result;
    }
    throw new Error(`${what}: not within a minute`);
  }

  private intercept(transport: Transport): void {
    const { self } = transport;
    const [send, setPeers] = [transport.send.bind(transport), transport.setPeers!.bind(transport)];
    transport.send = (to, frame, lane) => {
      if (frame[0] === 0xff) this.exchangeFrames.push(self + to);
      return this.lossyLinks.has(self + to) ? 'queued' : send(to, frame, lane);
    };
    transport.setPeers = (peers) => {
      for (const id of peers.keys()) this.requestedLinks.add(self + id);
      setPeers(peers);
    };
  }

  private async onAny(attempt: (member: Member, call: Call) => Promise<boolean>): Promise<void> {
    await this.until('a successful request', async () => {
      for (const member of this.members.values()) if (await this.call((call) => attempt(member, call))) return true;
      return false;
    });
  }

  private call<T>(use: (call: Call) => Promise<T>): Promise<T> {
    const controller = new AbortController();
    const cancel = this.around.clock.wakeAfter(3_000, () => controller.abort());
    return this.during(use({ signal: controller.signal }).finally(cancel));
  }

  private async during<T>(work: Promise<T>): Promise<T> {
    let isDone = false;
    const done = work.finally(() => (isDone = true));
    done.catch(() => undefined);
    await this.until('a response', () => isDone);
    return done;
  }

  private voters(ids: string) {
    return [...ids].map((id) => ({ id, incarnation: 1, address: this.around.addressOf(id) }));
  }
}

/** Stops c, adds d, and makes d the leader. The others have a quorum, so they elect no leader that c knows. */
export async function addWithoutC(cluster: Cluster): Promise<void> {
  await cluster.stop('c');
  await cluster.start('d', 'join', 'abc');
  await cluster.change('abcd');
  await cluster.lead('d');
  await cluster.write('missed');
}

/**
 * Removes d while it is down. It comes back with valid credentials, and still takes itself for a voter. Returns the
 * members' role changes while it campaigns.
 */
export async function checkRemovedMember(cluster: Cluster): Promise<unknown[]> {
  await cluster.start('d', 'join', 'abc');
  await cluster.change('abcd');
  await cluster.lead('a');
  await cluster.read('d');
  await cluster.stop('d');
  await cluster.change('abc');
  for (const id of 'abc') await cluster.read(id);
  // The leader that removed d keeps trying to notify it for a while.
  await cluster.lead('b');
  await cluster.until('d to be dropped', () => [...'abc'].every((id) => !cluster.peersOf(id).includes('d')));

  const roleChanges: unknown[] = [];
  for (const id of 'abc') cluster.node(id).on('role', (event) => roleChanges.push(event));
  cluster.requestedLinks.clear();
  await cluster.start('d', 'restart', 'abcd');
  await cluster.until(
    'd to ask its peers twice',
    () => cluster.exchangeFrames.filter((link) => link === 'dc').length > 1,
  );
  expect(cluster.node('d').status().counts.framesReceived).toBe(0);
  const elections = roleChanges.splice(0);

  // c misses the addition of e, and learns of it from a, whose outdated configuration file still has d.
  for (const link of ['ac', 'bc', 'ca', 'cb']) cluster.lossyLinks.add(link);
  await cluster.start('e', 'join', 'abc');
  await cluster.change('abce');
  await cluster.lead('e');
  await cluster.write('missed');
  await cluster.stop('a');
  await cluster.start('a', 'restart', 'abcd');
  for (const link of ['ac', 'ca']) cluster.lossyLinks.delete(link);

  // A busy machine can elect b, which c cannot reach.
  const value = await cluster.until('a read on c', async () => {
    if (cluster.node('b').status().role === 'leader') await cluster.lead('e');
    return cluster.tryRead('c');
  });
  expect(value).toBe('missed');
  expect([...cluster.requestedLinks].filter((link) => link.startsWith('c')).sort()).toEqual(['ca', 'cb', 'ce']);
  return elections;
}
