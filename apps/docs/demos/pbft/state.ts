/** The demo's state and actions. */
import { checkCluster, type EquivocationProof, findEquivocations, type Statement, statementsOf } from '@dsys/pbft';
import { named, World } from '@dsys/sim';
import { fieldsOf, oneOf, unknownStep } from '../kit/read.ts';
import {
  type InFlightMessage,
  KINDS,
  ledgerOf,
  messagesTo,
  type Net,
  type Posted,
  primaryIn,
  settle,
  stateIn,
  suspectedBy,
} from './messages.ts';
import { BUYERS, type Buyer, clusterOf, REPLICAS, SCENES, type Scene, systemOf } from './system.ts';

export interface State {
  readonly scene: Scene;
  readonly net: Net;
  readonly asked: readonly Buyer[];
  /** The replies that have reached their client, as `bolt Ann`. */
  readonly replies: readonly string[];
  /** Messages delivered to honest replicas, excluding automatic deliveries. */
  readonly delivered: number;
  /** Equivocation proofs, built from all statements that the honest replicas hold. */
  readonly accusations: readonly EquivocationProof[];
}

export interface Options {
  readonly scene: Scene;
}

export type Action =
  /** The next buyer sends its request to all replicas. */
  | { readonly type: 'ask' }
  | ({ readonly type: 'deliver' } & InFlightMessage)
  /** All messages of the next kind arrive. */
  | { readonly type: 'round' }
  /** Advances time, without deliveries, until the next timeout. */
  | { readonly type: 'time' };

export const traitorsIn = ({ scene }: Options): readonly string[] => SCENES[scene];
export const honestIn = (of: Options): string[] => REPLICAS.filter((id) => !traitorsIn(of).includes(id));

export const CLUSTER = checkCluster(clusterOf);

/** Two honest replicas whose ledgers differ; null as long as there are none. */
export function differenceIn(state: Pick<State, 'scene' | 'net'>): readonly [string, string] | null {
  const honest = honestIn(state);
  for (const a of honest)
    for (const b of honest) {
      const [one, other] = [ledgerOf(state.net, a), ledgerOf(state.net, b)];
      if (a < b && one.some((buyer, i) => i < other.length && other[i] !== buyer)) return [a, b];
    }
  return null;
}

const worldOf = Object.fromEntries(
  Object.keys(SCENES).map((scene) => [
    scene,
    new World(systemOf(scene as Scene), { network: 'bag', fused: true }).boot(),
  ]),
) as Record<Scene, Net>;

export const start = ({ scene }: Options): State => ({
  ...{ scene, net: worldOf[scene].fork(), asked: [], replies: [], delivered: 0, accusations: [] },
});

/** Replicas that have executed this buyer's request and replied. */
const repliesFor = (state: State, buyer: Buyer): InFlightMessage[] =>
  honestIn(state)
    .filter((id) => ledgerOf(state.net, id).includes(buyer) && !state.replies.includes(`${id} ${buyer}`))
    .map((from) => ({ kind: 'REPLY', from, to: buyer, says: ledgerOf(state.net, from)[0]! }));

/** Traitors can fool a client as well, which is another lesson: with them there are no replies to be seen. */
export const hasClient = ({ scene }: Options): boolean => scene === 'none' || scene === 'silent';
export const hasTimers = ({ scene }: Options): boolean => scene === 'one' || scene === 'silent';

export const repliesIn = (state: State): InFlightMessage[] =>
  hasClient(state) ? state.asked.flatMap((buyer) => repliesFor(state, buyer)) : [];

const isPosted = (message: InFlightMessage): message is Posted => 'frame' in message;

/**
 * The story that the traitors want a replica to hear. Two of them can split the honest ones if the network is on their side, and
 * keeps these apart.
 */
function isPlanned(scene: Scene, { from, to, says, kind }: InFlightMessage): boolean {
  if (scene === 'none' || scene === 'silent' || kind === 'VIEW-CHANGE' || kind === 'NEW-VIEW') return true;
  const isFromTraitor = SCENES[scene].some((id) => id === from);
  if (!isFromTraitor) return scene === 'one';
  return says === (to === 'bolt' ? 'Ann' : 'Bob');
}

/** The messages of the next round: all of one kind, without the versions that would spoil the traitors' plan. */
export function nextRound(state: State): InFlightMessage[] {
  const messages: InFlightMessage[] = honestIn(state).flatMap((id) => messagesTo(state.net, id));
  const planned = [...messages, ...repliesIn(state)].filter((message) => isPlanned(state.scene, message));
  const kind = KINDS.find((each) => planned.some((message) => message.kind === each));
  return planned.filter((message) => message.kind === kind);
}

/** The replicas that are waiting for a request to execute, and their deadlines in ms. */
export function timersIn(state: State): ReadonlyMap<string, number> {
  const timers = new Map<string, number>();
  for (const id of honestIn(state)) {
    const { viewChangeAt, pendingRequests, view, isActive, viewEnteredAt, settings } = stateIn(state.net, id);
    const [oldest] = pendingRequests.values();
    if (viewChangeAt !== null) timers.set(id, viewChangeAt);
    // The core sets its timer once the request has enough vouches, and counts from the request's arrival.
    else if (oldest !== undefined && isActive && primaryIn(view) !== id)
      timers.set(id, Math.max(oldest.arrivedAt, viewEnteredAt) + settings.viewChangeTimeoutMs);
  }
  return timers;
}

/** Whether time would change anything: somebody waits for a request, or has missed what others have executed. */
export function canWait(state: State): boolean {
  if (!hasTimers(state) || differenceIn(state) !== null) return false;
  const lengths = honestIn(state).map((id) => ledgerOf(state.net, id).length);
  return timersIn(state).size > 0 || lengths.some((length) => length < Math.max(...lengths));
}

/** The state after `action`. Throws `RangeError` with a sentence when it can't be done. */
export function step(state: State, action: Action): State {
  if (differenceIn(state) !== null) throw new RangeError('Two honest ledgers differ. Go back, or press Reset.');
  const next = { ...state, net: state.net.fork() };
  switch (action.type) {
    case 'ask':
      return checked(ask(next));
    case 'time':
      return checked(passTime(next));
    case 'round':
      return checked(deliver(next, nextRound(state)));
    case 'deliver': {
      const message = messagesIn(state).find((each) => isSame(each, action));
      if (message === undefined)
        throw new RangeError(`No ${action.kind} for ${action.says} is in flight from ${action.from} to ${action.to}.`);
      return checked(deliver(next, [message]));
    }
  }
}

const isSame = (a: InFlightMessage, b: InFlightMessage): boolean =>
  a.kind === b.kind && a.from === b.from && a.to === b.to && a.says === b.says;

/** Everything that a reader can deliver. */
export const messagesIn = (state: State): InFlightMessage[] => [
  ...honestIn(state).flatMap((id) => messagesTo(state.net, id)),
  ...repliesIn(state),
];

/** With traitors one request is enough for a quarrel: they have the other one too. */
export const nextBuyer = ({ scene, asked }: State): Buyer | null =>
  BUYERS.slice(0, scene === 'none' ? 2 : 1)[asked.length] ?? null;

function ask(state: State): State {
  const buyer = nextBuyer(state);
  if (buyer === null) throw new RangeError('All requests have been sent.');
  REPLICAS.forEach((node, client) => {
    state.net.perform(named({ type: 'ask', node, client, op: buyer }));
  });
  return { ...state, asked: [...state.asked, buyer] };
}

function deliver(state: State, messages: readonly InFlightMessage[]): State {
  if (messages.length === 0) throw new RangeError('No message is in flight.');
  const { net } = state;
  const replies = messages.filter(({ kind }) => kind === 'REPLY').map(({ from, to }) => `${from} ${to}`);
  let count = 0;
  for (const message of messages) {
    if (!isPosted(message) || differenceIn(state) !== null) continue;
    net.perform(named({ type: 'deliver', frame: message.frame.id }));
    count++;
  }
  return { ...state, replies: [...state.replies, ...replies], delivered: state.delivered + count };
}

/** Replicas repeat what may be lost, until that helps, or until one of them wants another primary. */
function passTime(state: State): State {
  if (!canWait(state)) throw new RangeError('No timer is running.');
  const { net } = state;
  const honest = honestIn(state);
  const snapshot = (): string =>
    JSON.stringify([
      honest.map((id) => [stateIn(net, id).view, suspectedBy(net, id), ledgerOf(net, id)]),
      new Set(messagesIn(state).map(({ kind, from, to, says }) => `${kind} ${from} ${to} ${says}`)).size,
    ]);
  const before = snapshot();
  for (let i = 0; i < MAX_REPEATS && snapshot() === before; i++) {
    const next = Math.min(...honest.map((id) => net.nodes.get(id)!.deadline()!));
    net.advance(Math.max(net.now, next * 1_000));
    for (const id of honest)
      if (net.nodes.get(id)!.deadline()! * 1_000 <= net.now) net.perform(named({ type: 'timeout', node: id }));
    settle(net, traitorsIn(state));
  }
  return state;
}

/** The timeout doubles at most six times, so this bound is never reached. */
const MAX_REPEATS = 500;

/** Performs the automatic deliveries, then compares the honest replicas' signed statements. */
function checked(state: State): State {
  const { net, scene } = state;
  if (differenceIn(state) === null) settle(net, traitorsIn(state));
  const isOver = scene === 'silent' || state.accusations.length === traitorsIn(state).length;
  if (isOver) return state;
  const statements = new Map<string, Statement>();
  for (const id of honestIn(state))
    for (const statement of statementsOf(stateIn(net, id)))
      if ('digest' in statement)
        statements.set(`${statement.type} ${statement.replica} ${statement.digest}`, statement);
  return { ...state, accusations: findEquivocations(CLUSTER, [...statements.values()]) };
}

/** An action from a link. Throws `RangeError` on anything else. */
export function readAction(value: unknown): Action {
  const { type, kind, from, to, says } = fieldsOf(value);
  switch (type) {
    case 'ask':
    case 'round':
    case 'time':
      return { type };
    case 'deliver':
      if (typeof says !== 'string' || says.length > 20) throw new RangeError('A message must carry a name or a view.');
      return {
        ...{ type, says },
        kind: oneOf('A message', kind, KINDS),
        from: oneOf('A sender', from as string, REPLICAS),
        to: oneOf('A receiver', to as string, [...REPLICAS, ...BUYERS]),
      };
    default:
      throw unknownStep(type);
  }
}

export function readOptions(value: unknown): Options {
  return { scene: oneOf('The scene', fieldsOf(value)['scene'] as Scene, Object.keys(SCENES) as Scene[]) };
}
