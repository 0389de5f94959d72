/** Sends the same random calls to two servers, and throws at the first difference. */
import { between, chance, pick, type Random, seededRandom } from '@dsys/core';
import { expect, vi } from 'vitest';
import { hasFix } from '../../src/etcd/client/watch-stream.ts';
import type { Message, ResponseOf } from '../../src/etcd/proto/index.ts';
import { casesOf, casesOfEvent } from './coverage.ts';
import { normalize, show } from './normalize.ts';
import { type Request, Requests } from './requests.ts';
import type { WatchLog, WireClient } from './wire-client.ts';

const MARKER = Buffer.from('marker');
const MARKER_WATCH = 1_000_000n;
const DELETE = 1;

export class DifferentialRun {
  /** How often each case occurred. */
  readonly coverage = new Map<string, number>();
  calls = 0;
  readonly #ours: WireClient;
  readonly #etcd: WireClient;
  readonly #random: Random;
  readonly #requests: Requests;
  /** The open watches, with the revision whose deletes are not compared. */
  readonly #watches = new Map<bigint, { request: string; lossyRevision: number }>();
  #etcdVersion = '';

  constructor(ours: WireClient, etcd: WireClient, seed: number) {
    this.#ours = ours;
    this.#etcd = etcd;
    this.#random = seededRandom(seed);
    this.#requests = new Requests(this.#random);
  }

  async run(calls: number): Promise<void> {
    this.#etcdVersion = ((await this.#etcd.call('Status', {})) as ResponseOf<'Status'>).version;
    while (this.calls < calls) {
      if (chance(this.#random, 0.004)) await this.#checkpoint();
      else if (chance(this.#random, 0.02)) await this.#createWatch();
      else await this.#call(this.#requests.next());
    }
    await this.#checkpoint();
    await this.#call({ method: 'Range', message: { key: Uint8Array.of(0), range_end: Uint8Array.of(0) } });
    // These leases come last, because they expire soon.
    for (const TTL of [-1, 0, 1, 2])
      await this.#call({ method: 'LeaseGrant', message: { ID: BigInt(100 + TTL), TTL } });
  }

  #cover(cases: Iterable<string>): void {
    for (const name of cases) this.coverage.set(name, (this.coverage.get(name) ?? 0) + 1);
  }

  #compare(what: () => string, ours: unknown, etcd: unknown): void {
    const [actual, expected] = [show(ours), show(etcd)];
    if (actual !== expected)
      expect(JSON.parse(actual), `call ${this.calls}: ${what()}\n`).toEqual(JSON.parse(expected));
  }

  async #call(request: Request): Promise<void> {
    this.calls++;
    const { method, message } = request;
    const [ours, etcd] = await Promise.all([this.#ours.call(method, message), this.#etcd.call(method, message)]);
    this.#compare(() => show(request), normalize(request, ours), normalize(request, etcd));
    this.#cover(casesOf(request, etcd));
    if ('header' in etcd) this.#requests.revision = etcd.header!.revision;
  }

  async #createWatch(): Promise<void> {
    this.calls++;
    const request = this.#requests.watch();
    const { start_revision: start = 0, watch_id: id = 0n } = request;
    const { revision, compactRevision } = this.#requests;
    // etcd keeps the ID of a compacted watch reserved until the client cancels it, and we release it at once. Clients
    // never reuse an ID, so only that of a live watch is requested again.
    const isCompacted = start > 0 && start < compactRevision;
    const sent = isCompacted ? { ...request, watch_id: BigInt(10_000 + this.calls) } : request;
    const [ours, etcd] = await Promise.all([this.#ours.createWatch(sent), this.#etcd.createWatch(sent)]);
    this.#compare(() => `watch ${show(sent)}`, ours, etcd);
    if (etcd.canceled) return this.#cover([etcd.cancel_reason]);
    const position =
      start === 0
        ? 'now'
        : start > revision + 1
          ? 'the future'
          : start === compactRevision
            ? 'the compaction revision'
            : 'the past';
    this.#cover([`watch from ${position}`, ...(id === 0n ? [] : ['watch with a chosen ID'])]);
    // Older versions of etcd lose the deletes of the compaction revision (etcd#18474).
    const lossyRevision = start === compactRevision && !hasFix(this.#etcdVersion, 34, 16) ? start : 0;
    this.#watches.set(etcd.watch_id, { request: show(sent), lossyRevision });
  }

  /**
   * Compares the events so far, then cancels some watches and compacts. Whether a watch survives a compaction depends on
   * whether it has caught up, so this is the only place that compacts.
   */
  async #checkpoint(): Promise<void> {
    const revision = await this.#awaitEtcdEvents();
    for (const [id, { request, lossyRevision }] of this.#watches) {
      const [ours, etcd] = [this.#ours.logs.get(id)!, this.#etcd.logs.get(id)!];
      const isCompared = ({ type, kv }: Message<'Event'>) =>
        kv!.mod_revision <= revision && !(type === DELETE && kv!.mod_revision === lossyRevision);
      const expected = etcd.events.filter(isCompared);
      await settle(
        () => ours.events.filter(isCompared).length >= expected.length && (!etcd.end || ours.end !== undefined),
      );
      const what = () => `events of watch ${id}, ${request}`;
      this.#compare(
        what,
        { events: ours.events.filter(isCompared), end: ours.end },
        { events: expected, end: etcd.end },
      );
      for (const [i, event] of expected.entries()) this.#cover(casesOfEvent(event, expected[i - 1]));
      for (const log of [ours, etcd]) dropThrough(log, revision);
      if (etcd.end) this.#cover(['compacted watch']);
      if (etcd.end) this.#watches.delete(id);
      else if (chance(this.#random, 0.4)) await this.#cancelWatch(id);
    }
    expect(this.#ours.splitRevisions).toEqual([]);

    const { revision: latest, compactRevision } = this.#requests;
    // etcd looks up an event's previous version when it sends the event, so the last marker's must stay readable.
    const target = pick(this.#random, [revision, between(this.#random, compactRevision + 1, latest - 1)]);
    await this.#call({ method: 'Compact', message: { revision: target, physical: true } });
    this.#requests.compactRevision = target;
  }

  /**
   * Returns a revision up to which etcd has sent all events. Its progress responses cannot tell, because they overtake
   * events in 3.4. A watch from the past catches up in the same pass as all others, and a later event follows theirs.
   */
  async #awaitEtcdEvents(): Promise<number> {
    const mark = async () => {
      await this.#call({ method: 'Put', message: { key: MARKER } });
      return this.#requests.revision;
    };
    const revision = await mark();
    await this.#etcd.createWatch({ key: MARKER, start_revision: revision, watch_id: MARKER_WATCH + BigInt(revision) });
    const log = this.#etcd.logs.get(MARKER_WATCH + BigInt(revision))!;
    await settle(() => log.events.length === 1);
    await mark();
    await settle(() => log.events.length === 2);
    expect(log.events).toHaveLength(2);
    this.#etcd.cancelWatch(MARKER_WATCH + BigInt(revision));
    return revision;
  }

  async #cancelWatch(id: bigint): Promise<void> {
    this.calls++;
    const [ours, etcd] = [this.#ours.logs.get(id)!, this.#etcd.logs.get(id)!];
    for (const client of [this.#ours, this.#etcd]) client.cancelWatch(id);
    await settle(() => ours.end !== undefined && etcd.end !== undefined);
    this.#compare(() => `cancel watch ${id}`, { end: ours.end }, { end: etcd.end });
    this.#cover(['cancelled watch']);
    this.#watches.delete(id);
  }
}

function dropThrough({ events }: WatchLog, revision: number): void {
  events.splice(0, events.findLastIndex(({ kv }) => kv!.mod_revision <= revision) + 1);
}

/** Waits for a condition. If it never holds, the comparison that follows shows what is missing. */
async function settle(condition: () => boolean): Promise<void> {
  await vi.waitUntil(condition, { timeout: 30_000, interval: 1 }).catch(() => undefined);
}
