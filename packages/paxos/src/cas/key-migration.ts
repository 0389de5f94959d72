/**
 * While members change, each voter of before has its keys decided once more: by a read, so that a majority of the next members has the value
 * too. The node that has changed a key last begins with it, and tells the others. These do after a while whatever it leaves undone.
 *
 * Keys that a voter has only promised are among them: a ballot that a majority has promised may have got a single vote. Without a later decision
 * the next members could begin below it, and their value would lose against that vote.
 */
import { below } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { type CasPart, MEMBERS_KEY } from './message.js';
import { begin } from './proposer.js';
import { dropOwn, enqueue } from './requests.js';
import { type CasState, type Cell, type Turn, tellAll } from './state.js';

/** After so many ballots' time other nodes go on with what the one that it belongs to leaves undone. */
export const SILENT_BALLOTS = 4;
/** Keys that are decided again at once. */
const KEYS_AT_ONCE = 256;

const NOTHING = new Uint8Array(0);

/** The keys that this node has to see carried over, its own first; null where it had no vote before, or nothing changes. */
export function carriedBy(s: CasState): Set<string> | null {
  const { id, settings, members, isVoter, hasForgotten, slots, random } = s;
  const isOld = isVoter && members.voters.some((each) => each.id === id && each.incarnation === settings.incarnation);
  if (members.next === null || !isOld || hasForgotten) return null;
  const [own, others]: [string[], string[]] = [[], []];
  for (const [key, { saved }] of slots) (proposerOf(saved) === id ? own : others).push(key);
  // Voters that went through the keys in one order would all ask for the same ones at once, and refuse each other.
  if (others.length > KEYS_AT_ONCE)
    for (let i = others.length - 1; i > 0; i--) {
      const other = below(random, i + 1);
      [others[i], others[other]] = [others[other]!, others[i]!];
    }
  return new Set([...own, ...others]);
}

/** The proposer that this acceptor has heard of last. */
const proposerOf = ({ promised, vote }: Cell): NodeId => (vote?.ballot ?? promised!).id;

/** Says how far this node is. */
export const adoptedPart = ({ settings, toCarry, floor }: CasState): Extract<CasPart, { type: 'adopted' }> => ({
  type: 'adopted',
  key: MEMBERS_KEY,
  incarnation: settings.incarnation,
  hasCarried: toCarry !== null && toCarry.size === 0,
  floor,
});

/** Whether this node counts where others ask who is there: the members are on its disk, and it could vote for them. */
export const isThere = ({ durableEra, members, hasForgotten }: CasState): boolean =>
  durableEra === members.era && !hasForgotten;

/** During a change others wait for this: the members are on the disk, or all keys are carried over. */
export function tellAdopted(s: CasState, t: Turn): void {
  if (isThere(s) && s.membersAtMs !== null) tellAll(t, adoptedPart(s));
}

/** The key was decided by the members of before and the next ones together. */
export function onCarried(s: CasState, t: Turn, key: string): void {
  if (!s.toCarry?.delete(key)) return;
  if (key !== MEMBERS_KEY) dropOwn(s, t, key); // else two voters that are late would go on against each other
  if (s.toCarry.size === 0) tellAdopted(s, t);
}

/** Begins with further keys. */
export function carryOn(s: CasState, t: Turn): void {
  const { toCarry, slots, works, nodes } = s;
  if (toCarry === null || toCarry.size === 0) return;
  const isLate = t.now >= s.eraSinceMs + SILENT_BALLOTS * s.settings.ballotTimeoutMs;
  let room = KEYS_AT_ONCE;
  for (const key of toCarry) {
    if (room-- === 0) return;
    const slot = slots.get(key);
    if (slot === undefined) {
      onCarried(s, t, key); // All have voted for its deletion, and dropped it.
      continue;
    }
    const proposer = proposerOf(slot.saved);
    if (!works.has(key) && (isLate || proposer === s.id || !nodes.includes(proposer)))
      begin(s, t, key, enqueue(s, t, { key, change: 'get', argument: NOTHING }, null));
  }
}
