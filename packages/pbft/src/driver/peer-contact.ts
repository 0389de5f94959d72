/**
 * Detects that a replica is cut off from a quorum, on any transport. It needs no messages of its own, because a busy
 * replica sends votes, and an idle one broadcasts STATUS. Only `health()` uses the result, so the frames need not be
 * verified. A peer counts again with its next frame.
 */
import type { NodeId } from '@dsys/transport';
import { IDLE_INTERVALS } from '../checkpoints/catch-up.ts';
import type { PbftState } from '../state.ts';

/** A peer is silent after this many idle periods, so that two lost broadcasts cause no alarm. */
const SILENT_PERIODS = 3.5;
/** Allows for pauses, and for peers with a higher `resendMs`. */
const MIN_SILENCE_MS = 10_000;

export class PeerContact {
  private readonly state: () => Readonly<PbftState>;
  private readonly now: () => number;
  private readonly lastFrameAt = new Map<NodeId, number>();
  /** The start counts as contact, which gives the peers time to connect. */
  private readonly startedAt: number;

  constructor(state: () => Readonly<PbftState>, now: () => number) {
    this.state = state;
    this.now = now;
    this.startedAt = now();
  }

  onFrame(from: NodeId): void {
    if (this.state().cluster.ids.includes(from)) this.lastFrameAt.set(from, this.now());
  }

  /** Describes the silent peers, or returns null if the other replicas are a quorum. */
  missingQuorum(): string | null {
    const { id: self, cluster, settings } = this.state();
    const silenceMs = Math.max(MIN_SILENCE_MS, SILENT_PERIODS * IDLE_INTERVALS * settings.resendMs);
    const since = this.now() - silenceMs;
    const silent = cluster.ids.filter((id) => id !== self && (this.lastFrameAt.get(id) ?? this.startedAt) < since);
    if (cluster.ids.length - silent.length >= cluster.quorum) return null;
    return `a quorum needs ${cluster.quorum} replicas, but nothing has arrived from ${silent.join(', ')} for ${Math.floor(silenceMs / 1_000)} s; check that they run with the same resendMs, and check the network`;
  }
}
