/** The router, the collectors and the service of `examples/services/page-views`, in memory. Time passes only in `tick`. */
import { ManualClock } from '@dsys/core/driver';
import { type AnalyticsClient, COLLECTORS, startCollector } from '@dsys/examples/services/page-views/collector.js';
import { Router } from '@dsys/examples/services/page-views/router.js';
import { PAGES, type Report, SUBSCRIBERS, Traffic } from '@dsys/examples/services/page-views/traffic.js';
import { memoryNetwork } from '@dsys/transport';
import { number } from '../kit/format.js';
import type { Cluster, Protocol } from './protocols.js';

export const BATCH_VIEWS = 2_000;
const TICK_MS = 100;
/** Time for which a collector holds its views, so that the reader sees them there. */
const FLUSH_DELAY_MS = 1_500;
/** Time for which the cluster runs after an action, even if it has no work or no quorum. It allows for an election. */
const RUN_MS = 4_000;

/** It needs no closing, because it has only virtual timers. */
export class Pipeline {
  private readonly protocol: Protocol;
  private readonly clock = new ManualClock();
  private readonly network = memoryNetwork();
  private readonly router = new Router(this.network.join('router'), new AbortController().signal);
  private readonly traffic = new Traffic();
  private readonly collectors = COLLECTORS.map((id) => ({ id, waiting: 0, merged: 0 }));
  private readonly states = new Map<string, 'starting' | 'up' | 'down'>();
  private readonly restarts = new Map<string, Promise<unknown>>();
  private service: { readonly cluster: Cluster; readonly reader: AnalyticsClient } | null = null;
  private report: Report = { total: 0, visitors: 0, views: [], seen: 0 };
  private sentViews = 0;
  private isMerging = false;
  private pendingTasks = 0;
  private runUntilMs = 0;
  private failure: string | null = null;

  constructor(protocol: Protocol) {
    this.protocol = protocol;
    for (const id of protocol.members) this.states.set(id, 'starting');
    this.spawn(this.start());
  }

  /** Whether a further tick can change the view. */
  get isActive(): boolean {
    return this.failure === null && (this.clock.now() < this.runUntilMs || (this.pendingTasks > 0 && this.hasQuorum));
  }

  async tick(): Promise<void> {
    this.clock.advance(TICK_MS);
    await this.clock.settle();
  }

  send(): void {
    if (this.service !== null) this.spawn(this.ingest(this.service.reader));
  }

  /** Crashes a member, or restarts it if it is down. */
  toggle(id: string): void {
    if (this.service === null) return;
    const { cluster } = this.service;
    this.spawn(this.states.get(id) === 'down' ? this.restart(cluster, id) : this.crash(cluster, id));
  }

  view() {
    const leader = this.leader();
    return {
      isStarted: this.service !== null,
      sentence: this.sentence(leader),
      collectors: this.collectors.map((collector) => ({ ...collector })),
      members: Array.from(this.states, ([id, state]) => ({ id, state, isLeader: id === leader })),
      rows: this.traffic.compare(this.report),
      isCurrent: this.report.total === this.sentViews,
    };
  }

  private get hasQuorum(): boolean {
    return this.protocol.members.length - this.membersThatAre('down').length >= this.protocol.quorum;
  }

  private membersThatAre(state: 'up' | 'down'): string[] {
    return this.protocol.members.filter((id) => this.states.get(id) === state);
  }

  /** Returns the running member that a quorum follows. */
  private leader(): string | undefined {
    const up = this.membersThatAre('up');
    const followed = up.map((id) => this.service!.cluster.member(id).leader);
    return up.find((id) => followed.filter((leader) => leader === id).length >= this.protocol.quorum);
  }

  private sentence(leader: string | undefined): string {
    const { quorum, members, leaderTitle } = this.protocol;
    const waiting = this.sentViews - this.report.total;
    const [down] = this.membersThatAre('down');
    if (this.failure !== null) return `The demo has failed (${this.failure}). Reload the page to try again.`;
    if (this.service === null) return 'Starting the cluster …';
    if (!this.hasQuorum)
      return `No quorum: a merge needs ${quorum} of ${members.length} members. Views wait until enough have restarted.`;
    if (waiting > 0)
      return leader === undefined
        ? `${number(waiting)} views wait for a new ${leaderTitle}.`
        : `The collectors are merging ${number(waiting)} views into the service.`;
    if (leader === undefined) return `There is no ${leaderTitle}. Send views, and see whether all of them arrive.`;
    if (this.sentViews === 0) return 'The cluster is ready. Send some page views.';
    const counted = `The service has counted ${number(this.report.total)} of ${number(this.sentViews)} views`;
    return down ? `${counted}, and ${down} is down.` : `${counted}. Now crash the ${leaderTitle}, and send more.`;
  }

  private spawn(task: Promise<void>): void {
    this.pendingTasks++;
    this.runUntilMs = this.clock.now() + RUN_MS;
    void task.catch((error: unknown) => (this.failure = String(error))).finally(() => this.pendingTasks--);
  }

  private async start(): Promise<void> {
    const startCluster = await this.protocol.load();
    const cluster = await startCluster(this.clock);
    for (const name of COLLECTORS) startCollector(this.network.join(name), await cluster.connect({ name }));
    this.service = { cluster, reader: await cluster.connect({ name: 'reader' }) };
    for (const id of this.protocol.members) this.states.set(id, 'up');
  }

  private async ingest(reader: AnalyticsClient): Promise<void> {
    this.sentViews += BATCH_VIEWS;
    const shares = await this.router.route(this.traffic.next(BATCH_VIEWS));
    for (const collector of this.collectors) collector.waiting += shares.get(collector.id)!;
    if (this.isMerging) return;
    this.isMerging = true;
    while (this.collectors.some(({ waiting }) => waiting > 0)) {
      await new Promise<void>((resolve) => this.clock.wakeAfter(FLUSH_DELAY_MS, resolve));
      await Promise.all(this.collectors.map((collector) => this.flush(collector)));
      this.report = await reader.query.report(PAGES, SUBSCRIBERS);
    }
    this.isMerging = false;
  }

  private async flush(collector: Pipeline['collectors'][number]): Promise<void> {
    const { id, waiting } = collector;
    await this.router.flush(id);
    collector.waiting -= waiting;
    collector.merged += waiting;
  }

  private crash(cluster: Cluster, id: string): Promise<void> {
    this.states.set(id, 'down');
    this.restarts.delete(id);
    return cluster.crash(id);
  }

  private async restart(cluster: Cluster, id: string): Promise<void> {
    this.states.set(id, 'starting');
    const restart = cluster.restart(id);
    this.restarts.set(id, restart);
    await Promise.allSettled([restart]);
    // The reader may have crashed the member again.
    if (this.restarts.get(id) !== restart) return;
    await restart;
    this.states.set(id, 'up');
  }
}
