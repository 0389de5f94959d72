/**
 * Writes seeded runs, and corrupted copies of one, as trace files for TLC. `docs/trace-validation.md` has the commands.
 * No node crashes during a write, and each link delivers its messages in order and at most once.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Random } from '@dsys/codec/testing';
import type { RaftOptions } from '@dsys/raft';
import type { EtcdEvent } from '@dsys/raft/etcd-trace';
import { TracedCluster } from './traced-cluster.ts';

const EVENTS_PER_RUN = 400;

/** Seeds 1 to 8 give every combination of cluster size, `checkQuorum` and disk speed. */
class Run extends TracedCluster {
  readonly random: Random;
  private readonly hasSlowDisks: boolean;

  constructor(seed: number, options: Partial<RaftOptions>) {
    super(seed % 2 === 1 ? 3 : 5, { seed, checkQuorum: seed % 4 < 2, ...options });
    this.hasSlowDisks = seed % 8 >= 4;
    this.random = new Random(seed);
  }

  get isComplete(): boolean {
    return this.trace.length >= EVENTS_PER_RUN;
  }

  get leaders(): string[] {
    return this.ids.filter((id) => this.state(id).role === 'leader');
  }

  /** Fires timers, and completes writes, delivers messages and proposes commands at random. */
  advance(ms: number, proposalsPerMs = 0.02): void {
    for (const end = this.now + ms; this.now < end && !this.isComplete; this.now++) {
      for (const id of this.ids) {
        if (this.deadline(id) <= this.now) this.wake(id, this.now);
        if (this.chance(this.hasSlowDisks ? 0.05 : 0.5)) this.flush(id, this.hasSlowDisks ? 1 : undefined);
        for (const from of this.ids) {
          const [next] = this.waiting({ from, to: id });
          if (next && this.random.bool()) this.deliver(next);
        }
      }

      for (const id of this.leaders) {
        if (this.chance(proposalsPerMs)) this.propose(id, `at ${this.now}`);
      }
    }
  }

  private chance(probability: number): boolean {
    return this.random.u32() < probability * 2 ** 32;
  }

  /** Cuts off a leader that has an unreplicated entry. */
  isolate(leader: string, ms: number): void {
    this.partition(leader);
    this.propose(leader, 'unreplicated');
    this.advance(ms, 0.005);
    this.heal();
    this.advance(30);
  }
}

interface Workload {
  readonly options?: Partial<RaftOptions>;
  /** Repeats until the trace is complete. */
  round(run: Run, leader: string): void;
}

const WORKLOADS: Record<string, Workload> = {
  steady: { round: (run) => run.advance(30) },
  election: {
    // Similar timeouts cause split votes.
    options: { electionTimeoutMs: { min: 100, max: 110 } },
    round: (run, leader) => run.isolate(leader, 130),
  },
  partition: {
    round(run, leader) {
      run.advance(30);
      run.isolate(leader, 230);
    },
  },
  restart: {
    round(run, leader) {
      run.advance(30);
      const id = run.random.bool() ? leader : run.random.pick(run.ids);
      run.flushEach(id);
      run.restart(id);
    },
  },
};

/** Each control corrupts a trace, which TLC must then reject. */
const CONTROLS = {
  commit: (events) => events.filter(({ name }) => name === 'Commit')[1].state.commit++,
  term: (events) => events.filter(({ name }) => name === 'SendAppendEntriesRequest')[8].msg.logTerm++,
  votes: (events) => loseAll(events, 'ReceiveRequestVoteResponse'),
  acknowledgements: (events) => loseAll(events, 'ReceiveAppendEntriesResponse'),
};

function loseAll(events, name: string): void {
  for (const event of events) {
    if (event.name === name && event.msg.from !== event.nid) event.name = 'Ready';
  }
}

function traceOf({ options = {}, round }: Workload, seed: number): EtcdEvent[] {
  const run = new Run(seed, options);
  while (!run.isComplete) {
    run.advance(3);
    if (run.leaders.length > 0) round(run, run.random.pick(run.leaders));
  }
  return run.trace;
}

const [folder, seeds = '8'] = process.argv.slice(2);
if (folder === undefined || !/^\d+$/.test(seeds)) throw new Error('Usage: write-etcd-traces.ts FOLDER [SEEDS]');
mkdirSync(folder, { recursive: true });

function write(name: string, events: readonly EtcdEvent[]): void {
  const lines = events.map((event) => `${JSON.stringify({ tag: 'trace', event })}\n`);
  writeFileSync(join(folder, `${name}.ndjson`), lines.join(''));
}

for (const [name, workload] of Object.entries(WORKLOADS)) {
  for (let seed = 1; seed <= Number(seeds); seed++) write(`${name}-${seed}`, traceOf(workload, seed));
}

for (const [name, corrupt] of Object.entries(CONTROLS)) {
  const events = traceOf(WORKLOADS.steady, 1);
  corrupt(events);
  write(`corrupted-${name}`, events);
}
