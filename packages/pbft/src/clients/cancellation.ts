/** The end of one request, for all parts of a client that wait for something. Each listener of an `AbortSignal` would take some microseconds. */
export class Ending {
  private readonly controller = new AbortController();
  private readonly waiting = new Set<() => void>();

  /** For calls that know nothing of this class. */
  get signal(): AbortSignal {
    return this.controller.signal;
  }

  get isOver(): boolean {
    return this.controller.signal.aborted;
  }

  /** Calls it once the request is over. */
  add(run: () => void): void {
    this.waiting.add(run);
  }

  /** It need not be told any more. */
  delete(run: () => void): void {
    this.waiting.delete(run);
  }

  /** The request is over; a second time nothing happens. */
  end(): void {
    if (this.isOver) return;
    this.controller.abort(GIVEN_UP);
    for (const run of [...this.waiting]) run();
  }
}

/** Made once: an error costs more than the rest of a request. */
const GIVEN_UP = new Error('the request is over');
