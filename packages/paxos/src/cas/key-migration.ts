/**
 * Key migration during reconfiguration. Each old voter reads each of its keys through consensus, which writes the value
 * to a majority of the new members. The key's last proposer goes first and notifies the others, which take over the
 * remaining keys after a delay.
 *
 * Keys with only a promise are migrated too, because a ballot that a majority promised may have received a single vote.
 * If the key were not migrated, the new members could choose a value in a lower ballot, and that single vote would
 * later override it.
 */
import { below } from '@dsys/core';
import type { Ballot } from '../ballot.ts';
import { type CasPart, MEMBERS_KEY } from './message.ts';
import { begin } from './proposer.ts';
import { dropOwn, enqueue } from './requests.ts';
import { broadcast, type CasState, type Cell, type Turn } from './state.ts';

/** Number of ballot timeouts after which other nodes take over unfinished work. */
export const TAKEOVER_TIMEOUTS = 4;
/** Minimum delay before a node takes over keys, as a share of `requestTimeoutMs`. With the defaults, both delays are 2 s. */
const MIN_TAKEOVER_SHARE = 1 / 5;
/** Maximum number of keys migrated concurrently. */
const MAX_MIGRATING_KEYS = 256;

const NOTHING = new Uint8Array(0);

/**
 * Returns the keys that this node must migrate, starting with the ones it proposed last. Returns `null` if it is not an
 * old voter or no change is in progress.
 */
export function keysToMigrate(s: CasState): Set<string> | null {
  const { id, settings, members, isVoter, hasLostState, slots, random } = s;
  const isOld = isVoter && members.voters.some((each) => each.id === id && each.incarnation === settings.incarnation);
  if (members.next === null || !isOld || hasLostState) return null;

  const [own, others]: [string[], string[]] = [[], []];
  for (const [key, { saved }] of slots) (lastBallotOf(saved).id === id ? own : others).push(key);

  // Shuffle, or all voters would propose the same keys at the same time and preempt each other.
  if (others.length > MAX_MIGRATING_KEYS) {
    for (let i = others.length - 1; i > 0; i--) {
      const other = below(random, i + 1);
      [others[i], others[other]] = [others[other]!, others[i]!];
    }
  }

  return new Set([...own, ...others]);
}

/** Returns the ballot of the cell's vote, or else of its promise. */
const lastBallotOf = ({ promised, vote }: Cell): Ballot => vote?.ballot ?? promised!;

/**
 * Whether this node migrates a key without waiting for another. A restart ends its claim, or a node that keeps restarting
 * would preempt the key's other proposers at every start.
 */
function goesFirst({ id, boot, nodes }: CasState, cell: Cell): boolean {
  const last = lastBallotOf(cell);
  return last.id === id ? last.boot === boot : !nodes.includes(last.id);
}

/**
 * Returns the time after which this node migrates the keys of other nodes. A short `ballotTimeoutMs` does not show that
 * ballots are fast, and a node that keeps restarting never measures them. It would preempt the others after every start.
 */
function takeoverDelayMs({ settings }: CasState): number {
  return Math.max(MIN_TAKEOVER_SHARE * settings.requestTimeoutMs, TAKEOVER_TIMEOUTS * settings.ballotTimeoutMs);
}

/** Builds this node's progress report. */
export const adoptedPart = ({ settings, keysToMigrate, floor }: CasState): Extract<CasPart, { type: 'adopted' }> => ({
  type: 'adopted',
  key: MEMBERS_KEY,
  incarnation: settings.incarnation,
  hasCarried: keysToMigrate !== null && keysToMigrate.size === 0,
  floor,
});

/**
 * Whether this node responds to `greeting` messages, which poll the progress of a membership change: the current
 * configuration is on its disk, and it has not lost state.
 */
export const isAvailable = ({ durableEpoch, members, hasLostState }: CasState): boolean =>
  durableEpoch === members.era && !hasLostState;

/** During a change, broadcasts this node's progress after it persists the configuration or finishes migrating. */
export function broadcastAdopted(s: CasState, t: Turn): void {
  if (isAvailable(s) && s.membershipPollAtMs !== null) broadcast(t, adoptedPart(s));
}

/** Marks a key as migrated: it was decided by a joint quorum of the old and new members. */
export function onKeyMigrated(s: CasState, t: Turn, key: string): void {
  if (!s.keysToMigrate?.delete(key)) return;
  if (key !== MEMBERS_KEY) dropOwn(s, t, key); // Otherwise two late voters would keep preempting each other.
  if (s.keysToMigrate.size === 0) broadcastAdopted(s, t);
}

/** Starts migrating more keys. */
export function migrateKeys(s: CasState, t: Turn): void {
  const { keysToMigrate, slots, proposals } = s;
  if (keysToMigrate === null || keysToMigrate.size === 0) return;

  const isLate = t.now >= s.epochSinceMs + takeoverDelayMs(s);
  let remaining = MAX_MIGRATING_KEYS;
  for (const key of keysToMigrate) {
    if (remaining-- === 0) return;
    const slot = slots.get(key);
    if (slot === undefined) {
      onKeyMigrated(s, t, key); // Its tombstone has been collected.
      continue;
    }
    if (!proposals.has(key) && (isLate || goesFirst(s, slot.saved))) {
      begin(s, t, key, enqueue(s, t, { key, change: 'get', argument: NOTHING }, null));
    }
  }
}
