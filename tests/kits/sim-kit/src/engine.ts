/**
 * Runs, shrinks, replays and traces a system's simulations. It is bundled with the system, and each thread has one
 * instance.
 */
import {
  isService,
  JUDGED,
  type Profile,
  profileAlone,
  profileNamed,
  type ReplayMismatch,
  type ReproducedSeed,
  type Run,
  readSystemModule,
  replay,
  replayService,
  reportOf,
  reproduceSeed,
  reproduceServiceSeed,
  type SeedReport,
  type ShrinkOptions,
  type SimulateOptions,
  type SimulationResult,
  type SystemModule,
  simulate,
  simulateService,
  systemNamed,
  type TraceEvent,
  traceOf,
  traceOfService,
  transcript,
  transcriptOf,
  variantOfRun,
} from '@dsys/sim';
import { BadInput } from './bad-input.ts';

/** One seed to run. */
export interface Job {
  /** Of a bundle with several systems, this one. Default: the first. */
  readonly system?: string;
  readonly seed: number;
  readonly variant: string | null;
  /** Of this name; with one kind of fault alone, or none (null); null: the seed's own. */
  readonly profile: 'harsh' | 'mild' | { readonly alone: string | null } | null;
  readonly operations: number | null;
  /** The duration of fault injection, in multiples of the protocol's time scale. Null uses the system's setting. */
  readonly scales: number | null;
  /** The maximum number of events. Null uses the system's setting. */
  readonly maxEvents: number | null;
  /** Run it again and compare. */
  readonly twice: boolean;
}

/** The result of a job. */
export interface Ran {
  /** Null if the protocol does not tolerate the requested profile. */
  readonly report: SeedReport | null;
}

/** How far shrinking is. */
export type ShrinkProgress = NonNullable<ShrinkOptions['onProgress']>;

/** The exports of a scenario. */
interface Scenario extends SystemModule {
  /** Simulates and judges one seed of `system`, if the scenario does that itself. */
  readonly runSeed?: (options: SimulateOptions) => Promise<SeedReport>;
}

/** See the top of `engine.ts`. */
export class Engine {
  readonly module: Scenario;

  /** Throws `BadInput` for a module that exports something else. */
  constructor(exported: Readonly<Record<string, unknown>>) {
    try {
      this.module = readSystemModule(exported);
    } catch (error) {
      throw new BadInput((error as Error).message);
    }
  }

  /** Whether its systems are of services. */
  get isService(): boolean {
    return isService(this.module.system);
  }

  /** Names of its variants. */
  get variants(): string[] {
    return Object.keys(this.module.variants ?? {});
  }

  /** Runs a seed and returns its report. An exception from the system counts as a violation. */
  async run(job: Job): Promise<Ran> {
    const options = this.optionsOf(job);
    if (options === null) return { report: null };
    const report = await this.report(job, options);
    if (!job.twice || report.violation !== null) return { report };
    const again = await this.report(job, options);
    if (again.traceHash === report.traceHash && again.finalDigest === report.finalDigest) return { report };
    const detail = `the trace hash was ${report.traceHash}, and then ${again.traceHash}`;
    return { report: { ...report, violation: { invariant: DETERMINISM, detail } } };
  }

  /** Shrinks a failing seed's run until it is minimal or `signal` aborts. */
  async catch(job: Job, signal: AbortSignal, onProgress: ShrinkProgress): Promise<ReproducedSeed | null> {
    const options = this.optionsOf(job);
    if (options === null) return null;
    const system = systemNamed(this.module, job.variant);
    const more = { judge: this.module.judge, signal, onProgress };
    return isService(system) ? await reproduceServiceSeed(system, options, more) : reproduceSeed(system, options, more);
  }

  /** A seed from its first event to its last, with its report. */
  async trace(job: Job, clocks: boolean): Promise<string> {
    const options = this.optionsOf(job);
    if (options === null) throw new BadInput('this profile has nothing that the protocol promises to survive');
    return await this.transcript(job.variant, await this.simulate(job, { ...options, record: true }), clocks);
  }

  /** Replays a saved run. Returns its violation, the actions that were not possible and, if requested, its trace. */
  async replay(run: Run, wantsTrace: boolean, clocks: boolean): Promise<Replay> {
    const variant = variantOfRun(this.module, run.system);
    if (variant === undefined) {
      const names = [this.module.system, ...Object.values(this.module.variants ?? {})].map(({ name }) => name);
      throw new BadInput(`the run is of the system ${JSON.stringify(run.system)}, not of ${names.join(', ')}`);
    }

    const system = systemNamed(this.module, variant);
    const { violation, happened, skipped, mismatch, isVerified, world } = isService(system)
      ? await replayService(system, run)
      : replay(system, run);
    const judged =
      violation === null && run.violation?.invariant === JUDGED ? this.module.judge?.(world.history()) : null;
    const text = wantsTrace ? await this.transcript(variant, run, clocks) : null;
    const broken = judged?.verdict === 'illegal' ? run.violation : violation;
    return { variant, violation: broken, happened: happened.length, skipped, mismatch, isVerified, text };
  }

  /** Returns the trace of a run. */
  async events(run: Run): Promise<readonly TraceEvent[]> {
    const system = systemNamed(this.module, variantOfRun(this.module, run.system) ?? null);
    const { show } = this.module;
    return isService(system) ? await traceOfService(system, run, show) : traceOf(system, run, show);
  }

  private async transcript(variant: string | null, run: Run | SimulationResult, clocks: boolean): Promise<string> {
    const { show } = this.module;
    const system = systemNamed(this.module, variant);
    if (isService(system)) return transcript(await traceOfService(system, run, show), { clocks });
    return transcriptOf(system, run, { clocks, ...(show !== undefined && { show }) });
  }

  private async report(job: Job, options: SimulateOptions): Promise<SeedReport> {
    const { runSeed, judge, minimumActivity } = this.module;
    if (runSeed !== undefined && job.variant === null) return await runSeed(options);
    return reportOf(await this.simulate(job, options), judge, minimumActivity);
  }

  private async simulate({ variant }: Job, options: SimulateOptions): Promise<SimulationResult> {
    const system = systemNamed(this.module, variant);
    return isService(system) ? await simulateService(system, options) : simulate(system, options);
  }

  /** Returns the options with which a job is simulated, or null if there is no such profile. */
  optionsOf({ seed, profile, operations, scales, maxEvents }: Job): SimulateOptions | null {
    const given = this.module.options ?? {};
    const { scaleUs = 200_000 } = given;

    // As `simulateService` has it: whole services leave spoiled frames to their transport.
    const tolerated = { garbled: !this.isService, ...given.tolerated };
    const draw = { seed, scaleUs, tolerated };
    let wanted: Profile | null | undefined;
    if (profile === 'harsh' || profile === 'mild') {
      wanted = profileNamed(draw, profile);
    } else if (profile !== null) {
      wanted = profileAlone(draw, profile.alone);
    }

    if (wanted === null) return null;

    return {
      ...given,
      seed,
      ...(wanted !== undefined && { profile: wanted }),
      ...(operations !== null && { operations }),
      ...(scales !== null && { maxUs: scales * scaleUs }),
      ...(maxEvents !== null && { maxEvents }),
    };
  }
}

/** The result of a replay. */
export interface Replay {
  readonly variant: string | null;
  readonly violation: Run['violation'];
  readonly happened: number;
  readonly skipped: readonly string[];
  readonly mismatch: ReplayMismatch | null;
  readonly isVerified: boolean;
  readonly text: string | null;
}

/** The invariant that a nondeterministic seed violates. */
export const DETERMINISM = 'a seed always produces the same run';
