/** The parts that `record` and `experiment` share: their options, the reasons for `unknown`, and the report. */
import { randomUUID } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { type OptionNames, wrongType } from '@dsys/codec';
import { checkProgressOptions } from '../cluster-options.ts';
import type { Cluster } from '../cluster-types.ts';
import { ChaosError, logExcerpt, printable } from '../errors.ts';
import { describeImpact, impactsOf, unusedLinkProblems } from '../report/impact.ts';
import { reportPage } from '../report/page.ts';
import { type Report, summaryOf } from '../report/summary.ts';
import type { FaultImpact, RunOptions } from '../run-types.ts';
import { requireIntegers, requireNumbers, requireOneOf } from '../validation.ts';
import { printProgress, reportProgress } from './waiting.ts';

export const RUN_OPTION_NAMES: OptionNames<RunOptions> = {
  timeoutMs: true,
  waitTimeoutMs: true,
  minSuccesses: true,
  allowExits: true,
  report: true,
  onProgress: true,
  signal: true,
};

export class Run {
  readonly cluster: Cluster;
  readonly timeoutMs: number;
  readonly waitTimeoutMs: number;
  readonly minSuccesses: number;
  /** Aborts when the caller aborts, the cluster closes, or the run ends. */
  readonly signal: AbortSignal;
  /** The reasons why the run cannot be `ok`, even without an anomaly. */
  readonly problems: string[] = [];
  /** Lines for the summary that do not affect the verdict. */
  readonly notes: Set<string> = new Set();
  private readonly options: RunOptions;
  private readonly ended = new AbortController();

  constructor(cluster: Cluster, options: RunOptions) {
    const { timeoutMs = 2000, waitTimeoutMs = 30_000, minSuccesses = 20, allowExits = false, report, signal } = options;
    if (typeof cluster?.recover !== 'function') throw wrongType('cluster', 'the result of `await cluster()`', cluster);

    checkProgressOptions(options);
    requireNumbers({ timeoutMs, waitTimeoutMs }, 1);
    requireIntegers({ minSuccesses }, 1);
    requireOneOf({ allowExits }, [true, false]);
    if (report !== undefined && typeof report !== 'string') throw wrongType('report', 'a path', report);

    if (report !== undefined) mkdirSync(dirname(report), { recursive: true });
    this.cluster = cluster;
    this.options = options;
    this.timeoutMs = timeoutMs;
    this.waitTimeoutMs = waitTimeoutMs;
    this.minSuccesses = minSuccesses;
    this.signal = AbortSignal.any([this.ended.signal, cluster.signal, ...(signal ? [signal] : [])]);
  }

  /**
   * Runs `work` with progress reports. If it throws, pending calls are aborted and all faults are ended. A test runner
   * may kill this process without notice, so each progress report first saves the status and the logs.
   */
  async execute(status: () => string, work: () => Promise<void>): Promise<void> {
    const { cluster, options } = this;
    const { onProgress = printProgress } = options;
    const firstEvent = cluster.events.length;
    const startedAt = performance.now();
    const path = resolve(options.report ?? join(tmpdir(), `dsys-run-${randomUUID()}.html`));
    const save = (): void => this.saveUnfinished(path, status(), startedAt);
    let location = `; logs: ${path}`;
    let isInterrupted = false;
    save();

    const stopProgress = reportProgress((line) => {
      save();
      onProgress(line + location);
      location = '';
    }, status);

    try {
      await this.attempt(work);
      this.signal.throwIfAborted();
    } catch (error) {
      isInterrupted = this.signal.aborted;
      this.ended.abort(error);
      save();
      const logs = cluster.ids.map((id) => `\n${id}: ${logExcerpt(stripVTControlCharacters(cluster.log(id)))}`);
      if (isInterrupted) onProgress(printable(`interrupted after ${status()}; logs: ${path}${logs.join('')}`));
      await cluster.recover().catch(() => undefined); // The first error is the one to report.
      throw error;
    } finally {
      this.ended.abort();
      stopProgress();
      if (options.report === undefined && !isInterrupted) rmSync(path, { force: true });
    }

    this.problems.push(...unusedLinkProblems(cluster.events.slice(firstEvent)));
    if (options.allowExits) return;

    const exits = cluster.events.slice(firstEvent).filter(({ type }) => type === 'exit');
    for (const id of new Set(exits.map(({ target }) => target))) {
      this.problems.push(`${id} exited by itself; set allowExits if that is intended. ${logExcerpt(cluster.log(id))}`);
    }
  }

  /** Runs a phase. A system that stalls or does not restart is a result of the test, and its history is still checked. */
  async attempt(phase: () => unknown): Promise<void> {
    try {
      await phase();
    } catch (error) {
      if (!(error instanceof ChaosError && (error.code === 'timeout' || error.code === 'not-ready'))) throw error;
      this.problems.push(error.message);
    }
  }

  requireSuccesses(successes: Readonly<Record<string, number>>): void {
    for (const [kind, count] of Object.entries(successes)) {
      if (count < this.minSuccesses) {
        this.problems.push(`Only ${count} ${kind} succeeded, and minSuccesses is ${this.minSuccesses}.`);
      }
    }
  }

  /** Writes the HTML report if one was requested, and returns the summary and the impact of each fault. */
  finish(contents: Omit<Report, 'events' | 'faults'>): { summary: string; faults: FaultImpact[] } {
    const { report: path } = this.options;
    const events = this.cluster.events.filter(({ time }) => time >= contents.startedAt);
    const samples = contents.series.flatMap((series) => series.samples);
    const faults = impactsOf(events, samples);
    const sections = [
      ...contents.sections,
      { heading: 'Problems with this run', lines: this.problems },
      { heading: 'Schedule', lines: [...this.notes] },
    ];
    const report: Report = { ...contents, sections, events, faults };
    const lines = faults.map((fault) => `${fault.type} ${fault.target}: ${describeImpact(fault)}`);
    const summary = summaryOf({ ...report, sections: [...sections, { heading: 'What each fault touched', lines }] });
    if (path === undefined) return { summary, faults };

    this.write(path, report);
    return { summary: `${summary}\nReport: ${resolve(path)}`, faults };
  }

  private saveUnfinished(path: string, headline: string, startedAt: number): void {
    const events = this.cluster.events.filter(({ time }) => time >= startedAt);
    const contents = { headline, events, startedAt, endedAt: performance.now(), sections: [], series: [], faults: [] };
    try {
      this.write(path, { title: 'Unfinished run', verdict: 'unknown', ...contents });
    } catch {
      // This runs in a timer. If the final report cannot be written either, `finish` throws.
    }
  }

  private write(path: string, report: Report): void {
    const { cluster, options } = this;
    const logs = new Map(cluster.ids.map((id) => [id, stripVTControlCharacters(cluster.log(id))]));
    // Logs may contain secrets, and other users can list the temporary directory.
    writeFileSync(path, reportPage(report, logs), { mode: options.report === undefined ? 0o600 : 0o666 });
  }
}
