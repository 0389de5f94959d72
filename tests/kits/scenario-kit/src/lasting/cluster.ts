/** The state of one run that survives crashes: which machines are in use, and the program that they run. */
import { chance, pick, type Random, shuffle } from '@dsys/core';
import { onAbort } from '@dsys/core/service/internal';
import type { CoreChoice, ServiceEnv, ServiceRun } from '@dsys/sim';
import { hasCode, isDiskError, withWallOffset } from '../life-cycle/process.ts';
import type { Handle, Redirect, Subject } from './types.ts';

/** The machines of the first members. A smaller cluster leaves the last ones unused. */
export const FOUNDERS: readonly string[] = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7'];
/** The machines that the operator may add. */
export const SPARES: readonly string[] = ['s1', 's2'];
/** The machine of the remote client and of the operator's timers. */
export const CLIENT = 'c1';

const OPERATED_SHARE = 0.35;
/** Some options give up progress while a member stays faulty. This share of the runs has no such member. */
const ALL_HEALTHY_SHARE = 0.25;
const FIRST_WALL_MS = 1_800_000_000_000;
/** The time that a supervisor takes to restart a process that has exited. */
const RESTART_DELAY_MS = 200;

/** One lifetime of a machine's program. `handle` is null if it takes no calls. */
export interface Process {
  readonly handle: Handle | null;
}

const never = (): Promise<never> => new Promise(() => undefined);

/** Chooses the size of the cluster and its core. The core includes the spares if the run has an operator. */
export function chooseCore(random: Random, subject: Subject): CoreChoice {
  const { sizes = [3, 3, 3, 4, 5, 5, 5, 6, 7], maxFaulty = (size) => (size - 1) >> 1 } = subject;
  const members = FOUNDERS.slice(0, pick(random, sizes));
  const most = maxFaulty(members.length);
  const outside = shuffle(random, [...members]).slice(0, chance(random, 0.6) ? most : Math.max(1, most - 1));
  const spares = subject.steps.length > 0 && chance(random, OPERATED_SHARE) ? SPARES : [];
  if (subject.drawsOptions && chance(random, ALL_HEALTHY_SHARE)) return { core: [...members, ...spares], outside: [] };
  return { core: [...members.filter((id) => !outside.includes(id)), ...spares], outside: outside.sort() };
}

export class Cluster {
  readonly run: ServiceRun<Process>;
  /** The members with which the cluster is created. */
  readonly founders: readonly string[];
  /** The founders inside the core. */
  readonly core: readonly string[];
  readonly outside: readonly string[];
  /** The machines whose program runs. */
  readonly inUse: Set<string>;
  /** The members that the operator has removed, or is removing. */
  readonly removed = new Set<string>();
  /** The machines that get other options at their next start. */
  readonly reconfigured = new Set<string>();
  /** The calls in progress on the core's machines, if the scenario draws options. */
  readonly pendingCalls = new Set<{ readonly env: ServiceEnv; readonly method: string }>();
  acknowledgedWrites = 0;
  /** The time at which clients first saw that the random faults had ended, or null. */
  lastingSinceMs: number | null = null;
  private readonly subject: Subject;
  private readonly envs = new Map<string, ServiceEnv>();

  constructor(run: ServiceRun<Process>, subject: Subject) {
    const { core, outside } = run.chosenCore!;
    this.run = run;
    this.subject = subject;
    this.founders = FOUNDERS.filter((id) => core.includes(id) || outside.includes(id));
    this.core = this.founders.filter((id) => core.includes(id));
    this.outside = outside;
    this.inUse = new Set(this.founders);
  }

  /** The true time in milliseconds, which neither drifts nor jumps. */
  nowMs(): number {
    return this.run.nowUs() / 1_000;
  }

  /** The program of every machine. It never resolves on one that is not in use, so that clients do not call it. */
  async boot(given: ServiceEnv): Promise<Process> {
    const { id } = given;
    const { subject } = this;
    const env = { ...given, clock: withWallOffset(given.clock, FIRST_WALL_MS) };
    this.envs.set(id, env);

    const start = id === CLIENT ? subject.startClient : this.inUse.has(id) ? subject.startMember : undefined;
    if (start === undefined) return never();

    const stop = (error: unknown): void => this.stop(env, error);
    try {
      return { handle: await start({ env, cluster: this, isJoining: SPARES.includes(id), stop }) };
    } catch (error) {
      stop(error);
      return never();
    }
  }

  isReady(id: string): boolean {
    return this.run.nodes.get(id)?.isReady === true;
  }

  /** Returns the members inside the core that take calls, including those that the operator has added. */
  readyCore(): string[] {
    return this.run.chosenCore!.core.filter((id) => this.isReady(id) && !this.removed.has(id));
  }

  /** Runs a task from a timer in a machine's process. Resolves with null if that is not ready, or fails first. */
  call<T>(id: string, task: (handle: Handle, env: ServiceEnv) => Promise<T>): Promise<T | null> {
    if (!this.isReady(id)) return Promise.resolve(null);
    const { handle } = this.run.nodes.get(id)!.service!;
    const env = this.envs.get(id)!;

    return new Promise((resolve, reject) => {
      const forget = onAbort(env.signal, () => resolve(null));
      const onError = (error: unknown) => (isDiskError(error) ? resolve(null) : reject(error));
      env.clock.nextTurn(() => task(handle!, env).then(resolve, onError).finally(forget));
    });
  }

  /** Repeats a request on the leader that a result names, as a client would. The leader may be outside the core. */
  async redirected<T extends Redirect>(result: T, request: (handle: Handle) => Promise<T>): Promise<T | null> {
    return result.leader && this.isReady(result.leader) ? this.call(result.leader, request) : result;
  }

  private stop({ id, clock, exit }: ServiceEnv, error: unknown): void {
    const isRemoved = this.removed.has(id) && hasCode(error, 'removed');
    const isUnreachable = id === CLIENT && hasCode(error, 'timeout');
    if (!isRemoved && !isUnreachable && !isDiskError(error)) throw error;
    if (isRemoved) this.inUse.delete(id);
    clock.setTimer(RESTART_DELAY_MS, () => exit(String(error)));
  }
}
