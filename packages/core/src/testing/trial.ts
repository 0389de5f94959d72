/**
 * A small seeded simulation with in-memory disks, crashes, and delayed, lost or duplicated messages. It ends with a
 * fault-free phase in which pending work completes. Properties observe it through a `Watch`. `@dsys/sim` is the full
 * simulator.
 */
import { InvariantViolation } from '@dsys/codec';
import { below, between, chance, pick, type Random, seededRandom, split } from '@dsys/codec/random';
import type { NodeId } from '@dsys/transport';
import type { ProtocolTypes } from '../protocol/protocol-types.ts';
import type { ProtocolUnderTest } from './protocol-under-test.ts';
import { serialize } from './serialize.ts';
import { TrialNode } from './trial-node.ts';
import { PropertyViolation, type TrialContext, type Watch } from './watch.ts';

/** A violated property and its details. */
export interface Fault {
  readonly property: string;
  readonly what: string;
  readonly cause: unknown;
}

/** Distinctive node IDs, which are unlikely to occur as substrings of other text. */
const NAMES: readonly NodeId[] = ['Ada', 'Barbara', 'Edsger', 'Grace', 'Leslie', 'Nancy', 'Tony'].map((n) => `~${n}~`);
const FAULT_PHASE_MS = 600;
const FAULT_FREE_MS = 400;
/** More timeouts than this at one instant mean that the deadline is stuck. */
const MAX_TIMEOUTS = 16;

/** One simulation run. */
export class Trial<V extends ProtocolTypes> implements TrialContext<V> {
  readonly subject: ProtocolUnderTest<V>;
  readonly watch: Watch<V>;
  readonly nodes: readonly TrialNode<V>[];
  readonly random: Random;
  /** The initial time of every node's clock. */
  readonly startedAt: number;
  now: number;
  isFaultFree = false;
  fault: Fault | null = null;
  appliedCount = 0;
  readonly trace: string[] = [];
  private readonly pace: { readonly message: number; readonly disk: number; readonly crash: number };
  private readonly scheduled: { readonly at: number; readonly act: () => void }[] = [];
  /** The entry applied at each index, for comparing nodes. */
  private readonly entries = new Map<number, string>();

  constructor(subject: ProtocolUnderTest<V>, seed: number, watch: Watch<V> = {}, startedAt = 0) {
    this.subject = subject;
    this.watch = watch;
    this.startedAt = startedAt;
    this.now = startedAt;
    this.random = split(seededRandom(seed), 'trial');
    this.pace = {
      message: pick(this.random, [2, 8, 20]),
      disk: pick(this.random, [2, 8, 20]),
      crash: pick(this.random, [20, 60, 300]),
    };
    this.nodes = NAMES.slice(0, subject.nodeCount ?? 3).map((id) => new TrialNode<V>(id, this));
  }

  get ids(): readonly NodeId[] {
    return this.nodes.map(({ id }) => id);
  }

  /** Runs the simulation, and stops at the first violation. */
  run(): this {
    try {
      for (const node of this.nodes) node.start();
      this.repeatRandomly(20, () => this.ask());
      this.repeatRandomly(this.pace.crash, () => this.crashOne());
      this.runFor(FAULT_PHASE_MS);
      this.isFaultFree = true;
      for (const node of this.nodes) if (node.executor === null) node.start();
      this.runFor(FAULT_FREE_MS);
    } catch (error) {
      const property = error instanceof PropertyViolation ? error.property : 'rules';
      const isOurs = error instanceof PropertyViolation || error instanceof InvariantViolation;
      this.fault = { property, what: isOurs ? error.message : `it threw: ${String(error)}`, cause: error };
    }
    return this;
  }

  at(ms: number, act: () => void): void {
    const at = this.now + ms;
    const behind = this.scheduled.findIndex((other) => other.at > at);
    this.scheduled.splice(behind === -1 ? this.scheduled.length : behind, 0, { at, act });
  }

  diskMs(): number {
    return this.isFaultFree ? 1 : between(this.random, 1, this.pace.disk);
  }

  carry(from: NodeId, to: NodeId, message: V['message']): void {
    this.watch.sent?.(message);
    if (!this.isFaultFree && chance(this.random, 0.05)) return;
    const { protocol } = this.subject;
    const bytes = protocol.encodeMessage(message);
    const arrive = () =>
      this.nodes.find(({ id }) => id === to)?.step({ type: 'receive', from, message: protocol.decodeMessage(bytes) });
    this.at(this.isFaultFree ? 1 : between(this.random, 1, this.pace.message), arrive);
    if (!this.isFaultFree && chance(this.random, 0.1)) this.at(between(this.random, 1, 4 * this.pace.message), arrive);
  }

  /** Checks that every node applies the same entry at this index. */
  decided(index: number, bytes: Uint8Array): void {
    const expected = this.entries.get(index);
    const actual = serialize(bytes);
    if (expected !== undefined && expected !== actual) {
      throw new PropertyViolation('entries', `index ${index} was ${expected}, and is now ${actual}`);
    }
    this.entries.set(index, actual);
  }

  answered(outcome: string): void {
    if (outcome === 'applied' && this.isFaultFree) this.appliedCount++;
  }

  note(line: string): void {
    this.trace.push(`${this.now - this.startedAt} ${line}`);
  }

  private runFor(ms: number): void {
    for (const end = this.now + ms; ;) {
      const wake = Math.min(...this.nodes.map(({ executor }) => executor?.deadline() ?? Infinity));
      const [next] = this.scheduled;
      const at = Math.max(this.now, Math.min(wake, next?.at ?? Infinity));
      if (at > end) break;

      this.now = at;
      if (next !== undefined && next.at <= at) {
        this.scheduled.shift()!.act();
      } else {
        for (const node of this.nodes) this.timeOut(node);
      }

      for (const { executor } of this.nodes) executor?.pump();
    }
  }

  private timeOut(node: TrialNode<V>): void {
    for (let count = 0; node.executor?.timeout(this.now) === true; count++) {
      if (count === MAX_TIMEOUTS) {
        throw new PropertyViolation(
          'deadline',
          `${node.id} keeps requesting a timeout at ${this.now - this.startedAt}`,
        );
      }
    }
  }

  private ask(): void {
    const { random, subject } = this;
    // The trial does not know the leader, so it submits requests to every node.
    for (const node of this.nodes) if (node.executor !== null) node.ask(random, subject);
  }

  private crashOne(): void {
    const node = pick(this.random, this.nodes);
    if (this.isFaultFree || node.executor === null) return;
    this.note(`${node.id} crashes`);
    node.crash(below(this.random, node.disk.inFlight + 1));
    this.at(between(this.random, 1, 40), () => {
      if (node.executor === null) node.start();
    });
  }

  private repeatRandomly(ms: number, act: () => void): void {
    this.at(between(this.random, 1, ms), () => {
      act();
      this.repeatRandomly(ms, act);
    });
  }
}
