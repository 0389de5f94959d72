/**
 * Lets a repair read or replace a state machine between two batches of entries, unseen by the protocol. The protocol's own
 * snapshot transfer cannot repair a member, because it ignores a snapshot of entries that the member has committed.
 *
 * A donor's state is older than the member's by the time that it arrives. So the member records the entries that it applies
 * during the transfer, and applies them again to the new state. Its applied index, log and vote never change.
 */
import { SnapshotRefused } from '../../executor/failure-marks.ts';
import type { Entry } from '../../protocol/output.ts';
import type { StateMachine } from '../../protocol/state-machine.ts';
import type { Quarantine } from './quarantine.ts';

/** The state, registry and sessions after the entry at `index`. */
export interface TransferredState {
  readonly index: number;
  readonly chunks: AsyncIterable<Uint8Array>;
}

type Guard = Pick<Quarantine, 'isExcluded' | 'keepState' | 'lacksChosenState' | 'maySnapshot' | 'onReplaced'>;

export class ReplaceableMachine implements StateMachine {
  /** Index of the latest entry or snapshot that the protocol has passed in. */
  index = 0;
  /** Whether the protocol is installing a snapshot. */
  isRestoring = false;
  /** Whether the state may be older than the node's applied index. */
  isReplacing = false;
  private readonly machine: StateMachine;
  private readonly quarantine: Guard;
  private readonly beforeCompaction: () => Promise<void> | undefined;
  private readonly opened = Promise.withResolvers<void>();
  /** Pending while the machine is in use. It never rejects. */
  private busy: Promise<void> | null = null;
  /** Whether the state is a peer's snapshot, whose predecessor was kept. It bounds the files of a member that keeps lagging. */
  private hasKeptOriginal = false;
  /** All batches after the index `from`. */
  private recording: { readonly from: number; readonly batches: (readonly Entry[])[] } | null = null;

  /** @param beforeCompaction - Can delay or refuse the completion of a snapshot, after which the protocol compacts its log. */
  constructor(machine: StateMachine, quarantine: Guard, beforeCompaction: () => Promise<void> | undefined) {
    this.machine = machine;
    this.quarantine = quarantine;
    this.beforeCompaction = beforeCompaction;
    void this.occupy(this.opened.promise);
  }

  /** Ends the initial wait. Call it once the member listens for the node's failure, which the first entry can cause. */
  open(): void {
    this.opened.resolve();
  }

  apply(entries: readonly Entry[]): ReturnType<StateMachine['apply']> {
    if (this.busy !== null) return this.busy.then(() => this.apply(entries));
    this.index = entries.at(-1)!.index;
    this.recording?.batches.push(entries);
    const results = this.machine.apply(entries);
    return 'then' in results ? this.occupy(results) : results;
  }

  async *snapshot(): AsyncGenerator<Uint8Array> {
    if (this.isReplacing || !this.quarantine.maySnapshot) {
      throw new SnapshotRefused('this member takes no snapshot until its diverged state has been repaired');
    }
    this.hasKeptOriginal = false;
    yield* this.machine.snapshot();
    const delay = this.beforeCompaction();
    if (delay !== undefined) await delay;
  }

  restore(chunks: AsyncIterable<Uint8Array>, point: { readonly index: number }): Promise<void> {
    return this.exclusively(async () => {
      const mayDiffer = this.quarantine.isExcluded || this.quarantine.lacksChosenState;
      if (this.index > 0 && mayDiffer && !this.hasKeptOriginal) {
        // The protocol has already adopted the snapshot, so a full disk cannot postpone it.
        await this.keepState().catch(() => undefined);
        this.hasKeptOriginal = true;
      }

      this.recording = null;
      this.index = point.index;
      this.isRestoring = true;
      await this.machine.restore(chunks, point);
      this.isRestoring = false;
    });
  }

  /** Returns the state for a transfer to another member. Read it to its end, or call `return`. */
  capture(): Promise<{ index: number; first: Uint8Array; rest: AsyncIterator<Uint8Array> }> {
    return this.exclusively(async () => {
      const rest = this.machine.snapshot()[Symbol.asyncIterator]();
      return { index: this.index, first: (await rest.next()).value, rest };
    });
  }

  /** Call it before a transfer is requested. */
  startRecording(): void {
    this.recording = { from: this.index, batches: [] };
  }

  /** Frees the recorded entries. */
  stopRecording(): void {
    this.recording = null;
  }

  /** Writes the present state to disk, if it can be replaced by the transferred one. Call it before `replace`. */
  keep({ index }: TransferredState): Promise<void> {
    return this.exclusively(async () => (this.connects(index) ? this.keepState() : undefined));
  }

  /**
   * Replaces the state. Resolves with false if the recording does not connect the transferred state to the applied index.
   *
   * @param isWanted - Called at the last moment, because any entry can start or cancel a repair.
   * @param pause - Called between batches, so that the protocol keeps running.
   * @throws Error if that state cannot be restored, or an entry cannot be applied. The member must then stop.
   */
  replace(
    { index, chunks }: TransferredState,
    isWanted: () => boolean,
    pause: () => Promise<void> | undefined,
  ): Promise<boolean> {
    return this.exclusively(async () => {
      if (!this.connects(index) || !isWanted()) return false;

      const recording = this.recording!;
      this.recording = null;
      this.isReplacing = true;
      await this.machine.restore(chunks);
      this.quarantine.onReplaced(this.index);

      for (const batch of recording.batches) {
        await this.machine.apply(batch.filter((entry) => entry.index > index));
        await pause();
      }

      this.isReplacing = false;
      return true;
    });
  }

  private connects(index: number): boolean {
    return this.recording !== null && index >= this.recording.from && index <= this.index;
  }

  private keepState(): Promise<void> {
    return this.quarantine.keepState(this.index, () => this.machine.snapshot());
  }

  private exclusively<T>(work: () => Promise<T>): Promise<T> {
    return this.busy === null ? this.occupy(work()) : this.busy.then(() => this.exclusively(work));
  }

  private occupy<T>(work: Promise<T>): Promise<T> {
    const release = (): void => {
      this.busy = null;
    };
    this.busy = work.then(release, release);
    return work;
  }
}
