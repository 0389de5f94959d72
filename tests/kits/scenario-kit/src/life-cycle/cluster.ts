/** The state of one run that survives crashes: the machines, their configurations and the workloads. */
import { chance } from '@dsys/core';
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import type { ServiceEnv, ServiceRun } from '@dsys/sim';
import { hasCode, isDiskError, Process, withWallOffset } from './process.ts';
import type { Activity, Application, Deployment, Member } from './types.ts';

export const INITIAL_MEMBERS: readonly string[] = ['n1', 'n2', 'n3'];
/** The machine that is idle until it replaces a member. */
export const SPARE = 'n4';
/** The machine of the remote client and of the operator's timers. */
export const CLIENT = 'c1';

const FIRST_WALL_MS = 1_800_000_000_000;
/** Wall time between the loss of a cluster and its restore. A restore assumes that it exceeds the clock skew. */
const RESTORE_WALL_MS = 3_600_000;
const RESTART_DELAY_MS = 200;
/** The documented threshold of the warning `clock-ahead`. */
const MAX_CLOCK_SKEW_MS = 60_000;

const never = (): Promise<never> => new Promise(() => undefined);

export class Cluster<M extends Member, C = never> {
  readonly run: ServiceRun;
  readonly application: Application<M, C>;
  readonly activities: readonly Activity<M, C>[];
  /** The configuration for each machine's next start. */
  readonly deployments = new Map<string, Deployment>();
  /** The machines that start without their service. */
  readonly stopped = new Set<string>([SPARE]);
  /** The machines whose release may be refused at their start. If so, they are stopped. */
  readonly mayBeRefused = new Set<string>();
  /** The current members, as the operator knows them. */
  members = INITIAL_MEMBERS;
  /** Number of restores so far. */
  restores = 0;
  /** True from the start of a backup until the cluster is lost. The restore may undo the writes of that time. */
  mayLoseWrites = false;
  /** True during a liveness check. Workloads must then release their locks promptly. */
  isProbing = false;
  private readonly processes = new Map<string, Process<M | C>>();
  /** Notes that wait for a running process, through which they reach the invariants and the trace. */
  private readonly notes: [what: string, value: unknown][] = [];

  constructor(run: ServiceRun, application: Application<M, C>) {
    this.run = run;
    this.application = application;
    const chosen = application.configure?.(run.random);
    for (const id of [...INITIAL_MEMBERS, CLIENT]) {
      this.deployments.set(id, {
        name: 'test',
        members: INITIAL_MEMBERS,
        release: 0,
        activation: 'automatic',
        ...chosen,
      });
    }

    if (application.connect === undefined) this.stopped.add(CLIENT);
    this.activities = application.workloads
      .filter(({ share = 1 }) => chance(run.random, share))
      .map((workload) =>
        workload.create({ violated: (detail) => this.note(workload.invariant, detail), covered: this.covered }, this),
      );
  }

  /** The true time in milliseconds, which neither drifts nor jumps. */
  nowMs(): number {
    return this.run.nowUs() / 1_000;
  }

  /** Returns a machine's process, or undefined while the machine is down. */
  process(id: string): Process<M | C> | undefined {
    return this.processes.get(id);
  }

  /** Returns a machine's member if it is ready. Only its own process may call it, because it may be paused. */
  member(id: string): M | null {
    return (this.process(id)?.handle ?? null) as M | null;
  }

  /** Whether a correct service may reject a call with this error. */
  readonly isExpected = (error: unknown): boolean =>
    error instanceof NotApplied || error instanceof OutcomeUnknown || this.application.isRefusal?.(error) === true;

  /** Whether the cause of a member's warning is still present after the faults have ended. */
  isExpectedWarning(id: string, code: string): boolean {
    const { env, deployment } = this.processes.get(id)!;
    switch (code) {
      case 'clock-ahead':
        // The simulator resets no clock, and any machine may have stamped an entry.
        return [...this.processes.values()].some(
          (other) => other.env.clock.wallNow() - env.clock.wallNow() > MAX_CLOCK_SKEW_MS,
        );
      case 'may-create-second-cluster':
        // The first member of a restored cluster lists only itself until it restarts.
        return deployment?.members.length === 1;
      default:
        return this.application.isExpectedWarning?.(id, code, this.run) ?? false;
    }
  }

  readonly covered = (name: string): void => this.note('covered', name);

  note(what: string, value: unknown): void {
    this.notes.push([what, value]);
    this.flushNotes();
  }

  /** Starts a machine's process. Resolves when its member or client is ready. */
  async boot(given: ServiceEnv): Promise<Process<M | C>> {
    const { id } = given;
    const env = { ...given, clock: withWallOffset(given.clock, FIRST_WALL_MS + this.restores * RESTORE_WALL_MS) };
    const deployment = this.stopped.has(id) ? null : this.deployments.get(id)!;
    const process = new Process<M | C>(env, deployment, this.isExpected);
    this.processes.set(id, process);
    env.signal.addEventListener('abort', () => this.processes.delete(id));
    this.flushNotes();
    if (deployment === null) return never();

    try {
      if (id === CLIENT) {
        await this.connect(process, deployment);
      } else {
        await this.open(process, deployment);
      }
      return process;
    } catch (error) {
      this.exit(process, error);
      return never();
    }
  }

  private async open(process: Process<M | C>, deployment: Deployment): Promise<void> {
    const member = await this.application.open(process.env, deployment, this.run);
    process.handle = member;
    member.on('closed', ({ reason, error }) => {
      if (reason !== 'closed') this.exit(process, error);
    });
    for (const activity of this.activities) activity.onMember?.(member, process);
  }

  private async connect(process: Process<M | C>, deployment: Deployment): Promise<void> {
    const client = await this.application.connect!(process.env, deployment, this.run);
    process.handle = client;
    for (const activity of this.activities) activity.onClient?.(client, process);
  }

  /** Ends a process whose service has failed. Unless a fault or the operator explains the error, it fails the run. */
  private exit(process: Process, error: unknown): void {
    const { id, clock, exit } = process.env;
    const isRemoved = hasCode(error, 'removed') && !this.members.includes(id);
    const { refusals = ['unsupported-version'] } = this.application;
    const isRefused = hasCode(error, ...refusals) && this.mayBeRefused.has(id);
    const isUnreachable = hasCode(error, 'timeout') && id === CLIENT;
    process.handle = null;
    if (!isRemoved && !isRefused && !isUnreachable && !isDiskError(error)) throw error;
    if (isRemoved || isRefused) this.stopped.add(id);
    clock.setTimer(RESTART_DELAY_MS, () => exit(String(error)));
  }

  private flushNotes(): void {
    const [process] = this.processes.values();
    if (process !== undefined) for (const [what, value] of this.notes.splice(0)) process.env.note(what, value);
  }
}
