/**
 * Computes the checksums of a typed service's state for its state checks, one at a time.
 *
 * A new check discards the reports of the previous one, so its hash is of no further use. If the state has changed since,
 * that hash is abandoned. Otherwise the new check takes it over. Members that start together each request a check, and so
 * still hash their states only once.
 */
import type { Replica } from '../../member/replica.ts';

export type HasherContext = Pick<Replica, 'clock' | 'machine' | 'node' | 'runner' | 'signal'>;

export interface StateHash {
  /** There is none if the state cannot be serialized. */
  readonly checksums: readonly string[];
  readonly tookMs: number;
  /** The part of that time in which the hash had the thread. */
  readonly workMs: number;
}

interface Latest {
  /** It changes with the state, and with the rules for its checksum. */
  readonly key: string;
  readonly abandon: () => void;
  readonly result: Promise<StateHash | null>;
}

export class StateHasher {
  private readonly context: HasherContext;
  private latest: Latest | null = null;

  constructor(context: HasherContext) {
    this.context = context;
  }

  /** Hashes the present state. Resolves with null if the next call, or the member's end, has abandoned the hash. */
  hash(): Promise<StateHash | null> {
    const { commandIndex, formatLevel, restoreCount } = this.context.machine;
    const key = `${commandIndex} ${restoreCount} ${formatLevel}`;
    if (this.latest?.key !== key) {
      this.latest?.abandon();
      let isSuperseded = false;
      this.latest = { key, abandon: () => (isSuperseded = true), result: this.compute(() => isSuperseded) };
    }
    return this.latest.result;
  }

  /** Makes the next check read the state again, which a query may have changed through `original`. */
  forget(): void {
    this.latest = null;
  }

  private async compute(isSuperseded: () => boolean): Promise<StateHash | null> {
    const { clock, machine, node, runner, signal } = this.context;
    const { serializer } = runner!;
    // The node outlives the signal while `close()` takes its snapshot, which needs the verdict of this check.
    const isAbandoned = (): boolean => isSuperseded() || (signal.aborted && !node.health().live);
    const startMs = clock.now();

    const checksums = await serializer.checksums(machine.formatLevel, isAbandoned);
    if (isAbandoned()) return null;

    if (checksums.length === 0) this.forget(); // A new type can make the state serializable.
    return { checksums, tookMs: clock.now() - startMs, workMs: serializer.checksumWorkMs };
  }
}
