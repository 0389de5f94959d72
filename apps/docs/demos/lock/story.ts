/** The guided run, and the captions of the lock demo. Both follow from the events that the cluster has recorded. */
import type { LockEvent } from './cluster.ts';
import { IDS, type Id } from './processes.ts';

export type StoryAction = { readonly type: 'pause' | 'resume'; readonly id: Id } | { readonly type: 'stop' };

/** The holder is paused after its second write, while it prepares the third. */
const PAUSE_AT_MS = 5_000;
/** Time to read a caption before the story continues. */
const READING_MS = 3_000;

/** Pauses the first holder, resumes it once its successor has written, and stops after the stale write. */
export function storyAction(events: readonly LockEvent[], nowMs: number): StoryAction | null {
  const holder = events.find(({ type }) => type === 'acquired');
  if (holder === undefined || nowMs < PAUSE_AT_MS) return null;
  const { id } = holder;
  if (!events.some(({ type }) => type === 'paused')) return { type: 'pause', id };
  const resumed = events.find(({ type }) => type === 'resumed');
  if (resumed !== undefined) return nowMs >= resumed.atMs + READING_MS ? { type: 'stop' } : null;
  const overtaken = events.find((event) => event.type === 'write' && event.id !== id);
  return overtaken !== undefined && nowMs >= overtaken.atMs + READING_MS ? { type: 'resume', id } : null;
}

export const isStale = (event: LockEvent): boolean => event.type === 'write' && event.token < event.highest;

/** The token with which a process believes that it holds the lock, or null. */
export function believedToken(events: readonly LockEvent[], id: Id): number | null {
  const last = events.findLast((event) => event.id === id && (event.type === 'acquired' || event.type === 'lost'));
  return last?.type === 'acquired' ? last.token : null;
}

/** Whether most processes are running after these events. Each is also a member of the store. */
function hasMajority(events: readonly LockEvent[]): boolean {
  const count = (wanted: LockEvent['type']): number => events.filter(({ type }) => type === wanted).length;
  return count('paused') - count('resumed') < IDS.length / 2;
}

/** The caption of the latest event that has one. */
export function captionOf(events: readonly LockEvent[]): string {
  for (let i = events.length - 1; i >= 0; i--) {
    const caption = describe(events[i]!, events.slice(0, i));
    if (caption !== null) return caption;
  }
  return 'Three processes want one lock. Press Play.';
}

function describe(event: LockEvent, earlier: readonly LockEvent[]): string | null {
  const { id } = event;
  const isFirst = !earlier.some(({ type }) => type === 'acquired');
  const previous = earlier.findLast((each) => each.id === id);
  const isAvailable = hasMajority([...earlier, event]);
  switch (event.type) {
    case 'acquired':
      return isFirst
        ? `${id} acquires the lock with fencing token ${event.token}. The others wait.`
        : `The old lease has ended. ${id} acquires the lock with token ${event.token}.`;
    case 'paused':
      if (!isAvailable) return `${id} is paused too. Without a majority, the store cannot renew or grant the lock.`;
      return believedToken(earlier, id) === null
        ? `${id} is paused while it waits for the lock.`
        : `${id} is paused, as by garbage collection. It stops renewing its lease.`;
    case 'resumed':
      if (!isAvailable) return `${id} resumes, but the store still has no majority.`;
      return hasMajority(earlier) ? `${id} resumes.` : `${id} resumes, and the store has a majority again.`;
    case 'lost':
      // The caption of a stale write stays, because it matters more.
      if (isStale(previous!)) return null;
      return isAvailable
        ? `${id} could not renew its lease in time, and gives up the lock.`
        : `${id} gives up the lock: without a majority, the store cannot renew its lease.`;
    case 'write':
      if (!event.isAccepted)
        return `${id} ${previous?.type === 'resumed' ? 'resumes and writes' : 'writes'} with stale token ${event.token}. The resource rejects it.`;
      if (isStale(event)) return `Without the check, the stale write of ${id} overwrites newer data.`;
      return event.token > event.highest && event.highest > 0
        ? `${id} writes with token ${event.token}, now the highest that the resource has seen.`
        : null;
  }
}
