/**
 * Follows exclusions through the members' logs, checks them, and crashes members at the steps of repairs and migrations.
 *
 * It does not rely on a member's own view of its repair. Once a member has logged its exclusion, every result that it computes
 * from the outvoted state contains an objection, and a caller that receives one fails the run. The member may return to that
 * state only if another member has it too, or the operator has chosen it. That withdraws its objections, because a retried call
 * then gets the result that the member cached while it was excluded.
 */
import { between, chance, pick } from '@dsys/core';
import type { ServiceEnv, ServiceRun } from '@dsys/sim';
import type { Cluster } from '../cluster.ts';
import { hasCode } from '../process.ts';
import type { Checks, Workload } from '../types.ts';
import { type Client, type Db, faultIn, type Probe, type State } from './definition.ts';
import { REPAIR_CASES, Repairs } from './repairs.ts';

/** The steps of a repair, by the start of their log message. */
const STEPS = {
  'excluded this member': 'its exclusion',
  'the exclusion changed': 'its exclusion',
  'stopped serving': 'finding no majority',
  'stored the exclusion': 'storing its exclusion',
  'copying the state': 'the start of a transfer',
  'The replaced state is kept': 'keeping its state',
  'wrote a snapshot': 'the snapshot of its repaired state',
  'repaired this member': 'its repair',
  'stored the chosen state': 'confirming the chosen state',
} as const;
const crashAfter = (step: string): string => `a member crashes just after ${step}`;
const MIGRATING = 'running a migration';

const CASES = {
  leader: 'a leader is excluded',
  follower: 'a follower is excluded',
  restart: 'an exclusion continues after a restart',
  twice: 'a repaired member diverges again',
  repaired: 'a member is repaired',
  refused: 'an excluded member refuses a call',
  withheld: 'an excluded member computes a result that no caller may get',
  resumed: 'a member that had no majority serves again with its own state',
  donor: 'a donor crashes during a transfer',
} as const;

const CRASH_SHARE = 0.08;
const observers = new WeakMap<ServiceRun, Observer>();

export const observerOf = (run: ServiceRun): Observer => observers.get(run)!;

export class Observer {
  /** The members that have run other code than the rest. */
  readonly canaries = new Set<string>();
  readonly repairs: Repairs<State>;
  readonly withdrawnObjections = new Set<string>();
  exclusions = 0;
  remainingCrashes = 3;
  private readonly checks: Checks;
  private readonly cluster: Cluster<Db, Client>;
  private lastEdit = 0;
  /** A member's states whose first edit is at most this index are outvoted, also after a crash. */
  private readonly storedVerdicts = new Map<string, number>();
  /** Each member's latest objection, and the fault of the state that caused it. */
  private readonly objections = new Map<string, { readonly text: string; readonly fault: string }>();
  private uniqueNumber = 0;

  constructor(checks: Checks, cluster: Cluster<Db, Client>) {
    this.checks = checks;
    this.cluster = cluster;
    this.repairs = new Repairs(checks, cluster.run.random, faultIn);
  }

  /** Returns the instruments of one process. */
  attach(env: ServiceEnv) {
    const { id } = env;
    const { covered, violated } = this.checks;
    let verdict = this.storedVerdicts.get(id) ?? 0;
    let isExcluded = false;
    const probe: Probe = {
      id,
      objectionTo: (state) => {
        const { firstEdit, migrationError } = state;
        if (migrationError !== 0) return `${id} serves the result of a wrong migration.`;
        if (firstEdit === 0 || firstEdit > verdict) return null;
        if (!isExcluded && this.repairs.hasSupport(faultIn(state))) return null;
        covered(CASES.withheld);
        const text = `${id} serves its outvoted state, which was edited at ${firstEdit}.`;
        this.objections.set(id, { text, fault: faultIn(state) });
        this.withdrawnObjections.delete(text);
        return text;
      },
      onEdit: (index) => {
        this.lastEdit = Math.max(this.lastEdit, index);
      },
      onMigrate: () => this.maybeCrash(id, crashAfter(MIGRATING), CRASH_SHARE / 2),
      unique: () => ++this.uniqueNumber,
    };

    const log = (level: string, message: string, fields: Readonly<Record<string, unknown>>): void => {
      const step = Object.entries(STEPS).find(([start]) => message.startsWith(start))?.[1];
      if (step !== undefined || level !== 'info') env.note('logs', `${message} ${JSON.stringify(fields)}`);
      // Before any edit, such a warning is unexpected, and fails the run.
      if (message.endsWith('keeps the different state.') && this.lastEdit > 0) this.repairs.keptReplays.add(id);
      if (step === 'its exclusion') this.onExcluded(id, String(fields['reason']), verdict > 0);
      if (step === 'finding no majority' && this.lastEdit === 0) violated(`${id} stops serving, but no edit has run.`);
      if (step === 'its exclusion' || step === 'finding no majority') {
        isExcluded = true;
        verdict = this.lastEdit;
      }

      if (message === 'resumed serving') {
        isExcluded = false;
        this.onReadmitted(id);
        covered(CASES.resumed);
      }

      if (step === undefined || !(isExcluded || this.repairs.isRepairing)) return;

      this.maybeCrash(id, crashAfter(step));
      if (step === 'storing its exclusion') this.storedVerdicts.set(id, verdict);
      if (step === 'the start of a transfer') this.maybeCrash(String(fields['donor']), CASES.donor);
      if (step !== 'its repair') return;

      isExcluded = false;
      this.onReadmitted(id);
      covered(CASES.repaired);
    };

    /** Call it with each chunk of a snapshot that the protocol has read for a peer. */
    const onSnapshotChunk = (): void => {
      if (isExcluded) violated(`${id} sends its snapshot while it is excluded.`);
      // The recipient's replay can then contradict the majority.
      if (this.canaries.has(id)) for (const member of this.cluster.members) this.cluster.mayBeRefused.add(member);
    };

    return { probe, log, onSnapshotChunk };
  }

  private onExcluded(id: string, reason: string, wasOutvoted: boolean): void {
    const { covered, violated } = this.checks;
    const member = this.cluster.member(id);
    this.exclusions++;
    this.repairs.onExcluded(id, reason);

    // A member that starts while the states differ without a majority waits for a new check.
    const isInDispute = this.lastEdit > 0 && reason.startsWith('No majority');
    if (!this.canaries.has(id) && !this.repairs.hasSupport() && !isInDispute) {
      violated(`${id} is in the majority, but was excluded: ${reason}`);
    }

    if (reason.includes('already been repaired')) covered(CASES.twice);
    if (member !== null) {
      covered(member.leader === id ? CASES.leader : CASES.follower);
    } else if (wasOutvoted) {
      covered(CASES.restart);
    }
  }

  private onReadmitted(id: string): void {
    const objection = this.objections.get(id);
    if (objection === undefined || objection.fault !== this.repairs.faultOn(id)) return;
    if (this.repairs.hasSupport(objection.fault)) this.withdrawnObjections.add(objection.text);
  }

  private maybeCrash(id: string, situation: string, share = CRASH_SHARE): void {
    const { random } = this.cluster.run;
    const env = this.cluster.process(id)?.env;
    if (env === undefined || this.remainingCrashes === 0 || !chance(random, share)) return;
    this.remainingCrashes--;
    env.clock.setTimer(between(random, 0, pick(random, [2, 20, 200])), () => {
      if (this.cluster.isProbing) return; // The episode has ended meanwhile.
      this.checks.covered(situation);
      env.exit(situation);
    });
  }
}

export const containment: Workload<Db, Client> = {
  invariant:
    'an outvoted member serves nothing, no member of a majority is excluded, and no copy replaces a correct state',
  cases: [
    ...Object.values(CASES),
    ...Object.values(REPAIR_CASES),
    ...[...Object.values(STEPS), MIGRATING].map(crashAfter),
  ],
  create(checks, cluster) {
    const observer = new Observer(checks, cluster);
    observers.set(cluster.run, observer);

    const accept = (objection: string | null): void => {
      if (objection !== null && !observer.withdrawnObjections.has(objection)) checks.violated(objection);
    };

    const use = async (db: Db | Client): Promise<void> => {
      const { call, query } = db.with({ stale: chance(cluster.run.random, 0.5) });
      try {
        accept(await (chance(cluster.run.random, 0.5) ? call.pay() : query.objection()));
      } catch (error) {
        if (hasCode(error, 'diverged')) checks.covered(CASES.refused);
        throw error;
      }
    };

    const follow = async (db: Db): Promise<void> => {
      for await (const objection of db.subscribe.objection()) accept(objection);
    };

    return {
      onMember(db, process) {
        if (!observer.canaries.has(db.id)) return;
        process.repeat(() => use(db), 600);
        if (chance(process.env.random, 0.2)) process.repeat(() => follow(db));
      },
      onClient: (client, process) => process.repeat(() => use(client), 1_500),
      probe: async (db, options) => accept(await db.with(options).call.pay()),
    };
  },
};
