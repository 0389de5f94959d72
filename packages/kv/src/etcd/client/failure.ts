/** Classifies the failure of one attempt. The class decides whether a request may be sent again. */
import { BrandedError } from '@dsys/codec';
import type { KvError } from '../../errors.ts';
import { type EtcdErrorName, etcdErrorName, GrpcError, STALLED_MEMBER, Status, toKvError } from '../grpc/index.ts';

/**
 * - `unavailable`: the request had no effect, and another member or a later attempt may succeed.
 * - `unauthenticated`: the request had no effect, and may succeed with a new token.
 * - `rejected`: the request had no effect, and would fail again.
 * - `interrupted`: the request may have been applied. A read may succeed elsewhere.
 * - `unreadable`: the request may have been applied, and its response would be unusable again.
 */
export type FailureKind = 'unavailable' | 'unauthenticated' | 'rejected' | 'interrupted' | 'unreadable';

export class Failure extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/kv Failure';
  readonly kind: FailureKind;
  /** The status that the server sent, if any. */
  readonly status: GrpcError | undefined;

  constructor(kind: FailureKind, message: string, status?: GrpcError) {
    // Callers embed the message in a longer sentence.
    super(message.replace(/\.$/, ''));
    this.kind = kind;
    this.status = status;
  }

  get mayBeApplied(): boolean {
    return this.kind === 'interrupted' || this.kind === 'unreadable';
  }

  /** The store's refusal that this failure stands for, if any. */
  get refusal(): KvError | undefined {
    return this.status && toKvError(this.status);
  }
}

/** etcd returns these before it proposes a request (server/etcdserver/api/v3rpc/interceptor.go and v3_server.go). */
const KINDS: Partial<Record<EtcdErrorName, FailureKind>> = {
  'no-leader': 'unavailable',
  'not-leader': 'unavailable',
  'not-capable': 'unavailable',
  'not-for-learner': 'unavailable',
  'too-many-requests': 'unavailable',
  'not-enough-started': 'rejected',
  unhealthy: 'rejected',
  'user-empty': 'unauthenticated',
  'invalid-auth-token': 'unauthenticated',
  'auth-old-revision': 'unauthenticated',
};

const REMEDIES: Partial<Record<EtcdErrorName, string>> = {
  'user-empty': 'set username and password',
  'auth-failed': 'check username and password',
  'permission-denied': 'grant the user a role that covers these keys',
  'too-many-requests': 'the member is overloaded, or has reached its maxCalls or maxWatches',
  'no-leader': 'a majority of the members must be running and connected, and this member must reach the leader',
};

const REJECTIONS: ReadonlySet<number> = new Set([
  Status.INVALID_ARGUMENT,
  Status.NOT_FOUND,
  Status.ALREADY_EXISTS,
  Status.PERMISSION_DENIED,
  Status.FAILED_PRECONDITION,
  Status.OUT_OF_RANGE,
  Status.UNIMPLEMENTED,
  Status.UNAUTHENTICATED,
]);

export function failureOfStatus(code: number, received: string): Failure {
  // The text ends up in logs and terminals.
  const text = received.slice(0, 500).replace(/\p{Cc}/gu, ' ') || `gRPC status ${code}`;
  // gRPC itself refuses a request that is far above etcd's limit.
  const isTooLarge = code === Status.RESOURCE_EXHAUSTED && text.startsWith('grpc: received message larger than max');
  const status = new GrpcError(code, isTooLarge ? 'etcdserver: request is too large' : text);
  const name = etcdErrorName(status.message);
  const isRejected = REJECTIONS.has(code) || toKvError(status) !== undefined;

  // Any other RESOURCE_EXHAUSTED is a response that exceeds a limit of the server.
  const fallback = code === Status.RESOURCE_EXHAUSTED ? 'unreadable' : 'interrupted';
  const kind = (name && KINDS[name]) ?? (isRejected ? 'rejected' : fallback);
  const remedy = name && REMEDIES[name];

  // A member without a leader drops a proposal before it enters the log (go.etcd.io/raft, ErrProposalDropped).
  if (text === 'raft proposal dropped') return new Failure('unavailable', text, status);
  if (text === STALLED_MEMBER) return new Failure('unavailable', text, status);
  return new Failure(kind, remedy === undefined ? text : `${text} (${remedy})`, status);
}

const CERTIFICATE_UNTRUSTED = /^(?:UNABLE_TO_(?:VERIFY|GET_ISSUER)|SELF_SIGNED|DEPTH_ZERO|CERT_|INVALID_CA)/;

/** Describes why a connection could not be opened. The kind is `rejected` if waiting will not help. */
export function failureOfConnect(
  error: (Error & { code?: unknown; reason?: unknown }) | null,
  isTls: boolean,
): Failure {
  const code = String(error?.code ?? '');
  const transient = (message: string): Failure => new Failure('unavailable', message);
  const permanent = (message: string): Failure => new Failure('rejected', message);
  if (code === 'ECONNREFUSED') return transient('connection refused (check that a server listens on this port)');
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') {
    return transient('the host name does not resolve (check its spelling and the DNS server)');
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return permanent(
      "the server's certificate does not name this host (use a name that it has, or set tls.servername)",
    );
  }
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID') {
    return permanent(`the server's ${error!.message} (renew it, or correct the clock)`);
  }
  if (CERTIFICATE_UNTRUSTED.test(code)) {
    return permanent(
      `the server's certificate is not trusted: ${error!.message} (set tls.ca to the CA that signed it)`,
    );
  }
  if (/ALERT_.*(?:CERTIFICATE|UNKNOWN_CA)/.test(code)) {
    return permanent('the server rejected the client certificate (set tls.cert and tls.key to one that it trusts)');
  }
  if (code === 'ERR_SSL_WRONG_VERSION_NUMBER' || code === 'ERR_SSL_PACKET_LENGTH_TOO_LONG') {
    return permanent('the server does not use TLS (use http:// and omit tls)');
  }
  if (code === 'ERR_HTTP2_ERROR') {
    return permanent(
      "the server does not speak gRPC (check that this is etcd's client port, and whether it needs TLS)",
    );
  }
  if (error !== null && code !== 'ECONNRESET' && code !== 'EPIPE') {
    return transient(String(error.reason ?? (error.message || code)));
  }

  const check = isTls ? 'that it uses TLS, and trusts the client certificate' : 'whether it requires https://';
  return transient(
    `the server closed the connection during the handshake (check that this is a client port, and ${check})`,
  );
}
