/** The store's interface on etcd's KV, Watch and Lease services. */
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import type {
  CallOptions,
  ChangeStream,
  GrantOptions,
  KvBackend,
  PriorityOptions,
  ReadOptions,
} from '../../backend.ts';
import { checkOptions, EXECUTE_NAMES, GRANT_NAMES, REVOKE_NAMES } from '../../backend-options.ts';
import { compareBytes } from '../../keys.ts';
import type {
  KvRequest,
  KvResponse,
  LeaseStatus,
  ResponseTo,
  TxnRequest,
  TxnResponse,
  WatchRequest,
} from '../../model.ts';
import { IMPLICIT_LEASE } from '../grpc/metadata.ts';
import { type Caller, type Policy, READ, STALE_READ, WRITE } from './caller.ts';
import { Renewals } from './renewals.ts';
import {
  deleteRequestOf,
  deleteResponseOf,
  putRequestOf,
  putResponseOf,
  rangeRequestOf,
  rangeResponseOf,
  txnRequestOf,
  txnResponseOf,
} from './translate.ts';
import { RemoteWatch } from './watch.ts';

const IMPLICIT_GRANT: Policy = { ...WRITE, metadata: { [IMPLICIT_LEASE]: 'true' } };

const onlyReads = (request: KvRequest): boolean =>
  request.type === 'txn'
    ? request.success.every(onlyReads) && request.failure.every(onlyReads)
    : request.type === 'range';

export class RemoteBackend implements KvBackend {
  readonly #caller: Caller;
  readonly #renewals: Renewals;
  private readonly watches = new Set<RemoteWatch>();

  constructor(caller: Caller) {
    this.#caller = caller;
    this.#renewals = new Renewals(caller);
  }

  execute<R extends KvRequest>(request: R, options: ReadOptions = {}): Promise<ResponseTo<R>> {
    return this.send(request, options) as Promise<ResponseTo<R>>;
  }

  async compact(revision: number, options?: CallOptions): Promise<void> {
    checkOptions('compact', options);
    await this.#caller.unary('Compact', { revision }, WRITE, options);
  }

  async watch(request: WatchRequest, options?: CallOptions): Promise<ChangeStream> {
    checkOptions('watch', options);
    const watch = new RemoteWatch(this.#caller, request, (ended) => this.watches.delete(ended));
    this.watches.add(watch);
    await watch.open(options);
    return watch;
  }

  async grantLease(
    ttlSeconds: number,
    id: bigint,
    options?: GrantOptions,
  ): Promise<{ readonly id: bigint; readonly ttlSeconds: number }> {
    checkOptions('grantLease', options, GRANT_NAMES);
    const policy = options?.isImplicit ? IMPLICIT_GRANT : WRITE;
    const { ID, TTL } = await this.#caller.queued('LeaseGrant', { TTL: ttlSeconds, ID: id }, policy, options);
    // A lease ID of 0 would make keys permanent.
    if (ID === 0n || TTL <= 0) {
      throw new OutcomeUnknown('unavailable', 'The server granted a lease without an ID or a time to live');
    }
    return { id: ID, ttlSeconds: TTL };
  }

  async renewLease(id: bigint, options?: CallOptions): Promise<number | null> {
    checkOptions('renewLease', options);
    const ttlSeconds = await this.#renewals.renew(id, options);
    return ttlSeconds > 0 ? ttlSeconds : null;
  }

  async revokeLease(id: bigint, options?: PriorityOptions): Promise<number> {
    checkOptions('revokeLease', options, REVOKE_NAMES);
    const release = { ...options, priority: options?.priority ?? 'release' };
    return (await this.#caller.queued('LeaseRevoke', { ID: id }, WRITE, release)).header?.revision ?? 0;
  }

  async leaseStatus(id: bigint, withKeys: boolean, options?: CallOptions): Promise<LeaseStatus | null> {
    checkOptions('leaseStatus', options);
    const { TTL, grantedTTL, keys } = await this.#caller.queued(
      'LeaseTimeToLive',
      { ID: id, keys: withKeys },
      READ,
      options,
    );
    // A lease that has expired but has not been revoked yet also has a negative TTL.
    return TTL < 0 ? null : { remainingSeconds: TTL, ttlSeconds: grantedTTL, keys: keys.toSorted(compareBytes) };
  }

  async listLeases(options?: CallOptions): Promise<bigint[]> {
    checkOptions('listLeases', options);
    return (await this.#caller.unary('LeaseLeases', {}, READ, options)).leases.map(({ ID }) => ID);
  }

  async close(): Promise<void> {
    this.#caller.close();
    for (const watch of this.watches) watch.abort(new NotApplied('closed', 'The client was closed.'));
  }

  private async send(request: KvRequest, options: ReadOptions): Promise<KvResponse> {
    checkOptions('execute', options, EXECUTE_NAMES);
    const caller = this.#caller;
    const policy = !onlyReads(request) ? WRITE : options.stale ? STALE_READ : READ;
    switch (request.type) {
      case 'range':
        return caller
          .queued('Range', rangeRequestOf(request, policy === STALE_READ), policy, options)
          .then(rangeResponseOf);
      case 'put':
        return caller.queued('Put', putRequestOf(request), policy, options).then(putResponseOf);
      case 'delete':
        return caller.queued('DeleteRange', deleteRequestOf(request), policy, options).then(deleteResponseOf);
      case 'txn':
        return this.transact(request, policy, options);
    }
  }

  private async transact(request: TxnRequest, policy: Policy, options: CallOptions): Promise<TxnResponse> {
    let message = txnRequestOf(request, policy === STALE_READ);
    // etcd evaluates a transaction without operations on the member's own, possibly stale, state (`isTxnSerializable` in
    // server/etcdserver/txn). One linearizable read prevents that.
    const [first] = request.compare;
    if (policy === READ && first !== undefined && request.success.length + request.failure.length === 0) {
      message = { ...message, failure: [{ request_range: { key: first.key, count_only: true } }] };
    }

    const response = txnResponseOf(request, await this.#caller.queued('Txn', message, policy, options));
    if (response !== null) return response;

    const problem = "The server's response does not match the operations of the transaction";
    throw policy === WRITE ? new OutcomeUnknown('unavailable', problem) : new NotApplied('rejected', `${problem}.`);
  }
}
