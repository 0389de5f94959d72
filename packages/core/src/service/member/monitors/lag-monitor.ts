/**
 * Detects a *lagging* follower: one that receives the log more slowly than the cluster commits it. Unlike a stalled
 * member, it makes progress, but its reads and calls wait ever longer.
 *
 * A follower cannot measure this, because the commit index reaches it no sooner than the entries. So the leader measures
 * how long ago it committed the first entry that a follower lacks, and reports that to the follower. A majority has every
 * committed entry, so load alone never makes more than a minority of the voters unready.
 *
 * Time is counted in ticks, so that a pause of the process is not mistaken for lag.
 */
import * as f from '@dsys/codec/schema';
import type { NodeId, Transport } from '@dsys/transport';
import type { HealthIssue } from '../../../driver/telemetry/health.ts';
import { onMessages } from '../../cluster/peer-messages.ts';
import type { ServiceNodeStatus } from '../../protocol.ts';
import type { Replica } from '../replica.ts';
import { STALL_TICK_MS } from './stall-detector.ts';

/** `lagMs` is 0 when the follower has caught up. */
type Report = { readonly type: 'lag'; readonly lagMs: number };

const VERSION = 1;
const REPORTS = f.kinds<Report>('report', { lag: { kind: 1, fields: { lagMs: f.varint } } });

/** Read barriers time out from this lag on. A follower has caught up again at half of it. */
const MAX_LAG_MS = 2_000;
/** Time for which a follower may catch up, after a burst or an outage, before it is reported. */
const GRACE_MS = 3_000;
/** Time after which a silent follower counts as unreachable instead, and after which a report expires. */
const EXPIRY_MS = 10_000;
/** Ten minutes. */
const MAX_HISTORY_TICKS = 2_400;

const REMEDY = 'Unless it is catching up after a start or an outage, give it a faster link or disk, or write less';

type LagContext = Pick<Replica, 'leader' | 'node'>;

interface Lag {
  readonly lagMs: number;
  /** When the follower first responded while it was behind. */
  readonly sinceMs: number;
  readonly isReported: boolean;
}

export class LagMonitor {
  private readonly context: LagContext;
  private readonly channel: Pick<Transport, 'send' | 'receive'>;
  private nowMs = 0;
  /** On the leader, the commit index at each tick, the latest last. */
  private history: number[] = [];
  private followers = new Map<NodeId, Lag>();
  private own: { readonly leader: NodeId; readonly lagMs: number; readonly atMs: number } | null = null;

  constructor(context: LagContext, channel: Pick<Transport, 'send' | 'receive'>) {
    this.context = context;
    this.channel = channel;
    onMessages(channel, REPORTS, VERSION, (from, { lagMs }) => {
      if (from === context.leader) this.own = lagMs === 0 ? null : { leader: from, lagMs, atMs: this.nowMs };
    });
  }

  /** Call it every `STALL_TICK_MS`. */
  tick(status: ServiceNodeStatus = this.context.node.status()): void {
    const { followers, commitIndex, chosenIndex } = status;
    this.nowMs += STALL_TICK_MS;
    if (followers.length === 0) {
      this.history = [];
    } else {
      this.history.push(commitIndex ?? chosenIndex ?? 0);
    }

    if (this.history.length > MAX_HISTORY_TICKS) this.history.shift();
    const previous = this.followers;
    this.followers = new Map();

    for (const { id, matchIndex, silentMs } of followers) {
      const lag = this.lagOf(matchIndex, silentMs, previous.get(id));
      if (lag !== null) this.followers.set(id, lag);
      if (lag?.isReported || previous.get(id)?.isReported) this.report(id, lag?.lagMs ?? 0);
    }
  }

  /** Returns the reason why this member is not ready, if it lags. */
  reasons(): HealthIssue[] {
    const { own } = this;
    if (own?.leader !== this.context.leader || this.nowMs - own.atMs >= EXPIRY_MS) return [];
    const detail = `this member is at least ${secondsOf(own)} s behind the leader, ${own.leader}, so its reads and calls may time out. ${REMEDY}`;
    return [{ code: 'lagging', detail }];
  }

  /** On the leader, returns a warning for each follower that lags. */
  warnings(): HealthIssue[] {
    return [...this.followers].flatMap(([id, lag]) => {
      const detail = `${id} is at least ${secondsOf(lag)} s behind this leader, so its reads and calls may time out. ${REMEDY}.`;
      return lag.isReported ? [{ code: 'follower-lagging', detail }] : [];
    });
  }

  private lagOf(matchIndex: number, silentMs: number, previous: Lag | undefined): Lag | null {
    const { history, nowMs } = this;
    const lagMs = (history.length - 1 - history.findLastIndex((index) => index <= matchIndex)) * STALL_TICK_MS;
    const respondedAtMs = nowMs - silentMs;
    if (previous === undefined) {
      return lagMs >= MAX_LAG_MS && silentMs < MAX_LAG_MS / 2 ? { lagMs, sinceMs: nowMs, isReported: false } : null;
    }
    if (lagMs < MAX_LAG_MS / 2 || silentMs >= EXPIRY_MS) return null;
    const { sinceMs, isReported } = previous;
    return { lagMs, sinceMs, isReported: isReported || (lagMs >= MAX_LAG_MS && respondedAtMs - sinceMs >= GRACE_MS) };
  }

  /** The bulk lane lets the report pass the entries that are queued for the follower. */
  private report(to: NodeId, lagMs: number): void {
    this.channel.send(to, f.encodeVersioned(REPORTS, VERSION, { type: 'lag', lagMs }), 'bulk');
  }
}

const secondsOf = ({ lagMs }: { readonly lagMs: number }): number => Math.floor(lagMs / 1_000);
