/**
 * Runs a member's reads, under the service's admission control and in time slices. Plain reads of one key that are started
 * together share a place in the queue, which lets a larger burst of them wait. Their read barrier starts after the last
 * one has joined, so each is linearizable.
 */
import type * as shared from '@dsys/core/service/internal';
import type { ReadOptions } from '../../backend.ts';
import { isSingleKey } from '../../keys.ts';
import type { KvRequest, KvResponse } from '../../model.ts';
import { execute } from '../../store/execution.ts';
import type { LocalStore } from '../local-store.ts';
import { refusalError } from './request-checks.ts';

type Response = KvResponse | Promise<KvResponse>;

const MAX_GROUP_READS = 64;
/** The heap that a further read in a group takes, apart from its bytes. */
const GROUPED_READ_BYTES = 800;

interface Group {
  readonly requests: KvRequest[];
  readonly deadline: shared.Deadline;
  readonly responses: Promise<Response[]>;
  bytes: number;
  resolve(responses: Promise<Response[]>): void;
}

export class Reader {
  private readonly local: LocalStore;
  private readonly queries: shared.Replica['queries'];
  private group: Group | null = null;

  constructor(local: LocalStore, queries: shared.Replica['queries']) {
    this.local = local;
    this.queries = queries;
  }

  /** Runs a valid request that only reads. */
  read(request: KvRequest, byteCount: number, deadline: shared.Deadline, options: ReadOptions): Promise<Response> {
    const { stale, signal, timeoutMs } = options;
    // The store cannot refuse such a read, so it cannot fail the rest of its group.
    const isPlain = request.type === 'range' && isSingleKey(request) && !request.revision;
    if (isPlain && !stale && signal === undefined && timeoutMs === undefined) {
      return this.join(request, byteCount, deadline);
    }
    return this.queries.run(() => this.readNow(request), deadline, stale, byteCount);
  }

  private join(request: KvRequest, byteCount: number, deadline: shared.Deadline): Promise<KvResponse> {
    const group = this.group ?? this.open(deadline);
    const position = group.requests.push(request) - 1;
    group.bytes += GROUPED_READ_BYTES + byteCount;
    if (group.requests.length === MAX_GROUP_READS) this.flush();
    return group.responses.then((responses) => responses[position]!);
  }

  private open(deadline: shared.Deadline): Group {
    const { promise: responses, resolve } = Promise.withResolvers<Response[]>();
    this.group = { requests: [], deadline, responses, bytes: 0, resolve };
    void Promise.resolve().then(() => this.flush());
    return this.group;
  }

  private flush(): void {
    if (this.group === null) return;
    const { requests, deadline, bytes, resolve } = this.group;
    this.group = null;
    resolve(this.queries.run(() => requests.map((request) => this.readNow(request)), deadline, false, bytes));
  }

  private readNow(request: KvRequest): Response {
    const { store } = this.local;
    const outcome = execute(store, request, Number.POSITIVE_INFINITY, true);
    if (typeof outcome === 'string') throw refusalError(outcome, store.compactRevision);
    return this.local.respond(store, outcome);
  }
}
