/**
 * The impossibility proof for three generals: Fischer, Lynch and Merritt, *Easy Impossibility Proofs for Distributed
 * Consensus Problems* (1986), §3.
 *
 * Two loyal copies of each general form a ring. Three start with one value, and three with another:
 *
 *          A0 ── B0            Each node has the neighbors that it expects, so it cannot detect the ring.
 *         /        \           Any two neighbors see a valid three-node execution in which the third node
 *       C1          C0         is a traitor that imitates one copy toward each of them.
 *         \        /
 *          B1 ── A1            So B0 and C0 must decide the first value, A1 and B1 the second, and C0 must agree with A1.
 *
 * Every protocol fails for one of these pairs. Larger clusters are split into three groups of at most f.
 */
import { assert, integerWithin, type OptionNames, resolveOptions } from '@dsys/codec';
import { GeneralsError } from '../errors.ts';
import type { Rounds, Value } from '../synchronous/rounds.ts';
import { type Execution, run, type SentMessage } from '../synchronous/run.ts';
import { validated } from '../synchronous/validated-protocol.ts';
import { checkNodes, valuesOf } from '../validation.ts';

const OPTION_NAMES: OptionNames<HexagonOptions> = { nodes: true, traitors: true };

/** Options of {@link hexagonAttack}. */
export interface HexagonOptions {
  /**
   * Number of generals, from 3 to 64.
   *
   * @defaultValue 3
   */
  readonly nodes?: number;
  /**
   * Number of traitors that the protocol should tolerate.
   *
   * @defaultValue 1
   */
  readonly traitors?: number;
}

/** An execution that violates agreement or validity. */
export interface Counterexample<Message, V extends Value = Value> {
  /** The loyal generals. */
  readonly loyal: readonly number[];
  /** The violated property. */
  readonly breaks: 'agreement' | 'validity';
  /** The traitors' messages in round order. Replaying them reproduces the execution. */
  readonly script: readonly SentMessage<Message>[];
  readonly execution: Execution<Message, V>;
  /** Positions of the loyal pair on the ring A0, B0, C0, A1, B1, C1. For example, `[1, 2]` is B0 and C0. */
  readonly ring: readonly [number, number];
}

/** Number of ring positions: two copies of three groups. Position 4 is copy 1 of group 1 (B1). */
const PLACES = 6;

/**
 * Applies the proof of Fischer, Lynch and Merritt to a protocol and returns the counterexamples. For an unsigned
 * protocol with `nodes` ≤ 3 · `traitors`, there is always at least one. The list is empty if the attack needs too many
 * traitors or a forged signature. It takes two or three times as long as a run with twice the nodes.
 *
 * @throws GeneralsError with the code `not-repeatable` if the protocol is nondeterministic.
 * @example
 * ```ts
 * import { hexagonAttack, oralMessages } from '@dsys/generals';
 *
 * console.log(hexagonAttack(oralMessages({ traitors: 1 })).length > 0); // → true
 * ```
 */
export function hexagonAttack<State, Message, V extends Value = Value>(
  protocol: Rounds<State, Message, V>,
  options: HexagonOptions = {},
): Counterexample<Message, V>[] {
  const { nodes = 3, traitors: f = 1 } = resolveOptions('hexagonAttack', options, OPTION_NAMES);
  integerWithin('nodes', checkNodes(nodes), 3, 64);
  integerWithin('traitors', f, 1, nodes - 2);

  const values = valuesOf(protocol, nodes);
  const checked = validated(protocol);
  const groups = Array.from({ length: nodes }, (_, general) => Math.floor((general * 3) / nodes));
  const ring = new Ring(checked, groups, values);
  const counterexamples: Counterexample<Message, V>[] = [];

  for (let place = 0; place < PLACES; place++) {
    const pair = [place, (place + 1) % PLACES] as const;
    const members = groups.map((group) => pair.find((each) => each % 3 === group));
    const loyal = [...members.keys()].filter((general) => members[general] !== undefined);
    const traitors = [...members.keys()].filter((general) => members[general] === undefined);
    if (traitors.length > f) continue;

    const copyOf = (general: number): number => Math.floor(members[general]! / 3);
    const execution = run(checked, {
      ...{ nodes, traitors },
      input: members.map((at) => values[at === undefined ? 0 : Math.floor(at / 3)]!),
      strategy: ({ round, from, to }) => ring.heard(round, from, { copy: copyOf(to), general: to }),
    });
    const isSame = loyal.every((general) => execution.decisions[general] === ring.decision(copyOf(general), general));
    if (!isSame && checked.signatures === undefined) {
      throw new GeneralsError(
        'not-repeatable',
        'the protocol must be deterministic, but it decided differently after receiving the same messages',
      );
    }
    if (execution.agreement && execution.validity) continue;

    const script = execution.said.filter(({ from }) => traitors.includes(from));
    counterexamples.push({
      loyal,
      breaks: execution.validity ? 'agreement' : 'validity',
      script,
      execution,
      ring: pair,
    });
  }

  return counterexamples;
}

interface Copy {
  readonly copy: number;
  readonly general: number;
}

/** An execution with two loyal copies of each general. Each copy is connected to one copy of every other general. */
class Ring<State, Message, V extends Value> {
  private readonly groups: readonly number[];
  /** The messages by round, copy, receiver and sender. */
  private readonly rounds: (readonly Message[])[][][][] = [];
  private readonly decisions: readonly (readonly V[])[];

  constructor(protocol: Rounds<State, Message, V>, groups: readonly number[], values: readonly V[]) {
    this.groups = groups;
    const generals = [...groups.keys()];
    const copies = [0, 1];
    const { commander } = protocol;
    let states = copies.map((copy) =>
      generals.map((me) => {
        const hasInput = commander === undefined || me === commander;
        return protocol.begin(me, values[hasInput ? copy : 0]!, generals.length);
      }),
    );

    for (let round = 1; round <= protocol.rounds; round++) {
      const heard = copies.map((copy) =>
        generals.map((to) =>
          generals.map((from) =>
            from === to ? [] : protocol.say(states[this.neighbour({ copy, general: to }, from)]![from]!, round, to),
          ),
        ),
      );
      this.rounds.push(heard);
      states = states.map((those, copy) => those.map((state, me) => protocol.hear(state, round, heard[copy]![me]!)));
    }

    this.decisions = states.map((those) => those.map((state) => protocol.decide(state)));
  }

  heard(round: number, from: number, to: Copy): readonly Message[] {
    const messages = this.rounds[round - 1]?.[to.copy]?.[to.general]?.[from];
    assert(messages !== undefined, 'every general has an inbox for every sender in each round');
    return messages;
  }

  decision(copy: number, general: number): V {
    return this.decisions[copy]![general]!;
  }

  /** Returns the copy of `other` that this copy is connected to. The copies cross over between groups C and A. */
  private neighbour({ copy, general }: Copy, other: number): number {
    return Math.abs(this.groups[general]! - this.groups[other]!) === 2 ? 1 - copy : copy;
  }
}
