/** The unsettled writes that began between two calls of `settled`. */
class Generation {
  count = 0;
  onSettled: (() => void) | undefined;
  readonly leave = (): void => {
    if (--this.count === 0) this.onSettled?.();
  };
}

/** Lets the release of a lock wait for all earlier writes, and for no later one. It counts them instead of listing them. */
export class PendingWrites {
  private current = new Generation();
  private earlier: Promise<void> | null = null;

  /** Returns its argument, whose rejection then counts as handled. */
  add<T>(write: Promise<T>): Promise<T> {
    const { current } = this;
    current.count++;
    write.then(current.leave, current.leave);
    return write;
  }

  /** Resolves once all writes so far have succeeded or failed. Returns null if they already have. */
  settled(): Promise<void> | null {
    const { current, earlier } = this;
    if (current.count === 0) return earlier;
    const all: Promise<void> = new Promise<void>((resolve) => (current.onSettled = resolve)).then(async () => {
      await earlier;
      if (this.earlier === all) this.earlier = null;
    });
    this.current = new Generation();
    this.earlier = all;
    return all;
  }
}
