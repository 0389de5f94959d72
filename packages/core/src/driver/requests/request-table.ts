/**
 * Requests in flight, by their increasing number. A `Map` with this much turnover keeps finished requests alive through
 * V8's young-generation collections, because each table that it outgrows still refers to them. That cost about 6 % of
 * the processor time of a write.
 *
 * @internal
 */
export class RequestTable<T> {
  size = 0;
  private readonly requests: Record<number, T> = Object.create(null);

  get(number: number): T | undefined {
    return this.requests[number];
  }

  /** The number must be new. */
  add(number: number, request: T): void {
    this.requests[number] = request;
    this.size++;
  }

  delete(number: number): void {
    if (this.requests[number] === undefined) return;
    delete this.requests[number];
    this.size--;
  }

  /** Returns a copy of the requests, oldest first. */
  values(): T[] {
    return Object.values(this.requests);
  }
}
