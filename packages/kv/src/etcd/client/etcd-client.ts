/** The public client: the store's interface, and the calls that describe the cluster. */
import { systemClock } from '@dsys/core/driver';
import { NotApplied, type ServiceHealth } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import { Kv } from '../../api/kv.ts';
import type { CallOptions } from '../../backend.ts';
import { checkOptions } from '../../backend-options.ts';
import { STATUS_OF } from '../grpc/metadata.ts';
import type { MethodName, RequestInitOf, ResponseOf } from '../proto/index.ts';
import { Call, encodeRequest } from './call.ts';
import { Caller, errorOf, READ, STALE_READ, WRITE } from './caller.ts';
import { Failure } from './failure.ts';
import { type ClientTlsOptions, type ConnectOptions, clientSettingsOf } from './options.ts';
import { RemoteBackend } from './remote-backend.ts';

/** A member of the cluster. */
export interface EtcdMember {
  /** The member's 64-bit ID. */
  readonly id: bigint;
  /** Its name, which is empty until it has started. */
  readonly name: string;
  /** The addresses at which other members reach it. */
  readonly peerUrls: readonly string[];
  /** The addresses at which clients reach it. */
  readonly clientUrls: readonly string[];
  /** Whether it replicates the log without voting. */
  readonly isLearner: boolean;
}

/** The state that a member reports about itself. */
export interface MemberStatus {
  /** The member's ID. */
  readonly memberId: bigint;
  /** The cluster's ID. */
  readonly clusterId: bigint;
  /** The leader's ID, or `null` if the member knows no leader. */
  readonly leaderId: bigint | null;
  /** The etcd version that it reports. */
  readonly version: string;
  /** Its latest revision. */
  readonly revision: number;
  /** Its Raft term. */
  readonly term: number;
  /** The index of the last log entry that it knows to be committed. */
  readonly commitIndex: number;
  /** The index of the last log entry that it has applied. */
  readonly appliedIndex: number;
  /** Size of its database, in bytes. */
  readonly sizeBytes: number;
  /** Whether it replicates the log without voting. */
  readonly isLearner: boolean;
  /** Its alarms and other problems. */
  readonly errors: readonly string[];
}

/** The status of the member at an endpoint, or the reason why there is none. */
export type EndpointStatus =
  | { readonly endpoint: string; readonly status: MemberStatus; readonly error?: undefined }
  | { readonly endpoint: string; readonly status?: undefined; readonly error: Error };

/** The calls without an effect, or whose effect a second call does not change. */
const REPEATABLE: ReadonlySet<MethodName> = new Set([
  'Range',
  'MemberList',
  'Status',
  'Hash',
  'HashKV',
  'LeaseTimeToLive',
  'LeaseLeases',
] as const);

/**
 * A {@link Kv} on a remote cluster that speaks etcd's v3 API. Create it with {@link connectKv}.
 *
 * @example
 * ```ts
 * import { connectKv } from '@dsys/kv/etcd-client';
 *
 * const kv = await connectKv({ endpoints: '127.0.0.1:2379' });
 * for (const { endpoint, status, error } of await kv.status()) console.log(endpoint, status?.revision ?? error);
 * await kv.close();
 * ```
 */
export class EtcdClient extends Kv {
  readonly #caller: Caller;

  /** @internal */
  constructor(caller: Caller) {
    super(new RemoteBackend(caller), caller.clock, { ...caller.settings, admission: caller.admission });
    this.#caller = caller;
    caller.monitor.start();
  }

  /**
   * Replaces the `tls` option, and closes the connections that the new `ca` and `crl` would refuse. Locks and watches
   * continue. `servername` stays as it is if it is omitted.
   *
   * @throws RangeError or TypeError if the credentials are invalid, or the client has no `tls` option. Nothing changes.
   */
  setCredentials(credentials: ClientTlsOptions): void {
    this.#caller.setCredentials(credentials);
  }

  /** Returns readiness and warnings. The client is not ready while its certificate is not valid, or no endpoint serves it. */
  health(): ServiceHealth {
    return this.#caller.monitor.methods.health();
  }

  /** Returns the metrics of this client's calls, locks and jobs in Prometheus's text format. */
  metricsText(): string {
    return this.#caller.settings.metrics.text();
  }

  /** Returns the status of every endpoint, in the configured order. It needs no leader. */
  async status(options?: CallOptions): Promise<EndpointStatus[]> {
    checkOptions('status', options);
    return Promise.all(
      this.#caller.settings.endpoints.map((endpoint) =>
        this.#caller.unary('Status', {}, { ...STALE_READ, endpoint }, options).then(
          (response) => ({ endpoint: endpoint.url, status: statusOf(response) }),
          (error: Error) => ({ endpoint: endpoint.url, error }),
        ),
      ),
    );
  }

  /**
   * Requests another member's status through one of the endpoints. A server that cannot relay it returns its own.
   *
   * @internal
   */
  async statusThrough(url: string, memberId: bigint, options?: CallOptions): Promise<MemberStatus> {
    const endpoint = this.#caller.settings.endpoints.find((each) => each.url === url)!;
    const policy = { ...STALE_READ, endpoint, metadata: { [STATUS_OF]: memberId.toString(16) } };
    return statusOf(await this.#caller.unary('Status', {}, policy, options));
  }

  /** Returns the members that the current endpoint knows. It needs no leader. */
  async members(options?: CallOptions): Promise<EtcdMember[]> {
    checkOptions('members', options);
    const { members } = await this.#caller.unary('MemberList', {}, STALE_READ, options);
    return members.map(({ ID, name, peerURLs, clientURLs, isLearner }) => ({
      id: ID,
      name,
      peerUrls: peerURLs,
      clientUrls: clientURLs,
      isLearner,
    }));
  }

  /**
   * Streams a backup of one member, in that server's own format. `timeoutMs` limits only the wait for the first chunk.
   *
   * @throws NotApplied if the transfer fails. Discard the chunks in that case.
   */
  async *snapshot(options: CallOptions = {}): AsyncGenerator<Uint8Array, void, undefined> {
    checkOptions('snapshot', options);
    const { call, first, endpoint } = await this.#caller.run(
      STALE_READ,
      options,
      async ({ connection, token, signal }) => {
        // It cannot move to another member once it has started, so it waits for a slow one as a write does.
        const call = new Call(connection, 'Snapshot', {
          isRepeatable: false,
          requiresLeader: false,
          token,
          signal: options.signal,
        });
        call.send(encodeRequest('Snapshot', {}), true);
        void shared.whenAborted(signal).then(() => call.cancel());
        return { call, first: await call.next(), endpoint: connection.endpoint };
      },
    );

    try {
      for (let chunk = first; chunk !== null; chunk = await call.next()) yield chunk.blob;
    } catch (error) {
      if (this.#caller.isClosed) throw new NotApplied('closed', 'The client was closed.');
      if (options.signal?.aborted) throw new NotApplied('aborted', 'The call was aborted.');
      throw error instanceof Failure ? errorOf(error, endpoint, false) : error;
    } finally {
      call.cancel();
    }
  }

  /**
   * Sends any unary request. If the server refuses it, the error's `cause` is the gRPC status.
   *
   * @internal
   */
  call<M extends MethodName>(method: M, request: RequestInitOf<M>, options?: CallOptions): Promise<ResponseOf<M>> {
    return this.#caller.unary(method, request, REPEATABLE.has(method) ? READ : WRITE, options);
  }
}

const statusOf = (response: ResponseOf<'Status'>): MemberStatus => ({
  memberId: response.header?.member_id ?? 0n,
  clusterId: response.header?.cluster_id ?? 0n,
  leaderId: response.leader === 0n ? null : response.leader,
  version: response.version,
  revision: response.header?.revision ?? 0,
  term: response.raftTerm,
  commitIndex: response.raftIndex,
  appliedIndex: response.raftAppliedIndex,
  sizeBytes: response.dbSize,
  isLearner: response.isLearner,
  errors: response.errors,
});

/**
 * Connects to etcd 3.4 or later, or to members that serve etcd's v3 API. The result has the same methods and recipes as
 * an embedded store.
 *
 * The client moves to the next endpoint when one fails, is silent or has no leader. It retries reads and resumes
 * watches. It never repeats a write that may have been applied: that call rejects with `OutcomeUnknown`.
 *
 * @returns The client, once an endpoint has responded and any password has been accepted.
 * @throws TypeError or RangeError if an option is invalid.
 * @throws NotApplied if no endpoint is usable within `timeoutMs`. The message has the cause for each one.
 * @example
 * ```ts
 * import { connectKv } from '@dsys/kv/etcd-client';
 *
 * const kv = await connectKv({ endpoints: ['10.0.0.1:2379', '10.0.0.2:2379', '10.0.0.3:2379'] });
 * await kv.withLock('migrations', async ({ token }) => console.log(`Migrating with fencing token ${token}`));
 * await kv.close();
 * ```
 */
export async function connectKv(options: ConnectOptions): Promise<EtcdClient> {
  const settings = clientSettingsOf(options);
  const caller = new Caller(settings, systemClock());
  const { signal } = settings;
  try {
    if (settings.user === null) {
      await caller.run(STALE_READ, { signal }, async () => undefined);
    } else {
      await caller.authenticate({ signal });
    }
  } catch (error) {
    caller.close();
    throw error;
  }
  return new EtcdClient(caller);
}
