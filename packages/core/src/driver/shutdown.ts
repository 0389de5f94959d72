import type { Transport } from '@dsys/transport';
import type { Storage } from '@dsys/wal';

/** The parts that end with a node. */
export interface EndingOptions {
  readonly transport: Transport;
  readonly storage: Storage;
  /**
   * Work that goes on beside the turns: the state machine's, and that on snapshots. Each function resolves once its
   * work is idle.
   */
  readonly busy: readonly (() => Promise<void>)[];
  readonly onEnded: () => void;
}

/**
 * Closes the parts of a node, either tidily or without waiting for a part that hangs. The node has ended as soon as one
 * way is done.
 */
export class Ending {
  private readonly options: EndingOptions;
  private readonly promise: Promise<void>;
  private resolve: () => void = () => undefined;
  private reject: (error: unknown) => void = () => undefined;
  private isBegun = false;
  private isAbandoned = false;

  constructor(options: EndingOptions) {
    this.options = options;
    this.promise = new Promise<void>((resolve, reject) => {
      this.resolve = resolve;
      this.reject = reject;
    });
    // When a node ends by itself, perhaps no caller waits for this promise. Its rejection must not count as unhandled.
    this.promise.catch(() => undefined);
  }

  /** May be called again, and with `abandon` after a call without. */
  begin(abandon: boolean): Promise<void> {
    if (abandon && !this.isAbandoned) {
      this.isAbandoned = true;
      this.follow(this.abandon());
    } else if (!abandon && !this.isBegun && !this.isAbandoned) {
      this.isBegun = true;
      this.follow(this.closeTidily());
    }
    return this.promise;
  }

  private follow(work: Promise<void>): void {
    work.finally(this.options.onEnded).then(this.resolve, this.reject);
  }

  private async closeTidily(): Promise<void> {
    const { transport, storage, busy } = this.options;
    const faults: unknown[] = [];
    // A part that can't be closed must not keep the others open: a storage has a lock to give back.
    for (const end of [() => transport.close(), ...busy, () => storage.close()])
      await attempt(end).catch((fault: unknown) => faults.push(fault));
    if (faults.length > 0) throw faults[0];
  }

  private async abandon(): Promise<void> {
    const { transport, storage, busy } = this.options;
    for (const idle of busy) void idle(); // they let go of what they hold, whenever they can
    const ends = [attempt(() => transport.close()), attempt(() => storage.close({ abandon: true }))];
    await Promise.allSettled(ends);
    await Promise.all(ends);
  }
}

/** Turns an error that `end` throws into a rejection. */
async function attempt(end: () => Promise<void>): Promise<void> {
  await end();
}
