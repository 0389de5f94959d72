/**
 * A protocol in rounds as a core. Rounds are time: the first begins when a node is asked to, or hears another begin, and each
 * lasts `roundMs`.
 *
 *     node 0   ├─ round 1 ─┼─ round 2 ─┼─ …        All begin within one message delay of each other. So a round that is
 *     node 1     ├─ round 1 ─┼─ round 2 ─┼─ …      longer than two delays has room for all that was said in it.
 *
 * A message of a later round waits, one of an earlier round is late and counts as never said. A node that is late too
 * often is a traitor to the others, however loyal: that is why real systems don't agree like this across a network.
 */
import type { CoreOf, Input, Output, Ref, Rename } from '@dsys/core';
import { keyOf } from '../plain.js';
import type { Rounds, Signature, Value } from '../rounds.js';
import type { Keys, RoundFrame, RoundsOptions, RoundsTypes } from './types.js';

/** Plain data, replaced and never changed. */
interface NodeState<State, Message, V> {
  readonly general: State;
  /** 0 before the first, one more than there are after the last. */
  readonly round: number;
  readonly beganAt: number;
  /** Frames of this round and later ones, by round and sender: one of each. */
  readonly frames: Readonly<Record<string, readonly Message[]>>;
  /** Signatures that were heard and are right, by signer and text: they are sent on with the messages that carry them. */
  readonly signatures: Readonly<Record<string, string>>;
  readonly waiting: readonly Ref[];
  readonly decision: V | null;
}

export interface Part<State, Message, V extends Value> {
  readonly protocol: Rounds<State, Message, V>;
  readonly keys: Keys | null;
  readonly options: RoundsOptions<V>;
  readonly me: number;
  readonly isRestarted: boolean;
}

export class RoundsCore<State, Message, V extends Value> implements CoreOf<RoundsTypes<Message, V>> {
  private readonly part: Part<State, Message, V>;
  private state: NodeState<State, Message, V>;

  constructor(part: Part<State, Message, V>, state?: NodeState<State, Message, V>) {
    const { protocol, options, me } = part;
    this.part = part;
    this.state = state ?? {
      general: protocol.begin(me, this.inputOf(part), options.nodes.length),
      ...{ round: 0, beganAt: 0, frames: {}, signatures: {}, waiting: [], decision: null },
    };
  }

  step(input: Input<RoundsTypes<Message, V>>, now: number): Output<RoundsTypes<Message, V>>[] {
    switch (input.type) {
      case 'propose':
        return input.commands.map(({ ref }) => ({ type: 'answer', ref, answer: { outcome: 'no-commands' } }));
      case 'begin':
        return this.ask(input.ref, now);
      case 'receive':
        return this.receive(input.from, input.message, now);
      case 'timeout':
        return this.endRound();
      default:
        return [];
    }
  }

  deadline(): number | null {
    const { round, beganAt } = this.state;
    return round === 0 || this.isOver ? null : beganAt + round * this.part.options.roundMs;
  }

  clone(): this {
    return new RoundsCore(this.part, this.state) as this;
  }

  fingerprint(now: number, rename: Rename = (id) => id): string {
    const { options, me, isRestarted } = this.part;
    const nodes = options.nodes.map(rename);
    // Signatures hold the names of nodes, and follow from what was signed.
    const { beganAt, signatures, ...state } = this.state;
    const signed = Object.keys(signatures).sort();
    const since = state.round === 0 || this.isOver ? 0 : beganAt - now;
    return keyOf([options.agreement, nodes, me, isRestarted, since, signed, state]);
  }

  private get isOver(): boolean {
    return this.state.round > this.part.protocol.rounds;
  }

  private inputOf({ protocol, options, me }: Part<State, Message, V>): V {
    const isTold = protocol.commander === undefined || protocol.commander === me;
    return isTold ? options.input : (protocol.values?.[0] ?? (0 as V));
  }

  private ask(ref: Ref, now: number): Output<RoundsTypes<Message, V>>[] {
    const { decision } = this.state;
    if (this.part.isRestarted) return [{ type: 'answer', ref, answer: { outcome: 'restarted' } }];
    if (decision !== null) return [{ type: 'answer', ref, answer: { outcome: 'decided', value: decision } }];
    this.state = { ...this.state, waiting: [...this.state.waiting, ref] };
    return this.state.round === 0 ? this.begin(now) : [];
  }

  private begin(now: number): Output<RoundsTypes<Message, V>>[] {
    this.state = { ...this.state, beganAt: now, round: 1 };
    return this.speak();
  }

  private receive(sender: string, frame: RoundFrame<Message>, now: number): Output<RoundsTypes<Message, V>>[] {
    const { options, protocol, isRestarted } = this.part;
    const from = options.nodes.indexOf(sender);
    const { agreement, round } = frame;
    if (from < 0 || isRestarted || agreement !== options.agreement || round < 1 || round > protocol.rounds) return [];
    const outputs = this.state.round === 0 ? this.begin(now) : [];
    if (round < this.state.round) return [...outputs, { type: 'event', event: { type: 'late', from: sender, round } }];
    const place = `${round} ${from}`;
    // The first frame counts: a second one of the same round is a traitor's.
    if (Object.hasOwn(this.state.frames, place)) return outputs;
    const { said, signatures } = this.verified(frame);
    this.state = { ...this.state, signatures, frames: { ...this.state.frames, [place]: said } };
    return outputs;
  }

  private endRound(): Output<RoundsTypes<Message, V>>[] {
    const { protocol, options } = this.part;
    const { round, frames, waiting } = this.state;
    if (round === 0 || this.isOver) return [];
    const heard = options.nodes.map((_, from) => frames[`${round} ${from}`] ?? []);
    const later = Object.entries(frames).filter(([place]) => !place.startsWith(`${round} `));
    const general = protocol.hear(this.state.general, round, heard);
    this.state = { ...this.state, general, round: round + 1, frames: Object.fromEntries(later) };
    if (round < protocol.rounds) return this.speak();
    const value = protocol.decide(general);
    this.state = { ...this.state, decision: value, waiting: [] };
    return [
      { type: 'event', event: { type: 'decided', value } },
      ...waiting.map((ref) => ({ type: 'answer', ref, answer: { outcome: 'decided', value } }) as const),
    ];
  }

  private speak(): Output<RoundsTypes<Message, V>>[] {
    const { protocol, options, me } = this.part;
    const { general, round } = this.state;
    return options.nodes.flatMap((to, i) => {
      if (i === me) return [];
      const said = protocol.say(general, round, i);
      const signatures = said.flatMap((message) => this.signed(message));
      return [{ type: 'send', to, message: { agreement: options.agreement, round, said, signatures } }] as const;
    });
  }

  private signed(message: Message): string[] {
    const { protocol, keys, options, me } = this.part;
    return (protocol.signatures?.(message) ?? []).map((signature) => {
      if (signature.by === me) return keys!.sign(options.nodes[me]!, this.textOf(signature));
      return this.state.signatures[nameOf(signature)] ?? '';
    });
  }

  /** The messages whose signatures are all right, and these signatures beside those that are known. */
  private verified({
    said,
    signatures,
  }: RoundFrame<Message>): Pick<RoundFrame<Message>, 'said'> & Pick<NodeState<State, Message, V>, 'signatures'> {
    const { protocol, keys, options } = this.part;
    const known = { ...this.state.signatures };
    if (protocol.signatures === undefined) return { said, signatures: known };
    let next = 0;
    const sound = said.filter((message) => {
      const named = protocol.signatures!(message).map((signature) => ({ signature, bytes: signatures[next++] ?? '' }));
      const isRight = named.every(({ signature, bytes }) => {
        // `nodes['0']` is there too: then one signer would count as two, 0 and '0'.
        const by = typeof signature.by === 'number' ? options.nodes[signature.by] : undefined;
        return (
          by !== undefined && (known[nameOf(signature)] === bytes || keys!.verify(by, this.textOf(signature), bytes))
        );
      });
      if (isRight) for (const { signature, bytes } of named) known[nameOf(signature)] = bytes;
      return isRight;
    });
    return { said: sound, signatures: known };
  }

  /** A signature belongs to one agreement, or an order of yesterday could be given again. */
  private textOf({ text }: Signature): string {
    return JSON.stringify([this.part.options.agreement, text]);
  }
}

const nameOf = ({ by, text }: Signature): string => `${by} ${text}`;
