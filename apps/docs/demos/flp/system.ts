/**
 * Two proposers and two acceptors with the core of `@dsys/paxos`, as states and steps. Each step delivers one message:
 *
 *     A ──► x       Both acceptors must agree, so a proposer that one of them refuses must begin again.
 *       ╲ ╱         It does so once all its messages are answered: each of the four links
 *       ╱ ╲         has at most one message on it.
 *     B ──► y
 */
import { type Ballot, type PaxosCore, type PaxosMessage, type PaxosState, type PaxosTypes, paxos } from '@dsys/paxos';
import { named, type World } from '@dsys/sim';
import { type CoreSystemOptions, coreSystem, coresOf } from '@dsys/theorems';

export type Net = World<PaxosTypes, string>;

export const PROPOSERS: readonly string[] = ['A', 'B'];
export const ACCEPTORS: readonly string[] = ['x', 'y'];
export const PROPOSED_VALUES: Readonly<Record<string, string>> = { A: 'tea', B: 'coffee' };

/** The things that the proposers can rely on. A coin takes the choice from the reader; the others change when a proposer begins again. */
export const ESCAPES = ['nothing', 'a pause', 'a coin', 'a leader'] as const;
export type Escape = (typeof ESCAPES)[number];

const protocol = paxos({ name: 'drink', proposers: PROPOSERS, acceptors: ACCEPTORS });

/** An in-flight message. */
export interface InFlightMessage {
  /** The name of its delivery. */
  readonly action: string;
  readonly from: string;
  readonly to: string;
  readonly message: PaxosMessage;
  /** How many were sent before it. */
  readonly number: number;
}

export const messagesIn = ({ network }: Net): InFlightMessage[] =>
  network.inOrder().map(({ id, from, to, bytes, number }) => ({
    ...{ action: `deliver ${id}`, from, to, number },
    message: protocol.decodeMessage(bytes),
  }));

export const stateIn = (net: Net, id: string): PaxosState =>
  coresOf(net)
    .map((core) => (core as PaxosCore).state)
    .find((state) => state.id === id)!;

export const textOf = (value: Uint8Array): string => new TextDecoder().decode(value);

/** The decisions that the proposers know of. */
export const decided = (net: Net): (string | null)[] =>
  PROPOSERS.map((id) => stateIn(net, id).saved.chosen).map((value) => (value === null ? null : textOf(value)));

export const decisionIn = (net: Net): string | null => decided(net).find((value) => value !== null) ?? null;

/** Ballots as plain numbers: A has the odd ones, B the even ones. */
export const numberOf = ({ round, id }: Ballot): number => 2 * round - (id === 'A' ? 1 : 0);

const isAnswered = (net: Net, id: string): boolean => !messagesIn(net).some(({ from, to }) => from === id || to === id);

type System = ReturnType<typeof coreSystem<PaxosTypes>>;

const systemWith = (more: Partial<CoreSystemOptions<PaxosTypes>>): System =>
  coreSystem(protocol, {
    nodes: { ...PROPOSED_VALUES, x: null, y: null },
    options: () => ({ retryMs: { min: 1, max: 1 } }),
    timeouts: Number.POSITIVE_INFINITY,
    ...more,
  });

const opening = systemWith({
  complete({ network }) {
    for (const { id, bytes } of network.inOrder()) if (protocol.decodeMessage(bytes).type === 'learn') network.drop(id);
  },
});

/** `mayBegin`: whether a proposer with no messages in flight starts its next ballot. */
const systemWhere = (mayBegin: (net: Net, id: string) => boolean): System =>
  systemWith({
    // A message is always in flight, so timers fire only in `complete`.
    maxInFlight: 0,
    complete(net) {
      for (const id of PROPOSERS)
        if (decisionIn(net) === null && isAnswered(net, id) && mayBegin(net, id))
          net.perform(named({ type: 'timeout', node: id }));
    },
  });

const atOnce = systemWhere(() => true);
export const SYSTEMS: Readonly<Record<Escape, System>> = {
  nothing: atOnce,
  'a pause': systemWhere((net) => messagesIn(net).length === 0),
  'a coin': atOnce,
  'a leader': systemWhere((_net, id) => id === 'A'),
};

/** Both proposers begin, and ask whether there is a decision already. */
export const OPENING: readonly string[] = ['ask A', 'ask B', 'timeout A', 'timeout B'];

/** The initial state: both proposers have started and nothing has been delivered. */
export function initialNet(): Net {
  let [net] = [...opening.initial()];
  for (const step of OPENING) net = [...opening.next(net!)].find(({ action }) => action.startsWith(step))!.state;
  return net!;
}

/**
 * The state as text, with rounds renumbered to the lowest values that keep their order. Ballots grow without bound but
 * are only compared, so states with equal text behave identically.
 */
export function canonicalize(net: Net): string {
  const proposers = PROPOSERS.map((id) => {
    const { round, attempt, votes } = stateIn(net, id);
    const own = [...votes].filter(
      ([, { ballot }]) => attempt !== null && numberOf(ballot) === numberOf(attempt.ballot),
    );
    return [{ round }, attempt && [attempt.ballot, attempt.value, ...attempt.promises], own];
  });
  const acceptors = ACCEPTORS.map((id) => stateIn(net, id).saved);
  const messages = messagesIn(net).map(({ from, to, message }) => [from, to, message]);
  const rounds = new Set<number>();
  const text = JSON.stringify([proposers, acceptors, messages, decided(net)], (key, value: unknown) => {
    if (key === 'round') rounds.add(value as number);
    return value instanceof Uint8Array ? textOf(value) : value;
  });
  const lowest = new Map<number, number>();
  let last = Number.NEGATIVE_INFINITY;
  let name = -2;
  for (const round of [...rounds].sort((a, b) => a - b)) {
    name += Math.min(round - last, 2);
    lowest.set(round, name);
    last = round;
  }
  return text.replace(/"round":(\d+)/g, (_, round) => `"round":${lowest.get(Number(round))}`);
}
