/**
 * Detects a *stalled* member: one that answers the leader's heartbeats but applies nothing, for example because its disk
 * is full or hangs. It looks healthy to its clients, while its copy of the state becomes ever older.
 *
 * A member usually knows that it is behind, because its commit index exceeds its applied index. One that needs a
 * snapshot does not learn the commit index, so an idle follower also confirms with a read barrier that it is up to date.
 *
 * Time is counted in ticks, so that a pause of the process or a blocked event loop is not mistaken for a stall.
 */
import type { NodeId } from '@dsys/transport';
import type { HealthIssue } from '../../../driver/telemetry/health.ts';
import type { StateMachine } from '../../../protocol/state-machine.ts';
import type { ServiceNode, ServiceNodeStatus } from '../../protocol.ts';

export const STALL_TICK_MS = 250;
/** A member that is behind is stalled after this time without progress. */
const STALL_MS = 3_000;
/** A follower that has applied nothing for this time checks whether it is behind. */
const PROBE_AFTER_MS = 2_000;

/** The parts of a member that the detector uses. */
export interface StallContext {
  readonly id: NodeId;
  readonly node: Pick<ServiceNode, 'status' | 'read'>;
  /** Time after which a follower has noticed that its leader is gone, in milliseconds. */
  readonly silenceMs: number;
}

export class StallDetector {
  /** Time for which the member has known of committed entries without making progress, in milliseconds. */
  behindMs = 0;
  private readonly context: StallContext;
  /** Time under the same leader without progress or a successful read barrier, in milliseconds. */
  private unconfirmedMs = 0;
  private appliedIndex = 0;
  private leader: NodeId | null = null;
  private hasMovedChunk = false;
  private isProbing = false;

  constructor(context: StallContext) {
    this.context = context;
  }

  get isStalled(): boolean {
    return this.behindMs >= STALL_MS || this.unconfirmedMs >= PROBE_AFTER_MS + this.context.silenceMs;
  }

  /** Returns a state machine whose snapshots count as progress while they are encoded or restored. */
  observe(machine: StateMachine): StateMachine {
    return {
      apply: (entries) => machine.apply(entries),
      snapshot: (point) => this.observeChunks(machine.snapshot(point)),
      restore: (chunks, point) => machine.restore(this.observeChunks(chunks), point),
    };
  }

  /** Records that a part of a batch was applied, or that a part of the state was encoded, hashed or restored. */
  noteProgress(): void {
    this.hasMovedChunk = true;
  }

  /** Call it every `STALL_TICK_MS`. */
  tick(status: ServiceNodeStatus = this.context.node.status()): void {
    const { id } = this.context;
    const { leader, appliedIndex = 0, durableIndex = 0, commitIndex, chosenIndex } = status;

    // A snapshot explains a delay only if entries are ready to be applied, and not if they wait for the disk.
    const hasProgressed = appliedIndex !== this.appliedIndex || (this.hasMovedChunk && durableIndex > appliedIndex);
    const isBehind = (commitIndex ?? chosenIndex ?? 0) > appliedIndex;
    const keepsFollowing = leader !== null && leader !== id && leader === this.leader;
    this.behindMs = isBehind && !hasProgressed ? this.behindMs + STALL_TICK_MS : 0;
    this.unconfirmedMs = keepsFollowing && !hasProgressed ? this.unconfirmedMs + STALL_TICK_MS : 0;
    this.appliedIndex = appliedIndex;
    this.leader = leader;
    this.hasMovedChunk = false;
    if (this.unconfirmedMs >= PROBE_AFTER_MS && !this.isProbing) void this.probe();
  }

  reasons(): HealthIssue[] {
    if (!this.isStalled) return [];
    const seconds = Math.floor(Math.max(this.behindMs, this.unconfirmedMs) / 1_000);
    const detail =
      `this member has not caught up with the leader for ${seconds} s, so its copy may be outdated, and its calls and watches wait. ` +
      'Check its disk and its connection to the leader, and see stalled in the guide "Health codes"';
    return [{ code: 'stalled', detail }];
  }

  private async probe(): Promise<void> {
    this.isProbing = true;
    const result = await this.context.node.read({}).catch(() => null);
    this.isProbing = false;
    if (result?.outcome === 'readable') this.unconfirmedMs = 0;
  }

  private async *observeChunks(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      this.noteProgress();
      yield chunk;
    }
  }
}
