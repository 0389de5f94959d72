/**
 * A simulation without random faults: frames arrive in order, disks respond, and timers fire on time. Each action takes
 * 0.1 ms and is recorded for replay.
 */
import type { ProtocolTypes } from '@dsys/core';
import {
  describeInvariant,
  named,
  type Run,
  runOf,
  type SimAction,
  type System,
  type TimedAction,
  World,
} from '@dsys/sim';
import { TheoremsError } from '../errors.ts';

const STEP_US = 100;

/** A response: its outcome and value according to the workload, and the protocol's raw `answer`. */
export interface ClientResponse {
  readonly type: 'ok' | 'fail' | 'info';
  readonly value: unknown;
  readonly answer: unknown;
}

export class FaultFreeWorld<V extends ProtocolTypes, Op> {
  readonly world: World<V, Op>;
  private readonly actions: TimedAction[] = [];
  private readonly maxSteps: number;
  private clients = 0;
  private answer: unknown = null;

  constructor(system: System<V, Op>, maxSteps: number) {
    this.maxSteps = maxSteps;
    const { workload } = system;

    // Disable monitors, which would end the run at the stale response that is being demonstrated.
    this.world = new World<V, Op>({
      ...system,
      monitors: [],
      ...(workload !== undefined && {
        workload: {
          ...workload,
          outcome: (op, answer, machine) => {
            this.answer = answer;
            return workload.outcome(op, answer, machine);
          },
        },
      }),
    }).boot();
  }

  /** Cuts all links between these nodes and the others, in both directions. */
  part(side: ReadonlySet<string>): void {
    const ids = [...this.world.nodes.keys()];
    for (const from of ids) {
      for (const to of ids) if (side.has(from) !== side.has(to)) this.perform(named({ type: 'cut', from, to }));
    }
  }

  /** Sends a request and waits for the response. Returns null on timeout. */
  ask(node: string, op: Op, clientTimeoutMs: number): ClientResponse | null {
    const client = ++this.clients;
    this.perform(named({ type: 'ask', node, client, op }));
    const until = this.world.now + clientTimeoutMs * 1000;
    for (;;) {
      const last = this.world.history().findLast(({ process }) => process === client);
      if (last !== undefined && last.type !== 'invoke') {
        return { type: last.type, value: last.value ?? null, answer: this.answer };
      }
      if (!this.runNextAction(until)) return null;
    }
  }

  /** Runs the simulation for this many milliseconds. */
  wait(ms: number): void {
    const until = this.world.now + Math.round(ms * 1000);
    while (this.runNextAction(until));
  }

  run(): Run {
    const options = { fused: false, clocks: {} };
    return runOf(this.world.system, { seed: null, options, actions: this.actions, violation: null });
  }

  /** Performs the next action. Returns false if there is none before `untilUs`. */
  private runNextAction(untilUs: number): boolean {
    const { world } = this;
    const [timer, dueUs] = this.nextTimer();
    const next = dueUs <= world.now ? timer : (this.nextWork() ?? timer);
    const at = next === timer ? Math.max(dueUs, world.now) : world.now;
    if (next === null || at >= untilUs) {
      if (untilUs > world.now) world.advance(untilUs);
      return false;
    }

    world.advance(at);
    this.perform(next);
    return true;
  }

  private nextTimer(): [SimAction | null, number] {
    let found: SimAction | null = null;
    let first = Number.POSITIVE_INFINITY;
    for (const node of this.world.nodes.values()) {
      const deadline = node.isUp ? node.deadline() : null;
      if (deadline === null || node.whenUs(deadline) >= first) continue;
      first = node.whenUs(deadline);
      found = named({ type: 'timeout', node: node.id });
    }
    return [found, first];
  }

  /** Disks and state machines first, then the oldest frame. Frames on a cut link are lost. */
  private nextWork(): SimAction | null {
    const { world } = this;
    for (const node of world.nodes.values()) {
      for (const type of ['flushed', 'applied', 'snapshot'] as const) {
        if (node.isUp && node.owes(type)) return named({ type, node: node.id });
      }
    }
    const [oldest] = [...world.network.inOrder()].sort((a, b) => a.number - b.number);
    if (oldest === undefined) return null;
    return named({ type: world.canDeliver(oldest) ? 'deliver' : 'drop', frame: oldest.id });
  }

  private perform(action: SimAction): void {
    const { world, actions } = this;
    if (actions.length >= this.maxSteps) {
      throw new TheoremsError(
        'too-many-steps',
        `The simulation did not finish within ${this.maxSteps} steps. Raise maxSteps, or check for a livelock.`,
      );
    }

    actions.push({ at: world.now, action });
    world.perform(action);
    world.advance(world.now + STEP_US);

    const broken = world.violation();
    if (broken !== null) {
      throw new TheoremsError(
        'broken-invariant',
        `The invariant "${describeInvariant(broken.invariant)}" is violated: ${broken.detail}`,
      );
    }
  }
}
