/**
 * Runs an `Exchange` as a protocol core and adds termination. A node that has decided cannot simply stop, because
 * others may still need its messages. Instead, it announces its decision:
 *
 *     f + 1 nodes have decided v     at least one is loyal, so decide v too
 *     2f + 1 nodes have decided      f + 1 are loyal and will convince all others, so stop
 *
 * A running node retransmits periodically. A stopped node responds to retransmissions with its decision.
 */
import type { CoreOf, Input, Output, Ref, Rename } from '@dsys/core';
import type { Exchange, ExchangeFrame, ExchangeTypes, NodeContext, Turn } from '../asynchronous/exchange.ts';
import { keyOf } from '../json.ts';
import type { Value } from '../synchronous/rounds.ts';

const RESEND_MS = 1000;

/** Immutable plain data. */
interface NodeState<State, Message, V> {
  /** Null until the node has started the agreement. */
  readonly own: State | null;
  readonly said: readonly Message[];
  /** Decisions by node, this one included. */
  readonly decided: readonly (V | null)[];
  readonly waiting: readonly Ref[];
  readonly resendAt: number;
}

export interface Part<State, Message, V extends Value, Own extends object> extends NodeContext<V, Own> {
  readonly exchange: Exchange<State, Message, V, Own>;
  readonly isRestarted: boolean;
}

type Outputs<Message, V extends Value, Own extends object> = Output<ExchangeTypes<Message, V, Own>>[];

export class ExchangeCore<State, Message, V extends Value, Own extends object>
  implements CoreOf<ExchangeTypes<Message, V, Own>>
{
  private readonly part: Part<State, Message, V, Own>;
  private state: NodeState<State, Message, V>;

  constructor(part: Part<State, Message, V, Own>, state?: NodeState<State, Message, V>) {
    this.part = part;
    const decided = part.options.nodes.map(() => null);
    this.state = state ?? { own: null, said: [], decided, waiting: [], resendAt: 0 };
  }

  step(input: Input<ExchangeTypes<Message, V, Own>>, now: number): Outputs<Message, V, Own> {
    switch (input.type) {
      case 'propose':
        return input.commands.map(({ ref }) => ({ type: 'answer', ref, answer: { outcome: 'no-commands' } }));
      case 'begin':
        return this.ask(input.ref, now);
      case 'receive':
        return this.receive(input.from, input.message, now);
      case 'timeout':
        return this.repeat(now);
      default:
        return [];
    }
  }

  deadline(): number | null {
    return this.state.own === null || this.hasStopped ? null : this.state.resendAt;
  }

  clone(): this {
    return new ExchangeCore(this.part, this.state) as this;
  }

  fingerprint(now: number, rename: Rename = (id) => id): string {
    const { options, me, isRestarted } = this.part;
    const { resendAt, ...state } = this.state;
    const resendInMs = this.deadline() === null ? 0 : resendAt - now;
    return keyOf([options.agreement, options.nodes.map(rename), me, isRestarted, resendInMs, state]);
  }

  private get decision(): V | null {
    return this.state.decided[this.part.me]!;
  }

  private get hasStopped(): boolean {
    return this.decision !== null && this.countOf(this.decision) > 2 * this.part.exchange.maxByzantine;
  }

  private countOf(value: V): number {
    return this.state.decided.filter((each) => each === value).length;
  }

  private ask(ref: Ref, now: number): Outputs<Message, V, Own> {
    if (this.part.isRestarted) return [{ type: 'answer', ref, answer: { outcome: 'restarted' } }];
    if (this.decision !== null) return [{ type: 'answer', ref, answer: { outcome: 'decided', value: this.decision } }];
    this.state = { ...this.state, waiting: [...this.state.waiting, ref] };
    return this.state.own === null ? this.withOutputs(() => this.begin(now)) : [];
  }

  private receive(
    sender: string,
    { agreement, said, decided, repeats }: ExchangeFrame<Message, V>,
    now: number,
  ): Outputs<Message, V, Own> {
    const { options, isRestarted } = this.part;
    const from = options.nodes.indexOf(sender);
    if (from < 0 || isRestarted || agreement !== options.agreement) return [];
    if (this.hasStopped) return repeats ? [this.frameTo(sender, [])] : [];
    return this.withOutputs(() => {
      if (this.state.own === null) this.begin(now);
      // Only the first announcement counts, because a loyal node decides once.
      if (decided !== null && this.state.decided[from] === null) this.decide(from, decided);
      for (const message of said) this.hear(from, message);
    });
  }

  private begin(now: number): void {
    const { exchange, options } = this.part;
    const { resendMs = RESEND_MS } = options;
    this.state = { ...this.state, resendAt: now + resendMs };
    this.take(exchange.begin(this.part));
  }

  private hear(from: number, message: Message): void {
    this.take(this.part.exchange.hear(this.state.own!, from, message, this.part));
  }

  /** Adopts a new state and immediately delivers the node's messages to itself. */
  private take({ state, say }: Turn<State, Message>): void {
    const { exchange, me } = this.part;
    this.state = { ...this.state, own: state, said: say.length === 0 ? this.state.said : [...this.state.said, ...say] };
    const decision = exchange.decision(state);
    if (decision !== null && this.decision === null) this.decide(me, decision);
    // A single node would otherwise advance through rounds forever.
    for (const message of say) if (!this.hasStopped) this.hear(me, message);
  }

  private decide(node: number, value: V): void {
    this.state = { ...this.state, decided: this.state.decided.with(node, value) };
    const { exchange, me } = this.part;
    if (this.decision === null && this.countOf(value) > exchange.maxByzantine) this.decide(me, value);
  }

  /** Runs `act` and returns the outputs for any new messages or decision. */
  private withOutputs(act: () => void): Outputs<Message, V, Own> {
    const { said: before, waiting } = this.state;
    const wasDecided = this.decision !== null;
    act();

    const outputs: Outputs<Message, V, Own> = [];
    const value = this.decision;
    const isNewDecision = value !== null && !wasDecided;
    if (isNewDecision || this.state.said.length > before.length) {
      outputs.push(...this.others().map((to) => this.frameTo(to, this.state.said.slice(before.length))));
    }

    if (!isNewDecision) return outputs;

    this.state = { ...this.state, waiting: [] };
    outputs.push({ type: 'event', event: { type: 'decided', value } });
    for (const ref of waiting) outputs.push({ type: 'answer', ref, answer: { outcome: 'decided', value } });
    return outputs;
  }

  private repeat(now: number): Outputs<Message, V, Own> {
    const { resendMs = RESEND_MS } = this.part.options;
    this.state = { ...this.state, resendAt: now + resendMs };
    return this.others().map((to) => this.frameTo(to, this.state.said, true));
  }

  private others(): string[] {
    return this.part.options.nodes.filter((_, i) => i !== this.part.me);
  }

  private frameTo(to: string, said: readonly Message[], repeats = false): Output<ExchangeTypes<Message, V, Own>> {
    const { agreement } = this.part.options;
    return { type: 'send', to, message: { agreement, said, decided: this.decision, repeats } };
  }
}
