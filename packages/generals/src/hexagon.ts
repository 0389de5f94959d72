/**
 * The counter-example to any protocol for three generals: Fischer, Lynch and Merritt, *Easy Impossibility Proofs for
 * Distributed Consensus Problems* (1986), §3.
 *
 * Take two copies of each general and join them in a ring. All six are honest. Three begin with one value, three with another:
 *
 *          A0 ── B0            Each has the neighbours that it expects, an A, a B and a C, so nobody notices the ring.
 *         /        \           And any two neighbours see what they would see among three generals, if the third were a
 *       C1          C0         traitor that talks to one of them as its left copy does, and to the other as its right one.
 *         \        /
 *          B1 ── A1            So B0 and C0 must decide the first value, A1 and B1 the second, and C0 must agree with A1.
 *
 * One of these pairs is betrayed, whatever the protocol is. More generals are put into three groups of at most f.
 */
import { assert, type OptionNames, resolveOptions } from '@dsys/codec';
import { checkInteger, checkNodes, valuesOf } from './checked.js';
import { GeneralsError } from './errors.js';
import { guarded } from './guarded.js';
import type { Rounds, Value } from './rounds.js';
import { type Execution, run, type Said } from './run.js';

const OPTION_NAMES: OptionNames<HexagonOptions> = { nodes: true, traitors: true };

/** The size of the protocol under attack. */
export interface HexagonOptions {
  /** The number of generals, 3..64. Default 3. */
  readonly nodes?: number;
  /** The number of traitors that the protocol should withstand. Default 1. */
  readonly traitors?: number;
}

/** Loyal generals that a protocol fails, and how. */
export interface Counterexample<Message, V extends Value = Value> {
  /** The loyal generals; with three generals they are two. */
  readonly loyal: readonly number[];
  readonly breaks: 'agreement' | 'validity';
  /** The traitors' words, round by round. Another run with them gives the same. */
  readonly script: readonly Said<Message>[];
  readonly execution: Execution<Message, V>;
  /** Where the pair stands on the ring: `[1, 2]` is B0 and C0. */
  readonly ring: readonly [number, number];
}

/** Groups on the ring, A to C, and copies: place 4 is copy 1 of group 1, B1. */
const PLACES = 6;

/**
 * Finds the loyal pairs that the protocol betrays. There is always one where nodes ≤ 3 · traitors; an empty list means that this
 * attack fails: since there are more nodes, or since the traitor would have to forge a signature. Takes two or three times
 * the time of a run with twice the nodes. Throws `GeneralsError` not-repeatable for a protocol that is no function.
 */
export function hexagonAttack<State, Message, V extends Value = Value>(
  protocol: Rounds<State, Message, V>,
  options: HexagonOptions = {},
): Counterexample<Message, V>[] {
  const { nodes = 3, traitors: f = 1 } = resolveOptions('hexagonAttack', options, OPTION_NAMES);
  checkInteger('nodes', checkNodes(nodes), 3, 64);
  checkInteger('traitors', f, 1, nodes - 2);
  const values = valuesOf(protocol, nodes);
  const watched = guarded(protocol);
  const groups = Array.from({ length: nodes }, (_, general) => Math.floor((general * 3) / nodes));
  const ring = new Ring(watched, groups, values);
  const betrayals: Counterexample<Message, V>[] = [];
  for (let place = 0; place < PLACES; place++) {
    const pair = [place, (place + 1) % PLACES] as const;
    const members = groups.map((group) => pair.find((each) => each % 3 === group));
    const loyal = [...members.keys()].filter((general) => members[general] !== undefined);
    const traitors = [...members.keys()].filter((general) => members[general] === undefined);
    if (traitors.length > f) continue;
    const copyOf = (general: number): number => Math.floor(members[general]! / 3);
    const execution = run(watched, {
      ...{ nodes, traitors },
      input: members.map((at) => values[at === undefined ? 0 : Math.floor(at / 3)]!),
      strategy: ({ round, from, to }) => ring.heard(round, from, { copy: copyOf(to), general: to }),
    });
    const isSame = loyal.every((general) => execution.decisions[general] === ring.decision(copyOf(general), general));
    if (!isSame && watched.signatures === undefined)
      throw new GeneralsError('not-repeatable', 'a protocol must say the same whenever it has heard the same');
    if (execution.agreement && execution.validity) continue;
    const script = execution.said.filter(({ from }) => traitors.includes(from));
    betrayals.push({ loyal, breaks: execution.validity ? 'agreement' : 'validity', script, execution, ring: pair });
  }
  return betrayals;
}

interface Copy {
  readonly copy: number;
  readonly general: number;
}

/** The execution of twice as many generals, all honest, in which each talks to one copy of every other. */
class Ring<State, Message, V extends Value> {
  private readonly groups: readonly number[];
  /** The messages by round, copy, hearer and speaker. */
  private readonly rounds: (readonly Message[])[][][][] = [];
  private readonly decisions: readonly (readonly V[])[];

  constructor(protocol: Rounds<State, Message, V>, groups: readonly number[], values: readonly V[]) {
    this.groups = groups;
    const generals = [...groups.keys()];
    const copies = [0, 1];
    const { commander } = protocol;
    let states = copies.map((copy) =>
      generals.map((me) => {
        const isTold = commander === undefined || me === commander;
        return protocol.begin(me, values[isTold ? copy : 0]!, generals.length);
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
    assert(messages !== undefined, 'everybody hears everybody in each round');
    return messages;
  }

  decision(copy: number, general: number): V {
    return this.decisions[copy]![general]!;
  }

  /** Which copy of `other` this one talks to: the ring closes between the groups C and A, and crosses over there. */
  private neighbour({ copy, general }: Copy, other: number): number {
    return Math.abs(this.groups[general]! - this.groups[other]!) === 2 ? 1 - copy : copy;
  }
}
