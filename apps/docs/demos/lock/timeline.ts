/** The recent events as one lane per process. Positions are percentages of the lane's width. */
import type { LockEvent } from './cluster.ts';
import { IDS, type Id } from './processes.ts';
import { isStale } from './story.ts';

/** The time span that is shown, which fits the guided run. */
export const WINDOW_MS = 18_000;

export interface Lane {
  readonly id: Id;
  /** `holds`: the process believes that it holds the lock. */
  readonly spans: readonly { readonly kind: 'holds' | 'paused'; readonly left: number; readonly width: number }[];
  readonly writes: readonly {
    readonly left: number;
    readonly token: number;
    readonly outcome: 'accepted' | 'rejected' | 'corrupts';
  }[];
}

const SPANS = [
  ['holds', 'acquired', 'lost'],
  ['paused', 'paused', 'resumed'],
] as const;

export function lanesOf(events: readonly LockEvent[], nowMs: number): Lane[] {
  // A margin keeps the newest write inside the lane.
  const startMs = Math.max(0, nowMs + 1_000 - WINDOW_MS);
  const at = (ms: number): number => (100 * Math.max(0, ms - startMs)) / WINDOW_MS;
  return IDS.map((id) => {
    const own = events.filter((event) => event.id === id);
    const spans = SPANS.flatMap(([kind, begins, ends]) =>
      own.flatMap(({ type, atMs }, i) => {
        if (type !== begins) return [];
        const endMs = own.slice(i).find((event) => event.type === ends)?.atMs ?? nowMs;
        return endMs > startMs ? [{ kind, left: at(atMs), width: at(endMs) - at(atMs) }] : [];
      }),
    );
    const writes = own.flatMap((event): Lane['writes'] => {
      if (event.type !== 'write' || event.atMs < startMs) return [];
      const outcome = !event.isAccepted ? 'rejected' : isStale(event) ? 'corrupts' : 'accepted';
      return [{ left: at(event.atMs), token: event.token, outcome }];
    });
    return { id, spans, writes };
  });
}
