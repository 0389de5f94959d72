/**
 * A client's live queries, as long polls. Each poll starts with a linearizable read, so its state includes every state
 * that any member has shown before. Results therefore stay in log order across failovers, and a member that is cut off
 * from the majority fails its next poll.
 */
import type { Clock } from '../../driver/time/clock.ts';
import { type Deadline, deadlineIn, onAbort, pause } from '../deadline.ts';
import type { NextResult } from './subscription.ts';

/** The answer to one poll. `result` is empty if nothing has changed, and `digest` is absent after a plain query. */
export interface Polled {
  readonly result: Uint8Array;
  readonly digest?: string;
}

/** Sends a poll to one member after another. If `waitMs` is 0, it sends a plain query. */
export type Poll = (seenDigest: string, waitMs: number, deadline: Deadline) => Promise<Polled>;

const WAIT_MS = 2_000;
/** A member reads 2,048 pending requests per connection, and commands need up to 1,000 of them. */
const MAX_LONG_POLLS = 500;
const PLAIN_INTERVAL_MS = 1_000;

export class Polling {
  private readonly clock: Clock;
  private longPolls = 0;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** @param timeoutMs - Timeout of the first result. Later polls are retried for as long as an outage lasts. */
  source(poll: Poll, timeoutMs: number): NextResult {
    let seen: Uint8Array | null = null;
    let seenDigest = '';
    let dueAt = 0;
    return async (signal) => {
      for (;;) {
        if (this.clock.now() < dueAt) await pause(this.clock, dueAt - this.clock.now(), signal);
        const deadline = deadlineIn(this.clock, seen === null ? timeoutMs : Number.POSITIVE_INFINITY, signal);
        const polled = await this.send(poll, seenDigest, seen !== null, deadline);
        if (polled === null) return null;

        const { result, digest } = polled;
        if (digest === undefined && seen !== null) dueAt = this.clock.now() + PLAIN_INTERVAL_MS;
        if (result.length === 0) continue;

        seenDigest = digest ?? '';
        if (seen?.length === result.length && seen.every((byte, i) => byte === result[i])) continue;

        seen = new Uint8Array(result);
        return result;
      }
    };
  }

  /** Resolves with null as soon as the signal aborts. The poll keeps its slot until the member has answered. */
  private send(poll: Poll, seenDigest: string, mayWait: boolean, deadline: Deadline): Promise<Polled | null> {
    const isLong = mayWait && this.longPolls < MAX_LONG_POLLS;
    if (isLong) this.longPolls++;
    return new Promise((resolve, reject) => {
      const unsubscribe = onAbort(deadline.signal!, () => resolve(null));
      const release = (): void => {
        unsubscribe();
        if (isLong) this.longPolls--;
      };
      poll(seenDigest, isLong ? WAIT_MS : 0, deadline)
        .finally(release)
        .then(resolve, reject);
    });
  }
}
