/** Measures a simulated cluster as its users would: through health reports and the duration of calls. */
import type { ServiceClock, ServiceEnv, ServiceRun } from '@dsys/sim';

/** Time after the last fault within which a cluster must be back to normal. */
export const SETTLE_MS = 20_000;
export const SMALL_BYTES = 20;
/** Longer than the default timeout of a call. */
const GIVE_UP_MS = 40_000;

/** A member or client. A PBFT member makes no calls, and a client never leads. */
export interface Endpoint {
  health?(): { readonly ready: boolean; readonly warnings: readonly { readonly code: string }[] };
  isLeader?(): boolean;
  /** Returns the member's term, if it runs Raft. */
  term?(): number | undefined;
  read?(): Promise<unknown>;
  write?(bytes: number): Promise<unknown>;
}

/** The cluster to measure. */
export interface Subject<E extends Endpoint = Endpoint> {
  readonly run: ServiceRun;
  /** The clock of a process that outlives the probes. */
  readonly clock: ServiceClock;
  /** The members, any one of which the cluster can lose. */
  readonly members: readonly string[];
  readonly clients: readonly string[];
  /** Returns a machine's process, if it has started. */
  process(id: string): { readonly env: ServiceEnv; readonly endpoint: E } | undefined;
  /** Whether the cause of a machine's warning has outlasted the faults. By default, no warning is expected. */
  isExpectedWarning?(id: string, code: string): boolean;
}

/** Drops a machine's frames without notice, and returns a function that heals its links. */
export function isolate(run: ServiceRun, id: string, direction: 'both' | 'incoming' = 'both'): () => void {
  const others = [...run.nodes.keys()].filter((other) => other !== id);
  const links = others.map((other) => `${other}>${id}`);
  if (direction === 'both') links.push(...others.map((other) => `${id}>${other}`));

  for (const link of links) run.inject(`cut ${link}`);
  return () => {
    for (const link of links) run.inject(`heal ${link}`);
  };
}

export class Probes<E extends Endpoint = Endpoint> {
  readonly machines: readonly string[];
  /** The error of the latest call that failed. */
  lastError: string | null = null;
  private readonly subject: Subject<E>;

  constructor(subject: Subject<E>) {
    this.subject = subject;
    this.machines = [...subject.members, ...subject.clients];
  }

  /** Returns the leader, or the first member if none leads. */
  leader(): string {
    const { subject } = this;
    return subject.members.find((id) => subject.process(id)?.endpoint.isLeader?.()) ?? subject.members[0]!;
  }

  /** Returns the highest term of any member, or 0 if the protocol has no terms. */
  term(): number {
    const { subject } = this;
    return Math.max(...subject.members.map((id) => subject.process(id)?.endpoint.term?.() ?? 0));
  }

  /** Lists the machines that are down, are not ready or have unexpected warnings. */
  health(): string[] {
    return this.machines.flatMap((id) => {
      const process = this.subject.process(id);
      if (process === undefined) return [`${id} is down`];
      const { ready = true, warnings = [] } = process.endpoint.health?.() ?? {};
      const codes = warnings.map(({ code }) => code).filter((code) => !this.subject.isExpectedWarning?.(id, code));
      return [...(ready ? [] : [`${id} is not ready`]), ...codes.map((code) => `${id} warns of ${code}`)];
    });
  }

  readMs(): Promise<number> {
    return this.slowestMs(this.machines, (endpoint) => endpoint.read?.());
  }

  /** Makes `count` concurrent writes on each machine. */
  writeMs(bytes = SMALL_BYTES, count = 1, ids = this.machines): Promise<number> {
    return this.slowestMs(ids, (endpoint) => Promise.all(Array.from({ length: count }, () => endpoint.write?.(bytes))));
  }

  /** Writes on all machines but a lost member. Clients are timed separately, because they may have to change members. */
  async writeWithout(lost: string, clientBytes = SMALL_BYTES): Promise<{ memberMs: number; clientMs: number }> {
    const { members, clients } = this.subject;
    const survivors = members.filter((id) => id !== lost);
    const [memberMs, clientMs] = await Promise.all([
      this.writeMs(SMALL_BYTES, 1, survivors),
      this.writeMs(clientBytes, 1, clients),
    ]);
    return { memberMs, clientMs };
  }

  /** Runs a task in each machine's process. Returns the longest duration, or infinity if a task fails or hangs. */
  async slowestMs(ids: readonly string[], task: (endpoint: E) => unknown): Promise<number> {
    const { run, clock } = this.subject;
    const startUs = run.nowUs();
    let cancel!: () => void;
    const timeout = new Promise((_, reject) => {
      cancel = clock.wakeAfter(GIVE_UP_MS, () => reject(new Error(`a call hangs for ${GIVE_UP_MS} ms`)));
    });

    try {
      await Promise.race([Promise.all(ids.map((id) => this.runOn(id, task))), timeout]);
      return (run.nowUs() - startUs) / 1_000;
    } catch (error) {
      this.lastError = String(error);
      return Number.POSITIVE_INFINITY;
    } finally {
      cancel();
    }
  }

  /** Returns the time until a condition holds, or infinity if it does not within `maxMs`. */
  async untilMs(condition: () => boolean, maxMs = GIVE_UP_MS): Promise<number> {
    for (let ms = 0; ms < maxMs; ms += 50) {
      if (condition()) return ms;
      await this.subject.clock.sleep(50);
    }
    return Number.POSITIVE_INFINITY;
  }

  /** The task starts from a timer of the process, so a paused process does nothing. */
  private async runOn(id: string, task: (endpoint: E) => unknown): Promise<unknown> {
    const process = this.subject.process(id);
    if (process === undefined) throw new Error(`${id} is down`);
    await process.env.clock.sleep(0);
    return task(process.endpoint);
  }
}
