/** A CASPaxos cluster in virtual time, with a fixed message delay and flush duration. */
import { Harness } from './harness.ts';

export class TimedCluster extends Harness {
  /** When each message in flight arrives. */
  private readonly arrivals = new WeakMap<object, number>();
  /** Each node's flush in flight. As in the executor, only consecutive writes of one kind share a flush. */
  private readonly flushes = new Map<string, { readonly count: number; readonly at: number }>();

  /** Runs for `ms` in steps of `delayMs`, and calls `load` before each step. */
  run(ms: number, { delayMs, flushMs }: { delayMs: number; flushMs: number }, load = (): void => undefined): void {
    for (const end = this.now + ms; this.now < end; this.now += delayMs) {
      load();
      for (const envelope of this.mail) if (this.arrivals.get(envelope)! <= this.now) this.deliver(envelope);
      for (const id of this.nodes.keys()) {
        this.runDisk(id, flushMs);
        this.wake(id, this.now);
      }
      for (const envelope of this.mail) this.arrivals.set(envelope, this.now + delayMs);
    }
  }

  private runDisk(id: string, flushMs: number): void {
    const flush = this.flushes.get(id);
    if (flush !== undefined && flush.at > this.now) return;
    if (flush !== undefined) this.flush(id, flush.count);
    this.flushes.delete(id);
    const { writing } = this.node(id);
    const other = writing.findIndex(({ essential }) => essential !== writing[0]!.essential);
    if (writing.length > 0)
      this.flushes.set(id, { count: other === -1 ? writing.length : other, at: this.now + flushMs });
  }
}
