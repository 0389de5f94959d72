/**
 * Detects code that replays the log differently than it first ran.
 *
 * A member records the SHA-256 of its encoded state: shortly after calls, at each checkpoint, and when it closes.
 * Guarantee: after a restart, it neither passes a recorded index with another state, nor checkpoints that state.
 *
 * Unchanged code always matches, because only committed entries are executed, and the encoding is the one that all
 * members must agree on in checkpoints. An index that a checkpoint or state transfer skips is never compared.
 */
import type { Clock, Log } from '@dsys/core/driver';
import { StartupFailed } from '@dsys/core/service';
import { CallSlicer, withRemedy, withResetAdvice } from '@dsys/core/service/internal';
import type { PbftNode } from '../driver/pbft-node.ts';
import { slotUpTo } from '../ordering/slots.ts';
import { STORED_CONSTANT_REMEDY } from './remedies.ts';
import type { Executor } from './replicated/executor.ts';
import { type ServiceMachine, type StateChecksum, stateMachineOf } from './replicated/state-machine.ts';

const MIN_DELAY_MS = 100;
/**
 * Maximum pause between checksums. It takes two slow checksums to lengthen the pause, and one fast one to restore it.
 */
const MAX_DELAY_MS = 600_000;
/** The pause after a checksum, as a multiple of its duration. Checksums thus take about 3% of the time. */
const PAUSE_FACTOR = 32;
/** A replay can cross the two checkpoints of the window, and a third whose stability was not on disk yet. */
export const MAX_CHECKPOINTS = 3;
const POLL_MS = 5;

export interface ChecksumFile {
  /** The member's data directory. */
  readonly dir: string;
  readonly path: string;
  /** The contents at the start, in ascending order of index. */
  readonly saved: readonly StateChecksum[];
  write(checksums: readonly StateChecksum[]): Promise<void>;
}

interface Context {
  readonly id: string;
  readonly file: ChecksumFile;
  readonly clock: Clock;
  readonly log: Log;
}

export class ReplayVerifier {
  readonly machine: ServiceMachine;
  private readonly context: Context;
  /** Those of the latest checkpoints, and the last two. */
  private checksums: readonly StateChecksum[];
  private writing: Promise<void> = Promise.resolve();
  private cancelTimer: (() => void) | null = null;
  private delayMs = MIN_DELAY_MS;
  private previousCostMs = 0;
  private hasNewCalls = false;
  private isRecording = false;

  constructor(executor: Executor, context: Context) {
    this.context = context;
    this.checksums = context.file.saved;
    this.machine = stateMachineOf(executor, new CallSlicer(context.clock), {
      expected: new Map(this.checksums.map(({ index, checksum }) => [index, checksum])),
      onMismatch: (index) => this.refuse(index),
      onChecksum: (checksum) => this.save(checksum),
      onExecuted: () => {
        this.hasNewCalls = true;
        this.schedule();
      },
    });
  }

  /**
   * Waits until the node has loaded its checkpoint and replayed its own log, and starts recording. If it rejects, the node
   * is closed.
   */
  async start(node: PbftNode, signal: AbortSignal | undefined, isRestoring: () => boolean): Promise<void> {
    let failure = null as Error | null;
    node.on('failed', (error) => (failure = error));

    // The node reports its lag only after its first turn, and that does not include a checkpoint.
    if (this.checksums.length > 0) await new Promise<void>((resolve) => this.context.clock.nextTurn(resolve));
    while (failure === null && !signal?.aborted && (isRestoring() || node.status().lag.entries > 0)) await this.pause();
    if (failure !== null || signal?.aborted) {
      await node.close().catch(() => undefined);
      await this.close(failure);
      throw failure?.cause instanceof StartupFailed ? failure.cause : (failure ?? signal?.reason);
    }

    this.isRecording = true;
    this.schedule();
  }

  /** Call it after the node has stopped. It never rejects. */
  async close(failure: Error | null): Promise<void> {
    this.isRecording = false;
    this.cancelTimer?.();
    await this.machine.reportChecksum();
    // A quorum has outvoted this state, so the correct code must not be held to it.
    if (Object(failure?.cause).code === 'state-diverged') this.write([]);
    await this.writing;
  }

  private schedule(): void {
    if (this.isRecording && this.hasNewCalls) {
      this.cancelTimer ??= this.context.clock.wakeAfter(this.delayMs, () => void this.record());
    }
  }

  private async record(): Promise<void> {
    const { clock } = this.context;
    const startMs = clock.now();
    this.hasNewCalls = false;
    await this.machine.reportChecksum();

    // The lower of two durations counts, because one may include a pause of the process.
    const costMs = clock.now() - startMs;
    const delayMs = PAUSE_FACTOR * Math.min(costMs, this.previousCostMs);
    this.delayMs = Math.min(Math.max(MIN_DELAY_MS, delayMs), MAX_DELAY_MS);
    this.previousCostMs = costMs;

    await this.writing;
    this.cancelTimer = null;
    this.schedule();
  }

  private save(next: StateChecksum): void {
    const last = this.checksums.at(-1);
    // A replay must not replace a checksum that it has yet to reach.
    if (last !== undefined && next.index < last.index) return;
    if (next.index === last?.index && (last.isCheckpoint || !next.isCheckpoint)) return;
    const kept = this.checksums.filter((each) => each.isCheckpoint).slice(-MAX_CHECKPOINTS);
    // A restarted member needs its peers to commit the last slot again. It can reach the previous checksum alone.
    if (last !== undefined && !last.isCheckpoint && last.index < next.index) kept.push(last);
    this.write([...kept, next]);
  }

  private write(checksums: readonly StateChecksum[]): void {
    const { id, file, log } = this.context;
    this.checksums = checksums;
    this.writing = this.writing
      .then(() => (checksums === this.checksums ? file.write(checksums) : undefined))
      .catch((error) => log('warn', 'the state checksum could not be saved', { node: id, error: String(error) }));
  }

  private refuse(index: number): never {
    const { id, file } = this.context;
    const slot = slotUpTo(index - 1) + 1;
    const message =
      `The state of ${id} at slot ${slot} differs from its state before the restart. ` +
      'If you have edited state, a command or accept, restart with the previous code, and see "Deploy new code" in the guide "PBFT services". ' +
      `If the previous code fails too, it is not deterministic. ${STORED_CONSTANT_REMEDY}`;
    throw withRemedy(new StartupFailed('replay-mismatch', withResetAdvice(message, file.dir)));
  }

  private pause(): Promise<void> {
    return new Promise((resolve) => this.context.clock.wakeAfter(POLL_MS, resolve));
  }
}
