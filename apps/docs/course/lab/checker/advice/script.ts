/** Three of the reader's nodes, driven by a script. Each has its own clock, and receives only what the script delivers. */
import type { Input, Output } from '@dsys/core';
import { Choices } from '../choices.ts';
import { LabNode } from '../node.ts';
import type { Command, LabTypes, Status } from '../protocol.ts';
import type { Subject } from '../system.ts';

export const NODES = ['n1', 'n2', 'n3'] as const;
export type NodeId = (typeof NODES)[number];

/** Three times the longest election timeout that the lab allows. */
export const LONG_MS = 3_000;
const MAX_DELIVERIES = 200;

export interface Sent {
  readonly from: NodeId;
  readonly to: string;
  readonly json: string;
  /** The time on the sender's clock. */
  readonly atMs: number;
  /** The sender's durable state at that moment. */
  readonly saved: string;
}

/** Ends a script whose situation did not arise, for example because an extension such as pre-vote prevents it. */
export class Inconclusive extends Error {}

export function assume(condition: boolean): asserts condition {
  if (!condition) throw new Inconclusive();
}

/** The same calls always have the same effects, so two scripts that differ in one message show that message's effect. */
export class Script {
  private readonly subject: Subject;
  private readonly cores = new Map<NodeId, LabNode>();
  private readonly clocksMs = { n1: 0, n2: 0, n3: 0 };
  private readonly disks = { n1: 'null', n2: 'null', n3: 'null' };

  constructor(subject: Subject) {
    this.subject = subject;
    for (const id of NODES) this.restart(id);
  }

  /** Starts the node from this saved state. */
  restart(id: NodeId, saved: string = this.disks[id]): void {
    const { program, spend } = this.subject;
    const choices = new Choices(0, id);
    const random = (): number => choices.fraction();
    const core = new LabNode({ program, spend, id, nodes: NODES, saved, print: null, random });
    this.cores.set(id, core);
    this.disks[id] = saved;
    this.perform(id, core.start(this.now(id)));
  }

  status(id: NodeId): Status {
    return this.cores.get(id)!.status!;
  }

  applied(id: NodeId): number {
    return this.cores.get(id)!.applied;
  }

  now(id: NodeId): number {
    return this.clocksMs[id];
  }

  /** Delivers those of the messages that are addressed to the node, and returns what it sends. */
  deliver(messages: readonly Sent[], id: NodeId): Sent[] {
    return messages
      .filter(({ to }) => to === id)
      .flatMap(({ from, json }) => this.step(id, { type: 'receive', from, message: json }));
  }

  /** Delivers the messages within the group, and then all that they cause. Returns all of them. */
  exchange(messages: readonly Sent[], group: readonly NodeId[]): Sent[] {
    const queue = [...messages];
    for (const message of queue) {
      assume(queue.length <= MAX_DELIVERIES);
      queue.push(...group.flatMap((id) => this.deliver([message], id)));
    }
    return queue;
  }

  request(id: NodeId, command: Command): Sent[] {
    return this.step(id, { type: 'request', command });
  }

  /** Fires the node's timers for this long, or until `isDone`. Returns what the node sends. */
  wait(id: NodeId, ms: number, isDone: (sent: readonly Sent[]) => boolean = () => false): Sent[] {
    const endMs = this.now(id) + ms;
    const sent: Sent[] = [];
    while (!isDone(sent)) {
      const deadline = this.cores.get(id)!.deadline() ?? Number.POSITIVE_INFINITY;
      this.clocksMs[id] = Math.min(deadline, endMs);
      if (deadline > endMs) break;
      sent.push(...this.step(id, { type: 'timeout' }));
    }
    return sent;
  }

  /** Returns the next messages that the node sends from a timer. */
  nextBroadcast(id: NodeId): Sent[] {
    return this.wait(id, LONG_MS, (sent) => sent.length > 0);
  }

  /** Lets the node become a candidate of its next term, and returns its requests for votes. */
  campaign(id: NodeId): Sent[] {
    const { term } = this.status(id);
    let sent = this.nextBroadcast(id);

    // With pre-vote, a peer must agree first.
    const polls = sent;
    for (const peer of NODES) {
      if (peer !== id && this.status(id).term === term) sent = this.deliver(this.deliver(polls, peer), id);
    }

    assume(this.status(id).role === 'candidate' && this.status(id).term === term + 1);
    return sent;
  }

  /** Makes the node the leader with one other vote, and returns what it sends at once. */
  elect(id: NodeId, voter: NodeId): Sent[] {
    const sent = this.deliver(this.deliver(this.campaign(id), voter), id);
    assume(this.status(id).role === 'leader');
    // The shortest timer takes 1 ms.
    return [...sent, ...this.wait(id, 1)];
  }

  private step(id: NodeId, input: Input<LabTypes>): Sent[] {
    return this.perform(id, this.cores.get(id)!.step(input, this.now(id)));
  }

  /** Completes each save at once. */
  private perform(id: NodeId, outputs: readonly Output<LabTypes>[]): Sent[] {
    assume(this.cores.get(id)!.violation === null);
    return outputs.flatMap((output): Sent[] => {
      if (output.type === 'send') {
        return [{ from: id, to: String(output.to), json: output.message, atMs: this.now(id), saved: this.disks[id] }];
      }
      if (output.type !== 'persist') return [];
      this.disks[id] = output.writes;
      return this.step(id, { type: 'persisted', id: output.id, position: 0 });
    });
  }
}
