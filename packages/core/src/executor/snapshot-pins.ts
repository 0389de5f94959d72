/** The reference count of one snapshot. A deferred removal happens when it reaches zero. */
interface Pin {
  readonly count: number;
  readonly isRemovalPending: boolean;
}

/** Pins snapshots that are being read or installed, so that they are not removed. */
export class SnapshotPins {
  private byName: ReadonlyMap<string, Pin> = new Map();

  pin(name: string): void {
    const { count = 0, isRemovalPending = false } = this.byName.get(name) ?? {};
    this.set(name, { count: count + 1, isRemovalPending });
  }

  /** Returns whether the snapshot can be removed immediately. If not, the last `unpin` returns true. */
  maybeRemove(name: string): boolean {
    const pin = this.byName.get(name);
    if (pin === undefined) return true;
    this.set(name, { ...pin, isRemovalPending: true });
    return false;
  }

  /** Releases one pin. Returns whether the snapshot must be removed now. */
  unpin(name: string): boolean {
    const pin = this.byName.get(name);
    if (pin === undefined) return false;
    this.set(name, pin.count > 1 ? { ...pin, count: pin.count - 1 } : null);
    return pin.count === 1 && pin.isRemovalPending;
  }

  clone(): SnapshotPins {
    const copy = new SnapshotPins();
    copy.byName = this.byName;
    return copy;
  }

  fingerprint(): string {
    return [...this.byName]
      .map(([name, { count, isRemovalPending }]) => `${name}*${count}${isRemovalPending ? '-' : ''}`)
      .sort()
      .join();
  }

  private set(name: string, pin: Pin | null): void {
    const byName = new Map(this.byName);
    if (pin === null) {
      byName.delete(name);
    } else {
      byName.set(name, pin);
    }
    this.byName = byName;
  }
}
