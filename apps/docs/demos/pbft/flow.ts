/**
 * The message-flow diagram of the newest request, as in Figure 1 of the PBFT paper: one lane for the client and for each
 * replica, and one column per phase.
 */
import type { Kind } from './messages.ts';
import { type Action, differenceIn, hasClient, messagesIn, nextBuyer, nextRound, type State } from './state.ts';
import { BUYERS, REPLICAS } from './system.ts';

export type Phase = Kind | 'REQUEST';

export interface Arrow {
  readonly from: string;
  readonly to: string;
  /** The buyer or the view that the message names. */
  readonly says: string;
  /** `arriving`: the next event delivers it. */
  readonly status: 'delivered' | 'in-flight' | 'arriving';
}

export interface Column {
  readonly phase: Phase;
  readonly arrows: Arrow[];
}

type Message = Omit<Arrow, 'status'> & { readonly kind: Phase };

const NORMAL_CASE: readonly Phase[] = ['PRE-PREPARE', 'PREPARE', 'COMMIT', 'REPLY'];
const VIEW_CHANGE: readonly Phase[] = ['SUSPECT', 'VIEW-CHANGE', 'NEW-VIEW'];

/** The messages that this action delivers. */
function deliveredBy(state: State, action: Action): readonly Message[] {
  if (action.type === 'round') return nextRound(state);
  if (action.type === 'deliver') return [action];
  const buyer = action.type === 'ask' ? nextBuyer(state) : null;
  return buyer === null ? [] : REPLICAS.map((to) => ({ kind: 'REQUEST', from: buyer, to, says: buyer }));
}

/** `steps`: each action so far, with the state before it. `coming`: the action that playback is about to perform. */
export function flowOf(
  steps: readonly (readonly [before: State, action: Action])[],
  state: State,
  coming: Action | null,
): { client: string; columns: Column[] } {
  const isNewRequest = coming?.type === 'ask';
  const first = isNewRequest
    ? steps.length
    : Math.max(
        0,
        steps.findLastIndex(([, { type }]) => type === 'ask'),
      );
  const arriving = coming === null ? [] : deliveredBy(state, coming);
  const waiting = isNewRequest || differenceIn(state) !== null ? [] : messagesIn(state);

  // The expected phases are laid out from the start, so that the diagram keeps its shape while it fills.
  const normalCase = NORMAL_CASE.filter((phase) => phase !== 'REPLY' || hasClient(state));
  const phases: Phase[] = ['REQUEST', ...(state.scene === 'silent' ? VIEW_CHANGE : []), ...normalCase];
  const columns = phases.map((phase): Column => ({ phase, arrows: [] }));
  /** The column in which the current view starts. Votes in a later view get new columns. */
  let viewStart = 0;
  function add({ kind, from, to, says }: Message, status: Arrow['status']): void {
    const start = NORMAL_CASE.includes(kind) ? viewStart : 0;
    if (!columns.slice(start).some(({ phase }) => phase === kind)) columns.push({ phase: kind, arrows: [] });
    const index = columns.findLastIndex(({ phase }) => phase === kind);
    const { arrows } = columns[index]!;
    if (!arrows.some((arrow) => arrow.from === from && arrow.to === to && arrow.says === says))
      arrows.push({ from, to, says, status });
    if (kind === 'NEW-VIEW' && status === 'delivered') viewStart = index;
  }
  for (const [before, action] of steps.slice(first))
    for (const message of deliveredBy(before, action)) add(message, 'delivered');
  for (const message of arriving) add(message, 'arriving');
  for (const message of waiting) add(message, 'in-flight');
  return { client: (isNewRequest ? nextBuyer(state) : state.asked.at(-1)) ?? BUYERS[0], columns };
}
