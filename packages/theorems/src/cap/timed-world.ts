/**
 * A simulation with message delays, for measuring latency. Disks and state machines respond within a millisecond,
 * timers fire on time, and only cut links lose messages.
 *
 *     client at n1 ──► n1 ──delay──► n2        A request to a remote node takes one extra delay in each direction.
 */
import { between, type ProtocolTypes, type Random } from '@dsys/core';
import { describeInvariant, named, type SimNode, type System, type Watcher, World } from '@dsys/sim';
import { TheoremsError } from '../errors.ts';

/** A response: its outcome and value according to the workload, and the protocol's raw `answer`. */
export interface ClientResponse {
  readonly type: 'ok' | 'fail' | 'info';
  readonly value: unknown;
  readonly answer: unknown;
}

interface Due {
  readonly at: number;
  readonly run: () => void;
}

const FLUSH_US = 500;
const APPLY_US = 10;

export class TimedWorld<V extends ProtocolTypes, Op> implements Watcher<V> {
  readonly world: World<V, Op>;
  readonly delayUs: number;
  /** Pending events, sorted by time. */
  private readonly eventQueue: Due[] = [];
  private readonly waiting = new Map<number, (response: ClientResponse) => void>();
  /** Source of random extra delays, or null for a constant delay. */
  private readonly random: Random | null;
  private stepsLeft: number;
  private readonly maxSteps: number;
  private clients = 0;
  private answer: unknown = null;

  constructor(system: System<V, Op>, delayMs: number, maxSteps: number, random: Random | null) {
    this.delayUs = Math.round(delayMs * 1_000);
    this.maxSteps = maxSteps;
    this.stepsLeft = maxSteps;
    this.random = random;

    const workload = system.workload!;

    const outcome: typeof workload.outcome = (op, answer, machine) => {
      this.answer = answer;
      return workload.outcome(op, answer, machine);
    };

    // Disable monitors, which would end the run at the stale response that is being demonstrated.
    const watched = { ...system, monitors: [], workload: { ...workload, outcome } };
    this.world = new World<V, Op>(watched, { network: 'unnamed', recordHistory: false });
    this.world.watcher = this;
    this.world.boot();
  }

  get nowMs(): number {
    return this.world.now / 1_000;
  }

  /** Cuts all links between these nodes and the others, and heals all other links. */
  part(side: ReadonlySet<string>): void {
    const ids = [...this.world.nodes.keys()];
    for (const from of ids) {
      for (const to of ids) {
        if (from !== to) {
          this.world.perform(named({ type: side.has(from) === side.has(to) ? 'heal' : 'cut', from, to }));
        }
      }
    }
  }

  /** Sends a request to a node. If the node never responds, `then` is never called. */
  ask(node: string, op: Op, then: (response: ClientResponse) => void): void {
    const client = ++this.clients;
    this.waiting.set(client, then);
    this.world.ask(this.world.nodes.get(node)!, client, op);
  }

  after(us: number, run: () => void): void {
    const at = this.world.now + us;
    let place = this.eventQueue.length;
    while (place > 0 && this.eventQueue[place - 1]!.at > at) place--;
    this.eventQueue.splice(place, 0, { at, run });
  }

  /** Runs the simulation until the predicate is true. */
  until(isOver: () => boolean): void {
    while (!isOver()) this.next();
  }

  private next(): void {
    const { world, eventQueue } = this;
    if (this.stepsLeft-- === 0) {
      throw new TheoremsError(
        'too-many-steps',
        `The simulation did not finish within ${this.maxSteps} steps. Raise maxSteps, or check for a livelock.`,
      );
    }

    let [first, firstUs]: [SimNode<V> | null, number] = [null, eventQueue[0]?.at ?? Number.POSITIVE_INFINITY];
    for (const node of world.nodes.values()) {
      const deadline = node.isUp ? node.deadline() : null;
      if (deadline === null || node.whenUs(deadline) >= firstUs) continue;
      first = node;
      firstUs = Math.max(world.now, node.whenUs(deadline));
    }

    world.advance(firstUs);
    if (first === null) {
      eventQueue.shift()!.run();
    } else {
      world.maybeTimeout(first);
    }

    const broken = world.violation();
    if (broken !== null) {
      throw new TheoremsError(
        'broken-invariant',
        `The invariant "${describeInvariant(broken.invariant)}" is violated: ${broken.detail}`,
      );
    }
  }

  // ---- Watcher callbacks ----

  sent(frame: Parameters<Watcher<V>['sent']>[0]): void {
    const { random, delayUs } = this;
    // Delay one message in three, so that slow replicas lag after a write has been acknowledged.
    const times = random === null || between(random, 1, 3) > 1 ? 1 : between(random, 2, 8);
    this.after(delayUs * times, () => {
      if (this.world.canDeliver(frame)) this.world.deliver(frame);
    });
  }

  flushing(node: SimNode<V>): void {
    this.complete('flushed', node, FLUSH_US);
  }

  applying(node: SimNode<V>): void {
    this.complete('applied', node, APPLY_US);
  }

  owing(node: SimNode<V>): void {
    this.complete('snapshot', node, FLUSH_US);
  }

  /** Nothing to do, because deadlines are read before each step. */
  stepped(): void {
    return undefined;
  }

  answered({ client }: { readonly client: number }, type: ClientResponse['type'], value: unknown): void {
    const then = this.waiting.get(client);
    this.waiting.delete(client);
    then?.({ type, value: value ?? null, answer: this.answer });
  }

  private complete(what: 'flushed' | 'applied' | 'snapshot', node: SimNode<V>, us: number): void {
    this.after(us, () => {
      // A snapshot task cannot complete while a flush is pending, so retry it later.
      if (node.owes(what)) {
        this.world.complete(what, node);
      } else {
        this.complete(what, node, us);
      }
    });
  }
}
