/** Checks that calls, queries and live queries all show one ledger that only grows, whichever release serves them. */
import { chance } from '@dsys/core';
import { NotApplied } from '@dsys/core/service';
import type { Cluster } from '../cluster.ts';
import { hasCode, type Process } from '../process.ts';
import type { Checks, Workload } from '../types.ts';
import { AUTHORS, type Client, type Db, first, last, type Receipt } from './definition.ts';

/** The lines that any caller has seen. */
class SeenLines {
  private readonly cluster: Cluster<Db, Client>;
  private readonly violated: Checks['violated'];
  private readonly lines: string[] = [];
  /** Number of lines that a restore must keep. */
  private backedUp = 0;
  private restores = 0;

  constructor(cluster: Cluster<Db, Client>, violated: Checks['violated']) {
    this.cluster = cluster;
    this.violated = violated;
  }

  /** The minimum length of the ledger. */
  get count(): number {
    return this.current().length;
  }

  add([position, line]: Receipt): void {
    const lines = this.current();
    lines[position] ??= line;
    if (lines[position] !== line) this.violated(`Line ${position} was "${lines[position]}", and is now "${line}".`);
    if (!this.cluster.mayLoseWrites) this.backedUp = lines.length;
  }

  /** Adds a whole ledger, which must have at least `minCount` lines. */
  addAll(lines: readonly string[], minCount: number): void {
    if (lines.length < minCount) this.violated(`The ledger had ${minCount} lines, and now has ${lines.length}.`);
    for (const receipt of lines.entries()) this.add(receipt);
  }

  private current(): string[] {
    if (this.restores !== this.cluster.restores) this.lines.length = this.backedUp;
    this.restores = this.cluster.restores;
    return this.lines;
  }
}

/** Returns what is wrong with a ledger, or null. */
function flawOf(lines: readonly string[]): string | null {
  const authors = lines.map((line) => line.split(' ')[0]!);
  const ranks = authors.map((author) => AUTHORS.indexOf(author));
  if (ranks.some((rank, i) => rank < (ranks[i - 1] ?? 0))) return 'The active version has decreased';
  if (authors.indexOf('migration') !== authors.lastIndexOf('migration')) return 'The migration ran twice';
  if (authors.indexOf('v3') > 0 && !authors.includes('migration')) return 'The migration did not run';
  return new Set(lines.map((line) => line.split(' ')[1])).size < lines.length ? 'An order was booked twice' : null;
}

const MIGRATED = 'a ledger has lines from before and after a migration';
const TOO_EARLY = 'a call with new arguments is rejected before their activation';

export const ledger: Workload<Db, Client> = {
  invariant: 'no acknowledged result changes, versions never fall, and a migration runs once',
  cases: [MIGRATED, TOO_EARLY],
  create({ violated, covered }, cluster) {
    const seen = new SeenLines(cluster, violated);
    let orders = 0;
    const notApplied = new Set<string>();

    async function book(db: Db | Client, options = {}): Promise<void> {
      const order = ++orders;
      try {
        seen.add(await db.as(first).with(options).call.book(order));
      } catch (error) {
        if (error instanceof NotApplied) notApplied.add(`${order}`);
        throw error;
      }
    }

    async function bookAndRead(db: Db | Client, options = {}): Promise<void> {
      await book(db, options);
      const { count } = seen;
      const lines = await db.with(options).query.lines();
      seen.addAll(lines, count);
      const refused = lines.find((line) => notApplied.has(line.split(' ')[1]!));
      if (refused !== undefined) violated(`"${refused}" was booked, although its call failed with NotApplied.`);
      const flaw = flawOf(lines);
      if (flaw !== null) violated(`${flaw}: ${lines.join(', ')}.`);
      if (lines.slice(1, -1).includes('migration')) covered(MIGRATED);
    }

    async function bookDollars(db: Db | Client): Promise<void> {
      try {
        const receipt = await db.as(last).call.book(++orders, 'USD');
        seen.add(receipt);
        if (!receipt[1].endsWith('USD')) violated(`An order in dollars was booked as "${receipt[1]}".`);
      } catch (error) {
        if (!hasCode(error, 'unsupported-command')) throw error;
        covered(TOO_EARLY);
      }
    }

    const start = (db: Db | Client, process: Process): void =>
      process.repeat(() => {
        const { random } = process.env;
        const calls = [chance(random, 0.2) ? bookDollars(db) : bookAndRead(db)];
        // A second call in the same turn makes a batch.
        if (chance(random, 0.5)) calls.push(book(db));
        return Promise.all(calls);
      }, 4_000);

    return { onMember: start, onClient: start, probe: bookAndRead };
  },
};

const updated = (reader: string): string => `the live query of a ${reader} yields a change`;
const SKIPPED = 'a slow reader of a live query skips a state';

export const liveQueries: Workload<Db, Client> = {
  invariant: 'a live query shows only states that existed, in order',
  cases: [updated('member'), updated('client'), SKIPPED],
  share: 0.3,
  create({ violated, covered }, cluster) {
    const seen = new SeenLines(cluster, violated);
    /** The length of the latest result in each process. */
    const shown = new Map<Process, number>();

    async function follow(db: Db | Client, process: Process, reader: string): Promise<void> {
      const isSlow = chance(process.env.random, 0.4);
      let minCount = seen.count;
      for await (const lines of db.subscribe.lines()) {
        seen.addAll(lines, minCount);
        if (shown.has(process)) covered(isSlow && lines.length > minCount ? SKIPPED : updated(reader));
        shown.set(process, lines.length);
        minCount = lines.length + 1;
        if (isSlow && !cluster.isProbing) await process.sleepUpTo(1_500);
      }
    }

    return {
      onMember: (db, process) => process.repeat(() => follow(db, process, 'member')),
      onClient: (client, process) => process.repeat(() => follow(client, process, 'client')),
      async probe(db, options, process) {
        const { count } = seen;
        const lines = await db.with(options).query.lines();
        seen.addAll(lines, count);
        const endMs = cluster.nowMs() + options.timeoutMs;
        while ((shown.get(process) ?? -1) < lines.length) {
          if (cluster.nowMs() > endMs) {
            throw new Error(`its live query stays at ${shown.get(process)} of ${lines.length} lines`);
          }
          await process.sleepUpTo(100);
        }
      },
    };
  },
};
