/**
 * Runs three cores in lockstep rounds. A message sent in one round arrives in the next, and writes are instantaneous,
 * so rounds count message delays in the same way for every protocol.
 */
import type { CoreOf, Input, Output, Protocol, ProtocolTypes } from '@dsys/core';

export const IDS = ['n1', 'n2', 'n3'];

/** The cost of one decision. */
export interface Cost {
  readonly messages: number;
  /** Message delays until the client of n1 has its answer. */
  readonly answered: number;
  /** Until all nodes know the decision; null if that waits for a timer. */
  readonly known: number | null;
}

export class Cluster<V extends ProtocolTypes> {
  private readonly cores = new Map<string, CoreOf<V>>();
  private readonly knows: (output: Output<V>) => boolean;
  private sent: { readonly to: string; readonly input: Input<V> }[] = [];
  private position = 0;
  private ref = 0;
  private isAnswered = false;
  private readonly knowing = new Set<string>();

  /** `knows` recognizes the output with which a node reports the decision. */
  constructor(protocol: Protocol<V>, options: V['options'], knows: (output: Output<V>) => boolean) {
    this.knows = knows;
    for (const id of IDS) {
      const past = { id, boot: 1, appliedIndex: 0, nextPosition: 1, snapshots: [], damage: null };
      const { core, outputs } = protocol.recover(options, past, [], 0);
      this.cores.set(id, core);
      this.perform(id, outputs);
    }
  }

  /** Elects n1, in a protocol that has leaders. */
  elect(): void {
    this.step('n1', { type: 'timeout' }, this.cores.get('n1')!.deadline()!);
    while (this.round() > 0);
  }

  /** A client proposes a value to n1. */
  decide(value: Uint8Array): Cost {
    this.isAnswered = false;
    this.knowing.clear();
    this.step('n1', { type: 'propose', commands: [{ ref: ++this.ref, bytes: value }] });
    let [messages, delays, answered, known] = [0, 0, 0, null as number | null];
    for (let arrived = -1; arrived !== 0; delays++) {
      if (this.isAnswered && answered === 0) answered = delays;
      if (this.knowing.size === IDS.length) known ??= delays;
      arrived = this.round();
      messages += arrived;
    }
    if (!this.isAnswered) throw new Error('nothing was decided');
    return { messages, answered, known };
  }

  private step(id: string, input: Input<V>, now = 0): void {
    this.perform(id, this.cores.get(id)!.step(input, now));
  }

  private perform(id: string, outputs: readonly Output<V>[]): void {
    for (const output of outputs) {
      if (this.knows(output)) this.knowing.add(id);
      if (output.type === 'send') {
        const input: Input<V> = { type: 'receive', from: id, message: output.message };
        for (const to of [output.to].flat()) this.sent.push({ to, input });
      } else if (output.type === 'persist') {
        this.step(id, { type: 'persisted', id: output.id, position: ++this.position });
      } else if (output.type === 'apply') {
        if (output.refs.includes(this.ref)) this.isAnswered = true;
        this.step(id, { type: 'applied', index: output.index });
      } else if (output.type === 'answer') this.isAnswered = true;
    }
  }

  /** Delivers all sent messages and returns their number. */
  private round(): number {
    const arriving = this.sent;
    this.sent = [];
    for (const { to, input } of arriving) this.step(to, input);
    return arriving.length;
  }
}
