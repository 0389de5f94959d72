/**
 * Runs a synchronous protocol as a core. Round 1 starts on a `begin` input or on the first received frame, and each
 * round lasts `roundMs`.
 *
 *     node 0   ├─ round 1 ─┼─ round 2 ─┼─ …        All nodes start within one message delay of each other, so
 *     node 1     ├─ round 1 ─┼─ round 2 ─┼─ …      messages arrive in time if a round exceeds two delays.
 *
 * A message for a later round is buffered, and one for an earlier round is ignored. A loyal node whose messages are
 * late is therefore indistinguishable from a traitor, which is why real systems avoid synchronous protocols.
 *
 * `docs/decisions/0054-generals-over-a-network.md` has the reasons.
 */
import type { CoreOf, Input, Output, Ref, Rename } from '@dsys/core';
import { keyOf } from '../json.ts';
import type { Rounds, Signature, Value } from '../synchronous/rounds.ts';
import type { Keys, RoundFrame, RoundsOptions, RoundsTypes } from './rounds-types.ts';

/** Immutable plain data. */
interface NodeState<State, Message, V> {
  readonly general: State;
  /** 0 before the start, and `rounds + 1` after the end. */
  readonly round: number;
  readonly beganAt: number;
  /** Buffered frames for the current and later rounds, at most one per round and sender. */
  readonly frames: Readonly<Record<string, readonly Message[]>>;
  /** Verified signatures by signer and text, kept so that they can be relayed. */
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
    // Signature bytes depend on node names and follow from what was signed, so only their keys are included.
    const { beganAt, signatures, ...state } = this.state;
    const signed = Object.keys(signatures).sort();
    const since = state.round === 0 || this.isOver ? 0 : beganAt - now;
    return keyOf([options.agreement, nodes, me, isRestarted, since, signed, state]);
  }

  private get isOver(): boolean {
    return this.state.round > this.part.protocol.rounds;
  }

  private inputOf({ protocol, options, me }: Part<State, Message, V>): V {
    const hasInput = protocol.commander === undefined || protocol.commander === me;
    return hasInput ? options.input : (protocol.values?.[0] ?? (0 as V));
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
    return this.sendRound();
  }

  private receive(sender: string, frame: RoundFrame<Message>, now: number): Output<RoundsTypes<Message, V>>[] {
    const { options, protocol, isRestarted } = this.part;
    const from = options.nodes.indexOf(sender);
    const { agreement, round } = frame;
    if (from < 0 || isRestarted || agreement !== options.agreement || round < 1 || round > protocol.rounds) return [];

    const outputs = this.state.round === 0 ? this.begin(now) : [];
    if (round < this.state.round) return [...outputs, { type: 'event', event: { type: 'late', from: sender, round } }];

    const place = `${round} ${from}`;
    // Only the first frame of a round counts. A loyal node sends no second one.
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
    if (round < protocol.rounds) return this.sendRound();

    const value = protocol.decide(general);
    this.state = { ...this.state, decision: value, waiting: [] };
    return [
      { type: 'event', event: { type: 'decided', value } },
      ...waiting.map((ref) => ({ type: 'answer', ref, answer: { outcome: 'decided', value } }) as const),
    ];
  }

  private sendRound(): Output<RoundsTypes<Message, V>>[] {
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

  /** Returns the messages whose signatures all verify, and the updated set of known signatures. */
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
        // Require a number. Otherwise 0 and '0' would count as two different signers.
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

  /** Binds a signature to the agreement, to prevent replay in another agreement. */
  private textOf({ text }: Signature): string {
    return JSON.stringify([this.part.options.agreement, text]);
  }
}

const nameOf = ({ by, text }: Signature): string => `${by} ${text}`;
