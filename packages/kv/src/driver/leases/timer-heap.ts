/** A binary min-heap of timers. Each knows its position, so that it can be moved or removed in logarithmic time. */

export interface HeapTimer {
  readonly dueAt: number;
  /** Its index in the heap, which only the heap sets. */
  position: number;
}

export class TimerHeap<T extends HeapTimer> {
  private readonly timers: T[] = [];

  /** The earliest timer. */
  get first(): T | undefined {
    return this.timers[0];
  }

  /** The time of the earliest timer, or infinity. */
  get dueAt(): number {
    return this.timers[0]?.dueAt ?? Number.POSITIVE_INFINITY;
  }

  add(timer: T): void {
    this.place(timer, this.timers.length);
    this.update(timer);
  }

  remove(timer: T): void {
    const last = this.timers.pop()!;
    if (last === timer) return;
    this.place(last, timer.position);
    this.update(last);
  }

  /** Restores the order after a timer's `dueAt` has changed. */
  update(timer: T): void {
    const { timers } = this;
    const { dueAt } = timer;
    let at = timer.position;
    while (at > 0) {
      const parent = (at - 1) >>> 1;
      if (timers[parent]!.dueAt <= dueAt) break;
      this.place(timers[parent]!, at);
      at = parent;
    }

    for (let child = 2 * at + 1; child < timers.length; child = 2 * at + 1) {
      if (child + 1 < timers.length && timers[child + 1]!.dueAt < timers[child]!.dueAt) child++;
      if (timers[child]!.dueAt >= dueAt) break;
      this.place(timers[child]!, at);
      at = child;
    }

    this.place(timer, at);
  }

  /** Returns the timers that are due, without removing them. It visits only these and their children. */
  due(now: number): T[] {
    const found: T[] = [];
    const visit = (timer: T | undefined): void => {
      if (timer !== undefined && timer.dueAt <= now) found.push(timer);
    };
    visit(this.timers[0]);
    for (const { position } of found) {
      visit(this.timers[2 * position + 1]);
      visit(this.timers[2 * position + 2]);
    }
    return found;
  }

  private place(timer: T, position: number): void {
    this.timers[position] = timer;
    timer.position = position;
  }
}
