/**
 * Schedules DNS lookups, so that a name that fails slowly does not delay the application's own lookups.
 *
 * A lookup cannot be canceled, and libuv runs them on half of its four threads (https://github.com/libuv/libuv/pull/1845).
 * So all callers share one lookup per name, and names whose last lookup failed take turns on one thread. That leaves the
 * other thread to the application and to the names that resolve. Names that die together occupy both, but only once.
 *
 * A caller whose lookup is slow, or waits for its turn, gets the name's previous addresses, unless they are too old for
 * it. The lookup still runs, and replaces them, or discards them if it fails.
 */
import type { Machine } from './piped/machine.ts';

/** Time after which a caller gets the previous addresses. */
const SLOW_LOOKUP_MS = 250;
/** Number of threads on which libuv runs lookups by default. */
const MAX_RUNNING = 2;
/** Beyond this number, the name with the oldest result is forgotten. */
const MAX_NAMES = 1_024;

export type OnAddresses = (error: Error | null, addresses: readonly string[]) => void;
export type Lookup = (host: string, done: OnAddresses) => void;

export class DnsResolver {
  private readonly machine: Machine;
  private readonly systemLookup: Lookup;
  /** The latest result for each name, oldest first. It has no addresses if the lookup failed. */
  private readonly results = new Map<string, { readonly addresses: readonly string[]; readonly atMs: number }>();
  /** The callers of each queued or running lookup, in the order of their turns. */
  private readonly pending = new Map<string, Set<OnAddresses>>();
  private readonly running = new Set<string>();

  /** @param systemLookup - It must call back asynchronously. */
  constructor(machine: Machine, systemLookup: Lookup) {
    this.machine = machine;
    this.systemLookup = systemLookup;
  }

  /**
   * Calls `done` once, asynchronously.
   *
   * @param maxAgeMs - Maximum age of previous addresses. If they are older, the caller waits for the lookup.
   */
  lookup(host: string, done: OnAddresses, maxAgeMs: number = Infinity): void {
    const callers = this.pending.get(host) ?? new Set();
    const answer: OnAddresses = (error, addresses) => {
      cancel();
      callers.delete(answer);
      done(error, addresses);
    };

    const cancel = this.machine.after(SLOW_LOOKUP_MS, () => {
      const previous = this.results.get(host);
      if (previous === undefined || previous.addresses.length === 0) return;
      if (this.machine.now() - previous.atMs <= maxAgeMs) answer(null, previous.addresses);
    });

    this.pending.set(host, callers.add(answer));
    this.startLookups();
  }

  /** Explains the timeout of a connection, if a caller is still waiting for this name. */
  delayOf(host: string): string | null {
    return this.pending.get(host)?.size
      ? `the DNS lookup of ${host} has not finished (check the name and the DNS server)`
      : null;
  }

  private startLookups(): void {
    for (const host of this.pending.keys()) {
      if (this.running.size >= MAX_RUNNING) return;
      if (this.running.has(host)) continue;
      if (this.hasFailed(host) && [...this.running].some((other) => this.hasFailed(other))) continue;

      this.running.add(host);
      this.systemLookup(host, (error, addresses) => this.finish(host, error, addresses));
    }
  }

  private hasFailed(host: string): boolean {
    return this.results.get(host)?.addresses.length === 0;
  }

  private finish(host: string, error: Error | null, addresses: readonly string[]): void {
    const { results } = this;
    results.delete(host);
    results.set(host, { addresses, atMs: this.machine.now() });
    if (results.size > MAX_NAMES) results.delete(results.keys().next().value!);

    const callers = this.pending.get(host)!;
    this.pending.delete(host);
    this.running.delete(host);
    this.startLookups();

    for (const answer of callers) answer(error, addresses);
  }
}
