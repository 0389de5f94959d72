/** An instance of a group. It passes each plan to its session, and starts a new session after a lost lease. */
import { wrongType } from '@dsys/codec';
import * as shared from '@dsys/core/service/internal';
import { retry } from '../api/context.ts';
import { LeaseEnded } from '../api/lease.ts';
import { Scope } from '../api/scope.ts';
import { isRecoverable } from '../recipes/queue.ts';
import { Alarm } from './alarm.ts';
import { DistributeError } from './distribute-error.ts';
import { addressIn, type GroupView } from './layout.ts';
import { OwnerWaits } from './owner-waits.ts';
import { Planner } from './planner.ts';
import { register, Session } from './session.ts';
import type { Settings } from './settings.ts';
import type { GroupStatus } from './types.ts';
import type { Worker } from './worker.ts';

export class Instance {
  private readonly settings: Settings;
  private readonly running = new Map<string, Worker>();
  private readonly stopping = new Scope();
  private readonly alarm: Alarm;
  private items: readonly string[];
  private session: Session | undefined;
  private planner: Planner | undefined;
  /** The latest view that has loaded. It is the previous session's while a new one lists the group. */
  private view: GroupView | undefined;
  /** The highest revision seen since the last registration. No known token is higher. */
  private highestRevision = 0;
  private isSuperseded = false;
  private isClosed = false;
  readonly waits: OwnerWaits;

  constructor(settings: Settings, items: readonly string[], signal: AbortSignal | undefined) {
    const { context } = settings;
    this.settings = settings;
    this.items = items;
    this.alarm = new Alarm(context.clock, () => this.update());
    this.waits = new OwnerWaits(context, (item) => this.activeOwnerOf(item));
    const parents = new Scope(context.closing, signal, this.stopping.signal);
    shared.onAbort(parents.signal, () => void this.close());
  }

  async start(): Promise<void> {
    const { context, report } = this.settings;
    const { signal } = this.stopping;

    const onFailure = (error: unknown): void => {
      if (!isRecoverable(error)) throw error;
      report(error);
    };

    const session = await retry(context, signal, () => this.join(), onFailure);
    await Promise.race([session.view.ready, shared.whenAborted(signal)]);
    signal.throwIfAborted();
    this.view = session.view;
    this.maintain(session).catch((error: unknown) => this.fail(error));
  }

  addressOf(item: string): string | undefined {
    if (typeof item !== 'string') throw wrongType('item', 'a string', item);
    return this.isClosed ? undefined : addressIn(this.view!.claimOf(item));
  }

  status(): GroupStatus {
    const session = this.session!;
    const { failures } = session;
    const isMember = session.isActive() && this.view === session.view;

    const running: string[] = [];
    const failing = new Set(isMember ? failures.items() : []);
    for (const [item, worker] of this.running) {
      if (worker.isOverdue) failing.add(item);
      if (!worker.isHealthy) continue;
      running.push(item);
      if (!worker.failsSlowly) failing.delete(item);
    }
    running.sort();

    const isBroken = running.length === 0 && [...failing].some((item) => failures.failsOnlyHere(item));
    return {
      ready: isMember && !this.isSuperseded && !isBroken,
      running,
      failing: [...failing].sort(),
      adopted: running.filter((item) => !this.planner!.isPlacedHere(item)),
      unclaimed: this.isClosed ? [] : this.items.filter((item) => this.view!.claimOf(item) === undefined),
    };
  }

  setItems(items: readonly string[]): void {
    this.items = items;
    this.update();
  }

  async close(): Promise<void> {
    this.stopping.abort(new LeaseEnded(this.settings.context.closing.aborted ? 'closed' : 'released'));
    this.alarm.reset();
    await this.session?.ended;
    this.isClosed = true;
    this.session?.view.close();
    this.waits.close();
  }

  private fail(error: unknown): Promise<void> {
    if (!this.stopping.signal.aborted) this.settings.report(error);
    return this.close();
  }

  /** Like `addressOf`, but ignores a claim of this instance whose worker has stopped, because that item is moving. */
  private activeOwnerOf(item: string): string | undefined {
    const address = this.addressOf(item);
    const isOwn = this.view!.claimOf(item)?.text() === this.settings.record;
    const isActive = this.running.get(item)?.isStopped === false;
    return isOwn && !isActive ? undefined : address;
  }

  private async join(): Promise<Session> {
    const { signal } = this.stopping;
    const { highestRevision } = this;
    const registration = await register(this.settings, signal);

    this.session?.view.close();
    const session = new Session(this.settings, this.running, registration, signal);
    this.session = session;
    this.planner = new Planner(this.settings, session, this.alarm);
    if (this.isClosed) session.view.close();

    this.highestRevision = registration.revision;
    if (registration.revision <= highestRevision) {
      this.settings.report(tokensRegressed(highestRevision, registration.revision), 'fencing tokens went backward');
    }
    return session;
  }

  /** Joins again whenever the lease is lost. Rejects once the group is closed. */
  private async maintain(first: Session): Promise<never> {
    const { context, report } = this.settings;
    const { signal } = this.stopping;
    for (let session = first; ; session = await retry(context, signal, () => this.join(), report)) {
      this.follow(session.view).catch((error: unknown) => this.fail(error));
      await shared.whenAborted(session.signal);
      signal.throwIfAborted();
      report(session.signal.reason);
    }
  }

  private async follow(view: GroupView): Promise<void> {
    for await (const _ of view) {
      this.view = view;
      this.highestRevision = Math.max(this.highestRevision, view.revision);
      this.update();
      this.waits.wake();
    }
  }

  private update(): void {
    const { keys, id, report } = this.settings;
    const session = this.session!;
    const { view } = session;
    this.alarm.reset();
    if (this.view !== view) return;

    // A session that is ending still releases the claims that arrive late.
    if (!session.isActive()) return session.reconcile(new Set());

    const registration = view.get(keys.member(id, session.lease.id));
    if (registration === undefined) return session.lease.end('key-deleted');

    const members = view.members();
    const wanted = this.planner!.plan(this.items, members);
    const wasSuperseded = this.isSuperseded;
    this.isSuperseded = members.get(id) !== registration;
    session.reconcile(this.isSuperseded ? new Set() : wanted);

    if (session.isActive()) this.planner!.reportUnclaimed();
    if (this.isSuperseded && !wasSuperseded) {
      const message = `A newer instance has the ID ${JSON.stringify(id)}, and takes over this one's items. Give each instance its own id.`;
      report(new DistributeError('duplicate-id', [], message), 'two instances have the same ID');
    }
  }
}

/** `--bump-revision` requires `--mark-compacted` (https://github.com/etcd-io/etcd/pull/16166). */
function tokensRegressed(before: number, after: number): DistributeError {
  const problem = `The store's revision went back from ${before} to ${after}, so new fencing tokens can be lower than earlier ones.`;
  const remedy =
    'Save a snapshot of etcd, restore it with "etcdutl snapshot restore --bump-revision 1000000000 --mark-compacted", and then restart the instances. ' +
    'See "Restore etcd" in the guide "Share work among instances".';
  return new DistributeError('token-regressed', [], `${problem} ${remedy}`);
}
