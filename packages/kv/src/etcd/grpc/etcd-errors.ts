/** etcd's errors. Clients recognize them by their text, so it is part of the protocol (etcd 3.5, api/v3rpc/rpctypes). */
import { isError } from '@dsys/codec';
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import { Compacted, KvError, type KvErrorCode } from '../../errors.ts';
import { ProtoError } from '../proto/index.ts';
import { GrpcError, Status } from './status.ts';

const PREFIX = 'etcdserver: ';

/** The errors that correspond to a `KvError`. */
const REFUSALS = {
  'empty-key': ['INVALID_ARGUMENT', 'key is not provided'],
  'key-not-found': ['INVALID_ARGUMENT', 'key not found'],
  'value-provided': ['INVALID_ARGUMENT', 'value is provided'],
  'lease-provided': ['INVALID_ARGUMENT', 'lease is provided'],
  'duplicate-key': ['INVALID_ARGUMENT', 'duplicate key given in txn request'],
  'too-many-operations': ['INVALID_ARGUMENT', 'too many operations in txn request'],
  'request-too-large': ['INVALID_ARGUMENT', 'request is too large'],
  compacted: ['OUT_OF_RANGE', 'mvcc: required revision has been compacted'],
  'future-revision': ['OUT_OF_RANGE', 'mvcc: required revision is a future revision'],
  'quota-exceeded': ['RESOURCE_EXHAUSTED', 'mvcc: database space exceeded'],
  'lease-not-found': ['NOT_FOUND', 'requested lease not found'],
  'lease-exists': ['FAILED_PRECONDITION', 'lease already exists'],
  'ttl-too-large': ['OUT_OF_RANGE', 'too large lease TTL'],
} as const;

const OTHERS = {
  'member-exists': ['FAILED_PRECONDITION', 'member ID already exist'],
  'peer-url-exists': ['FAILED_PRECONDITION', 'Peer URLs already exists'],
  'not-enough-started': ['FAILED_PRECONDITION', 're-configuration failed due to not enough started members'],
  'bad-member-urls': ['INVALID_ARGUMENT', 'given member URLs are invalid'],
  'member-not-found': ['NOT_FOUND', 'member not found'],
  'not-learner': ['FAILED_PRECONDITION', 'can only promote a learner member'],
  'learner-not-ready': ['FAILED_PRECONDITION', 'can only promote a learner member which is in sync with leader'],
  'too-many-learners': ['FAILED_PRECONDITION', 'too many learner members in cluster'],
  'bad-transferee': ['FAILED_PRECONDITION', 'bad leader transferee'],
  'too-many-requests': ['RESOURCE_EXHAUSTED', 'too many requests'],
  'no-root-user': ['FAILED_PRECONDITION', 'root user does not exist'],
  'user-empty': ['INVALID_ARGUMENT', 'user name is empty'],
  'user-not-found': ['FAILED_PRECONDITION', 'user name not found'],
  'role-not-found': ['FAILED_PRECONDITION', 'role name not found'],
  'auth-failed': ['INVALID_ARGUMENT', 'authentication failed, invalid user ID or password'],
  'auth-not-enabled': ['FAILED_PRECONDITION', 'authentication is not enabled'],
  'auth-old-revision': ['INVALID_ARGUMENT', 'revision of auth store is old'],
  'invalid-auth-token': ['UNAUTHENTICATED', 'invalid auth token'],
  'permission-denied': ['PERMISSION_DENIED', 'permission denied'],
  'no-leader': ['UNAVAILABLE', 'no leader'],
  'not-leader': ['FAILED_PRECONDITION', 'not leader'],
  'leader-changed': ['UNAVAILABLE', 'leader changed'],
  'not-capable': ['UNAVAILABLE', 'not capable'],
  'not-for-learner': ['UNAVAILABLE', 'rpc not supported for learner'],
  stopped: ['UNAVAILABLE', 'server stopped'],
  timeout: ['UNAVAILABLE', 'request timed out'],
  unhealthy: ['UNAVAILABLE', 'unhealthy cluster'],
  corrupt: ['DATA_LOSS', 'corrupt cluster'],
  canceled: ['CANCELLED', 'request canceled'],
} as const;

export type EtcdErrorName = keyof typeof REFUSALS | keyof typeof OTHERS;
const ERRORS = { ...REFUSALS, ...OTHERS };

/** The `cancel_reason` of a watch whose range is empty. */
export const EMPTY_WATCH_RANGE = 'mvcc: watcher range is empty';
/** The `cancel_reason` of a watch whose ID is in use. */
export const DUPLICATE_WATCH_ID = 'mvcc: duplicate watch ID provided on the WatchStream';

/** The text with which a stalled member refuses a call or ends a stream. etcd has no such error. */
export const STALLED_MEMBER = 'the member is stalled, and its copy is outdated (check its disk)';

export function etcdError(name: EtcdErrorName): GrpcError {
  const [status, text] = ERRORS[name];
  return new GrpcError(Status[status], PREFIX + text);
}

/** Returns the name of the error with this text, if it is one of etcd's. */
export function etcdErrorName(message: string): EtcdErrorName | undefined {
  return (Object.keys(ERRORS) as EtcdErrorName[]).find((name) => PREFIX + ERRORS[name][1] === message);
}

/** Returns the `KvError` that an error from a server stands for, if there is one. */
export function toKvError({ message }: GrpcError): KvError | undefined {
  const name = etcdErrorName(message);
  if (name === undefined || !(name in REFUSALS)) return undefined;
  if (name === 'request-too-large') {
    return new KvError(name, `${message}. Send less data per request; a server's default limit is 1.5 MiB.`);
  }
  // etcd applies a write that crosses the quota, and then returns this error (`quotaApplierV3.Put` in etcdserver/apply).
  if (name === 'quota-exceeded') return Object.assign(new KvError(name, message), { outcome: 'unknown' as const });
  return name === 'compacted' ? new Compacted(0) : new KvError(name as KvErrorCode, message);
}

/** Returns the status with which a server reports anything that a handler threw. */
export function toGrpcError(error: unknown): GrpcError {
  if (error instanceof GrpcError) return error;
  if (error instanceof KvError && error.code in REFUSALS) return etcdError(error.code as EtcdErrorName);
  if (error instanceof KvError && error.code === 'response-too-large') {
    return new GrpcError(Status.RESOURCE_EXHAUSTED, error.message);
  }

  if (error instanceof ProtoError) {
    if (error.code === 'too-complex') return etcdError('too-many-operations');
    return new GrpcError(Status.INTERNAL, `grpc: error unmarshalling request: ${error.message}`);
  }

  if (error instanceof NotApplied || error instanceof OutcomeUnknown) {
    if (error.code === 'closed') return etcdError('stopped');
    if (error.code === 'aborted') return etcdError('canceled');
    if (error.code === 'too-large') return etcdError('request-too-large');
    if (error.code === 'overloaded') return etcdError('too-many-requests');
    // Clients treat this error as an unknown outcome.
    if (['timeout', 'unavailable', 'session-expired', 'diverged'].includes(error.code)) return etcdError('timeout');
  }

  return new GrpcError(Status.UNKNOWN, isError(error) ? error.message : String(error));
}
