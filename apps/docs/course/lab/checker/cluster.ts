/** One run of the reader's nodes. It performs and records the scheduler's actions, and keeps the clients' state. */
import type { Input, Output } from '@dsys/core';
import { type Frame, named, type SimAction, type SimNode, type TimedAction, World } from '@dsys/sim';
import type { LabNode } from './node.ts';
import type { Plan } from './plan.ts';
import { type Property, type Violation, ViolationError } from './properties.ts';
import { type Command, type LabTypes, nameOf } from './protocol.ts';
import { coreOf, type LabSystem, watcherOf } from './system.ts';

export type Action = Parameters<typeof named>[0];

export class Cluster {
  readonly plan: Plan;
  readonly world: World<LabTypes, Command>;
  /** Before stage 3 there are no crashes, so a save completes at once. */
  readonly isFused: boolean;
  readonly actions: TimedAction[] = [];
  /** The messages that have been sent, and that the scheduler has not yet taken. */
  readonly outbox: Frame[] = [];
  /** All requests so far, without their retries. */
  readonly requests: Command[] = [];
  /** The highest index that any node has applied. */
  highestApplied = 0;
  /** The number of actions before the fault-free phase, once it has begun. */
  recoveryStart: number | null = null;
  /** The number of actions before the request that the fault-free phase is waiting for. */
  requestStart: number | null = null;
  violation: Violation | null = null;

  /** The names of the commands that each node has applied since its start. */
  private readonly applied = new Map<string, Set<string>>();
  private readonly clients = new Map<number, { readonly command: Command; isWaiting: boolean }>();

  constructor(system: LabSystem, plan: Plan) {
    this.plan = plan;
    this.isFused = plan.stage < 3;
    this.world = new World(system, { fused: this.isFused, recordHistory: false });
    this.world.watcher = watcherOf({
      sent: (frame) => this.outbox.push(frame),
      stepped: ({ id }, input, outputs) => this.observe(id, input, outputs),
    });
  }

  /** Starts the nodes, and runs the script until it returns or a property is violated. */
  run(script: (cluster: Cluster) => void): this {
    try {
      this.world.boot();
      this.stopIfUnsafe();
      script(this);
    } catch (error) {
      if (!(error instanceof ViolationError)) throw error;
      this.violation = { property: error.property, text: error.message, line: null };
    }
    return this;
  }

  /** Whether a monitor ended the run, and not a lack of progress. */
  get isUnsafe(): boolean {
    return this.world.violation() !== null;
  }

  node(id: string): SimNode<LabTypes> {
    return this.world.nodes.get(id)!;
  }

  core(id: string): LabNode {
    return coreOf(this.node(id));
  }

  isLeader(id: string): boolean {
    return this.core(id).status!.role === 'leader';
  }

  hasApplied(id: string, command: Command): boolean {
    return this.applied.get(id)!.has(nameOf(command));
  }

  /** Whether the client's latest request has no reply yet. */
  isWaiting(client: number): boolean {
    return this.clients.get(client)?.isWaiting ?? false;
  }

  /** Performs the action, if it is possible. */
  perform(action: SimAction): void {
    if (this.world.tryPerform(action)) this.actions.push({ at: this.world.now, action });
    this.stopIfUnsafe();
  }

  act(action: Action): void {
    this.perform(named(action));
  }

  completeSaves(node: string): void {
    while (this.node(node).flush !== null) this.act({ type: 'flushed', node });
  }

  /** Returns the client's next attempt. In stage 4, a client repeats its request until it has a reply. */
  nextCommand(client: number, op: Command['op']): Command {
    const last = this.clients.get(client);
    if (this.plan.stage === 4 && last?.isWaiting) return last.command;
    const command = { client, seq: (last?.command.seq ?? 0) + 1, op, key: 'k' };
    return op === 'append' ? { ...command, value: `${nameOf(command)} ` } : command;
  }

  private stopIfUnsafe(): void {
    const violation = this.world.violation();
    if (violation !== null) throw new ViolationError(violation.invariant as Property, violation.detail);
  }

  private observe(id: string, input: Input<LabTypes> | null, outputs: readonly Output<LabTypes>[]): void {
    if (input === null) this.applied.set(id, new Set());
    if (input?.type === 'request' && input.command.seq > (this.clients.get(input.command.client)?.command.seq ?? 0)) {
      this.clients.set(input.command.client, { command: input.command, isWaiting: true });
      this.requests.push(input.command);
    }

    for (const output of outputs) {
      if (output.type !== 'event') continue;
      const { event } = output;
      if (event.type === 'apply') {
        this.applied.get(id)!.add(event.name);
        this.highestApplied = Math.max(this.highestApplied, event.index);
      } else if (event.type === 'reply') {
        const client = this.clients.get(event.client);
        if (client?.command.seq === event.seq) client.isWaiting = false;
      }
    }
  }
}
