import { integerWithin, type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { seededRandom, split } from '@dsys/core';
import { type Strategy, type StrategyName, strategyOf } from '../adversary/strategies.ts';
import { checkNodes, checkTraitors, valuesOf } from '../validation.ts';
import { Keyring, type Rounds, type Value } from './rounds.ts';
import { validated } from './validated-protocol.ts';
import { dueValue, type Verdict, verdictOn } from './verdict.ts';

const OPTION_NAMES: OptionNames<RunOptions<unknown>> = {
  nodes: true,
  input: true,
  traitors: true,
  strategy: true,
  seed: true,
};

/** Options of {@link run}. */
export interface RunOptions<Message, V extends Value = Value> {
  /** The number of generals, 2..64. */
  readonly nodes: number;
  /**
   * The initial value of all generals, or one value per general. If there is a commander, only the commander's value is
   * used.
   */
  readonly input: V | readonly V[];
  /**
   * The numbers of the traitors.
   *
   * @defaultValue none
   */
  readonly traitors?: readonly number[];
  /**
   * The traitors' behavior.
   *
   * @defaultValue `'lying'`
   */
  readonly strategy?: StrategyName | Strategy<Message, V>;
  /**
   * Seed for the strategy's random choices, a non-negative integer.
   *
   * @defaultValue 1
   */
  readonly seed?: number;
}

/** A message that was sent. */
export interface SentMessage<Message> {
  readonly round: number;
  readonly from: number;
  readonly to: number;
  readonly message: Message;
}

/** An execution, from the inputs to the decisions. */
export interface Execution<Message, V extends Value = Value> extends Verdict {
  readonly nodes: number;
  readonly traitors: readonly number[];
  readonly inputs: readonly V[];
  /** All messages in round order, except messages between traitors. */
  readonly said: readonly SentMessage<Message>[];
  /** The decision of each general, or `null` for a traitor. */
  readonly decisions: readonly (V | null)[];
  /** Number of messages that were dropped because of a forged signature. */
  readonly forged: number;
}

/**
 * Runs one execution of a protocol. Time and memory grow with the number of messages, which is about nodes^rounds for
 * oral messages.
 *
 * @throws TypeError or RangeError if an option is invalid.
 * @example
 * ```ts
 * import { oralMessages, run } from '@dsys/generals';
 *
 * const { agreement } = run(oralMessages({ traitors: 1 }), { nodes: 4, input: 'attack', traitors: [2] });
 * console.log(agreement); // → true
 * ```
 */
export function run<State, Message, V extends Value = Value>(
  protocol: Rounds<State, Message, V>,
  options: RunOptions<Message, V>,
): Execution<Message, V> {
  const {
    nodes,
    input,
    traitors: listed = [],
    strategy = 'lying',
    seed = 1,
  } = resolveOptions('run', options, OPTION_NAMES);

  checkNodes(nodes);
  const values = valuesOf(protocol, nodes);
  const checked = validated(protocol);
  const traitors = checkTraitors(listed, nodes);
  const inputs = inputsOf(input, values, nodes);
  integerWithin('seed', seed, 0, Number.MAX_SAFE_INTEGER);

  const adversary = new Traitors(checked, { nodes, values, traitors, seed, strategy: strategyOf(strategy) });

  const generals = [...inputs.keys()];
  const loyal = generals.filter((general) => !traitors.includes(general));
  const { commander } = protocol;
  const said: SentMessage<Message>[] = [];
  let states = generals.map((general) => {
    const hasInput = commander === undefined || general === commander;
    return checked.begin(general, hasInput ? inputs[general]! : values[0]!, nodes);
  });

  for (let round = 1; round <= checked.rounds; round++) {
    const heard: (readonly Message[])[][] = generals.map(() => generals.map(() => []));
    for (const from of generals) {
      for (const to of generals) {
        if (from === to) continue;
        const honest = checked.say(states[from]!, round, to);
        const isFromAdversary = traitors.includes(from) && !traitors.includes(to);
        const messages = isFromAdversary ? adversary.lie({ round, from, to }, honest) : honest;
        heard[to]![from] = messages;
        if (isFromAdversary || !traitors.includes(from)) {
          for (const message of messages) said.push({ round, from, to, message });
        }
      }
    }

    adversary.hear(round, heard);

    // A traitor keeps the state that a loyal general in its place would have.
    states = states.map((state, general) => checked.hear(state, round, heard[general]!));
  }

  const decisions = states.map((state, general) => (loyal.includes(general) ? checked.decide(state) : null));
  const loyalDecisions = loyal.filter((general) => general !== commander).map((general) => decisions[general]!);
  const verdict = verdictOn(loyalDecisions, dueValue(inputs, loyal, commander));
  return { nodes, traitors, inputs, said, decisions, forged: adversary.forged, ...verdict };
}

function inputsOf<V extends Value>(input: V | readonly V[], values: readonly V[], nodes: number): readonly V[] {
  const inputs = Array.isArray(input) ? (input as readonly V[]) : Array.from({ length: nodes }, () => input as V);
  if (inputs.length !== nodes) throw outOfRange('input', `one value, or a list of ${nodes} values`, inputs.length);
  for (const each of inputs) if (!values.includes(each)) throw wrongType('input', `one of ${values.join(', ')}`, each);
  return inputs;
}

interface Plan<Message, V extends Value> {
  readonly nodes: number;
  readonly values: readonly V[];
  readonly traitors: readonly number[];
  readonly seed: number;
  readonly strategy: Strategy<Message, V>;
}

/** The traitors of one execution, who share all received messages. */
class Traitors<State, Message, V extends Value> {
  forged = 0;
  private readonly protocol: Rounds<State, Message, V>;
  private readonly plan: Plan<Message, V>;
  private keys: Keyring<Message>;
  /** For each input value, the states that the traitors would have if they were loyal. */
  private honestCopies: State[][];

  constructor(protocol: Rounds<State, Message, V>, plan: Plan<Message, V>) {
    const { values, traitors, nodes } = plan;
    this.protocol = protocol;
    this.plan = plan;
    this.keys = new Keyring(protocol, traitors);
    this.honestCopies = values.map((value) => traitors.map((traitor) => protocol.begin(traitor, value, nodes)));
  }

  /** The messages of traitor `from` to a loyal general. */
  lie(at: { round: number; from: number; to: number }, honest: readonly Message[]): readonly Message[] {
    const { nodes, values, traitors, seed, strategy } = this.plan;
    const canSay = (message: Message): boolean => this.keys.canSay(message);
    const place = { ...at, nodes, traitors, values, canSay };
    const choices = this.protocol.lies?.(place) ?? this.versions(at);
    const random = split(seededRandom(seed), `${at.round} ${at.from} ${at.to}`);
    const said = strategy({ ...place, honest, choices, random });
    if (!Array.isArray(said)) throw wrongType('strategy', 'a function that returns a list of messages', said);
    const possible = said.filter(canSay);
    this.forged += said.length - possible.length;
    return possible;
  }

  hear(round: number, heard: readonly (readonly (readonly Message[])[])[]): void {
    const { traitors } = this.plan;
    for (const traitor of traitors) this.keys = this.keys.with(heard[traitor]!.flat());
    this.honestCopies = this.honestCopies.map((those) =>
      those.map((state, i) => this.protocol.hear(state, round, heard[traitors[i]!]!)),
    );
  }

  /** For protocols without `lies`: the messages that the traitor would send for each possible input. */
  private versions({ round, from, to }: { round: number; from: number; to: number }): (Message | null)[][] {
    const self = this.plan.traitors.indexOf(from);
    const said = this.honestCopies.map((those) => this.protocol.say(those[self]!, round, to));
    const length = Math.max(...said.map((messages) => messages.length));
    return Array.from({ length }, (_, i) => said.map((messages) => messages[i] ?? null));
  }
}
