import type { Log } from '../../driver/telemetry/hooks.ts';
import type { Clock } from '../../driver/time/clock.ts';

/** An ordinary start is shorter than this, and logs nothing. */
const QUIET_MS = 2_000;
const REPEAT_MS = 30_000;

/** Logs what a node is waiting for: when the reason changes, and periodically otherwise. */
export class WaitLog {
  /** The latest reason, for `health()`. */
  reason = 'the node to start';
  private readonly clock: Clock;
  private readonly log: Log;
  private readonly node: string;
  private logged = '';
  private loggedAt: number;

  constructor(clock: Clock, log: Log, node: string) {
    this.clock = clock;
    this.log = log;
    this.node = node;
    this.loggedAt = clock.now();
  }

  waitingFor(reason: string, problems = '', remedy = ''): void {
    this.reason = problems === '' ? reason : `${reason} (${problems})`;
    if (remedy !== '') this.reason += `. ${remedy}`;

    const now = this.clock.now();
    if (now - this.loggedAt < (this.reason === this.logged ? REPEAT_MS : QUIET_MS)) return;
    this.logged = this.reason;
    this.loggedAt = now;
    this.log('warn', `waiting for ${this.reason}`, { node: this.node });
  }
}
