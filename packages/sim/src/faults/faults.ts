/**
 * Fault injection. Each kind of fault recurs on its own random stream, affects a node or a link, and is reverted after
 * a random duration. The run ends with a fault-free recovery phase, in which the system must converge.
 */
import { below, between, pick, type Random, shuffle, split } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { Links } from '../scheduler/links.ts';
import type { ScheduledNode, ScheduledWorld } from '../scheduler/scheduled.ts';
import { named, type SimAction } from '../world/action.ts';
import type { Profile, Recurring } from './profile.ts';

interface FaultPlanOptions<N extends ScheduledNode> {
  readonly world: Pick<ScheduledWorld<N>, 'now' | 'nodes' | 'network'>;
  readonly links: Links<unknown>;
  readonly profile: Profile;
  readonly random: Random;
  /** Schedules a callback, which is skipped if the recovery phase has started by then. */
  readonly later: (inUs: number, run: () => void) => void;
  /** Schedules a callback that also runs in the recovery phase. */
  readonly repair: (inUs: number, run: () => void) => void;
  readonly perform: (action: SimAction) => boolean;
  /** Releases the frames that a stalled link has buffered. */
  readonly releaseFrames: (held: readonly unknown[]) => void;
  /** Returns whether a lasting fault keeps the node down. */
  readonly isDead: (id: NodeId) => boolean;
}

const AFTER_FLUSH = 'crash after a flush';

/** Schedules and applies the faults of one profile. */
export class FaultPlan<N extends ScheduledNode> {
  private readonly options: FaultPlanOptions<N>;
  private readonly happened = new Map<string, number>();
  private readonly hungUntil = new Map<N, number>();
  private victims: readonly NodeId[] = [];
  /** Nodes that stay down in the recovery phase. */
  private away: readonly NodeId[] = [];
  private readonly leftByFailure: Random;
  /** A pending crash, which hits the node that completes the `left`-th flush from now. */
  private afterFlush: { left: number; readonly forUs: number } | null = null;

  constructor(options: FaultPlanOptions<N>) {
    this.options = options;
    this.leftByFailure = split(options.random, 'left by a failure');
    this.victims = shuffle(split(options.random, 'victims'), [...options.world.nodes.keys()]);
  }

  /** Gives each node's clock a random drift and offset. */
  setClocks(random: Random): void {
    const { world, profile } = this.options;
    if (profile.driftPpm === 0) return;
    for (const node of world.nodes.values()) {
      node.ppm = between(random, -profile.driftPpm, profile.driftPpm);
      node.offsetUs = below(random, 1_000_000_000);
    }
    this.count('clocks that differ');
  }

  /** Schedules the first fault of each kind. */
  begin(): void {
    const { profile } = this.options;
    this.recur('crash', profile.crash, (random, forUs) => this.crash(random, forUs));
    this.recur(AFTER_FLUSH, profile.crashAfterFlush, (random, forUs) => this.crashAfterFlush(random, forUs));
    this.recur('partition', profile.partition, (random, forUs) => this.partition(random, forUs));
    this.recur('pause', profile.pause, (random, forUs) => this.toggle(random, forUs, 'pause', 'resume'));
    this.recur('suspension', profile.suspension ?? null, (random, forUs) =>
      this.toggle(random, forUs, 'pause', 'wake'),
    );
    this.recur('full disk', profile.fullDisk, (random, forUs) => this.toggle(random, forUs, 'full', 'roomy'));
    this.recur('hung disk', profile.hungDisk, (random, forUs) => this.hang(random, forUs));
    this.recur('I/O error', profile.ioError, (random) => this.failDisk(random));
    this.recur('clock jump', profile.jump, (random) => this.jump(random));
    this.recur('stalled link', profile.stalledLink, (random, forUs) => this.stall(random, forUs));
    this.recur('slow link', profile.slowLink, (random, forUs) => this.slowDown(random, forUs));
    this.recur('wiped disk', profile.wipe, (random, forUs) => this.wipe(random, forUs));
    this.recur('rot', profile.rot, (random) => this.rot(random));
  }

  /** Starts the recovery phase: heals links, frees disks, and restarts all nodes except the `away` nodes. */
  makePeace(): void {
    const { world, perform, repair, links, releaseFrames, random, profile } = this.options;
    this.away = shuffle(split(random, 'away'), [...world.nodes.keys()]).slice(0, profile.away);
    this.hungUntil.clear();
    this.afterFlush = null;
    releaseFrames(links.makePeace());

    for (const link of world.network.cutLinks()) {
      const [from, to] = link.split('>') as [string, string];
      perform(named({ type: 'heal', from, to }));
    }

    for (const node of world.nodes.values()) {
      if (this.away.includes(node.id)) {
        perform(named({ type: 'crash', node: node.id, survivors: 0 }));
        this.count('away for good');
        continue;
      }
      perform(named({ type: 'roomy', node: node.id }));
      if (node.state === 'paused') perform(named({ type: 'resume', node: node.id }));
      if (node.state === 'failed') perform(named({ type: 'crash', node: node.id, survivors: 0 }));
      // Each restart is a separate event, so that its effects finish before the next one.
      if (node.state === 'down') repair(0, () => perform(named({ type: 'restart', node: node.id })));
    }
  }

  /** Returns how much longer the node's disk hangs, in microseconds. */
  hangOf(node: N): number {
    return Math.max(0, (this.hungUntil.get(node) ?? 0) - this.options.world.now);
  }

  /** Called after a node has completed a flush and sent the messages that depended on it. */
  flushed(node: N): void {
    const { afterFlush } = this;
    if (afterFlush === null || !node.isUp || --afterFlush.left > 0) return;
    this.afterFlush = null;
    // A separate event, so that promises resolved by the flush run before the crash.
    this.options.later(0, () => {
      if (!node.isUp) return;
      this.crashFor(node, 0, afterFlush.forUs, 'restart');
      this.count(AFTER_FLUSH);
    });
  }

  /** Crashes and restarts a node whose disk has failed. Records of the failed write may survive. */
  restartSoon(node: N): void {
    const { perform, repair, isDead } = this.options;
    const survivors = below(this.leftByFailure, node.disk.inFlight + 1);
    perform(named({ type: 'crash', node: node.id, survivors }));
    repair(10_000, () => {
      if (!this.away.includes(node.id) && !isDead(node.id)) perform(named({ type: 'restart', node: node.id }));
    });
  }

  count(kind: string): void {
    this.happened.set(kind, (this.happened.get(kind) ?? 0) + 1);
  }

  counts(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.happened);
  }

  private recur(kind: string, recurring: Recurring | null, strike: (random: Random, forUs: number) => boolean): void {
    if (recurring === null) return;
    const random = split(this.options.random, kind);
    const again = () => {
      this.options.later(between(random, ...recurring.everyUs), () => {
        if (strike(random, between(random, ...recurring.forUs))) this.count(kind);
        again();
      });
    };
    again();
  }

  /** A paused node can crash too, and then never finishes its pending work. */
  private crash(random: Random, forUs: number): boolean {
    const node = this.some(random, ({ isUp, state }) => isUp || state === 'paused');
    return node !== null && this.crashFor(node, below(random, node.disk.inFlight + 1), forUs, 'restart');
  }

  /** Returns false because the fault is counted only when the crash happens. */
  private crashAfterFlush(random: Random, forUs: number): boolean {
    this.afterFlush = { left: between(random, 1, 4), forUs };
    return false;
  }

  private crashFor(node: N, survivors: number, forUs: number, then: 'restart' | 'wipe'): boolean {
    const { perform, later } = this.options;
    if (node.state === 'paused') this.count('crash of a paused node');
    perform(named({ type: 'crash', node: node.id, survivors }));
    later(forUs, () => perform(named({ type: then, node: node.id })));
    return true;
  }

  /** Isolates one node, splits the cluster in half, cuts one direction only, or leaves one node as a bridge. */
  private partition(random: Random, forUs: number): boolean {
    const { world, perform, later } = this.options;
    const ids = shuffle(random, [...world.nodes.keys()]);
    if (ids.length < 2) return false;

    const shape = pick(random, ['alone', 'halves', 'one way', 'bridge'] as const);
    const size = shape === 'alone' || shape === 'one way' ? 1 : Math.max(1, Math.floor(ids.length / 2));
    const left = ids.slice(0, size);
    const right = shape === 'bridge' ? ids.slice(size + 1) : ids.slice(size);
    const links = left.flatMap((a) =>
      right.flatMap((b) =>
        shape === 'one way'
          ? [[a, b]]
          : [
              [a, b],
              [b, a],
            ],
      ),
    );

    for (const [from, to] of links) perform(named({ type: 'cut', from: from!, to: to! }));
    later(forUs, () => {
      for (const [from, to] of links) perform(named({ type: 'heal', from: from!, to: to! }));
    });
    return links.length > 0;
  }

  private toggle(random: Random, forUs: number, on: 'pause' | 'full', off: 'resume' | 'wake' | 'roomy'): boolean {
    const node = this.randomRunningNode(random);
    if (node === null) return false;
    const { perform, later } = this.options;
    perform(named({ type: on, node: node.id }));
    later(forUs, () => perform(named({ type: off, node: node.id })));
    return true;
  }

  private hang(random: Random, forUs: number): boolean {
    const node = this.randomRunningNode(random);
    if (node === null) return false;
    this.hungUntil.set(node, this.options.world.now + forUs);
    return true;
  }

  private failDisk(random: Random): boolean {
    const node = this.randomRunningNode(random);
    if (node === null) return false;
    this.options.perform(named({ type: 'ioError', node: node.id }));
    return true;
  }

  private jump(random: Random): boolean {
    const node = this.randomRunningNode(random);
    const { jump } = this.options.profile;
    if (node === null || jump === null) return false;
    this.options.perform(named({ type: 'jump', node: node.id, ms: between(random, ...jump.ms) }));
    return true;
  }

  private stall(random: Random, forUs: number): boolean {
    const { links, later, releaseFrames } = this.options;
    const chosen =
      this.options.profile.stalledLink?.ofNode === true ? this.linksOfRandomNode(random) : [this.randomLink(random)];
    const stalled = chosen.filter((link) => link !== null && links.stall(...link));
    if (stalled.length === 0) return false;
    later(forUs, () => {
      for (const link of stalled) releaseFrames(links.release(...link!));
    });
    return true;
  }

  private slowDown(random: Random, forUs: number): boolean {
    const link = this.randomLink(random);
    const { slowLink } = this.options.profile;
    if (link === null || slowLink === null) return false;
    this.options.links.slowDown(...link, between(random, ...slowLink.byUs), this.options.world.now + forUs);
    return true;
  }

  private wipe(random: Random, forUs: number): boolean {
    const node = this.randomVictim(random, this.options.profile.wipe);
    return node !== null && this.crashFor(node, 0, forUs, 'wipe');
  }

  /**
   * Corrupts a record that the log has marked as durable. Corruption after the marker is indistinguishable from a torn
   * write.
   */
  private rot(random: Random): boolean {
    const node = this.randomVictim(random, this.options.profile.rot);
    if (node === null) return false;
    const { firstPosition, recordedPosition } = node.disk.status();
    if (recordedPosition < firstPosition) return false;
    const position = between(random, firstPosition, recordedPosition);
    return this.options.perform(named({ type: 'rot', node: node.id, position }));
  }

  private randomRunningNode(random: Random): N | null {
    return this.some(random, ({ isUp }) => isUp);
  }

  /** Disk loss always affects the same few nodes, so that the other nodes keep their data. */
  private randomVictim(random: Random, damage: Profile['wipe']): N | null {
    const ids = this.victims.slice(0, damage?.nodes ?? 0);
    return this.some(random, ({ id, isUp, state }) => ids.includes(id) && (isUp || state === 'paused'));
  }

  private some(random: Random, isEligible: (node: N) => boolean): N | null {
    const eligible = [...this.options.world.nodes.values()].filter(isEligible);
    return eligible.length === 0 ? null : pick(random, eligible);
  }

  /** Returns all links to and from a random running node. */
  private linksOfRandomNode(random: Random): (readonly [from: NodeId, to: NodeId])[] {
    const node = this.randomRunningNode(random);
    const others = [...this.options.world.nodes.keys()].filter((id) => node !== null && id !== node.id);
    return others.flatMap((id) => [[id, node!.id] as const, [node!.id, id] as const]);
  }

  private randomLink(random: Random): readonly [from: NodeId, to: NodeId] | null {
    const ids = [...this.options.world.nodes.keys()];
    if (ids.length < 2) return null;
    const [from, to] = shuffle(random, ids);
    return [from!, to!];
  }
}
