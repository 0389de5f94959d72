/**
 * Tells the errors of a node that cannot serve from those of one request. Clients share no convention, so this lists
 * their errors. `test/pool/recorded-errors.ts` has what each client threw, with its version.
 */
import { PoolError } from './errors.ts';

/** A field of an error, and the values of it that identify a failure. */
type Pattern = readonly [field: 'code' | 'codeName' | 'name' | 'message' | 'syscall', values: RegExp];

const TIMEOUTS: readonly Pattern[] = [
  // `AbortSignal.timeout`, in every runtime.
  ['name', /^TimeoutError$/],
  // Node.js, and `lib/core/errors.js` of undici, which also implements `fetch`.
  ['code', /^(ETIMEDOUT|UND_ERR_\w+_TIMEOUT)$/],
  // ioredis, node-redis and memjs.
  ['message', /^(Command timed out|Socket timeout|Connection timeout|socket timed out)/],
  // pg and its pool.
  ['message', /^(Query read timeout|timeout expired|timeout exceeded when trying to connect)$/],
  ['message', /^Connection terminated due to connection timeout$/],
  // mysql2.
  ['code', /^PROTOCOL_SEQUENCE_TIMEOUT$/],
  // mongodb.
  ['name', /^Mongo(\w+Timeout|ServerSelection)Error$/],
  // gRPC. Its codes are small numbers, which other libraries use too.
  ['message', /^4 DEADLINE_EXCEEDED: /],
];

const FAILURES: readonly Pattern[] = [
  ...TIMEOUTS,
  // Node.js and Bun. A missing Unix socket has the code of a missing file, so only its system call identifies it.
  ['code', /^(ECONN(REFUSED|RESET|ABORTED)|E(HOST|NET)(UNREACH|DOWN)|EPIPE|ENOTFOUND|EAI_AGAIN|ConnectionRefused)$/],
  ['syscall', /^connect$/],
  // TLS: a peer that does not speak it, and https://nodejs.org/api/tls.html#x509-certificate-error-codes.
  ['code', /^(EPROTO|ERR_SSL_WRONG_VERSION_NUMBER|ERR_TLS_CERT_ALTNAME_INVALID)$/],
  ['code', /^(CERT_|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|(DEPTH_ZERO_)?SELF_SIGNED_CERT)/],
  // A TLS alert from the server, for example because it requires a client certificate.
  ['code', /^ERR_SSL_[\w/]+_ALERT_/],
  // A server that does not speak HTTP. undici 7 sets no code, and other parse errors can concern a single response.
  ['message', /^(Parse Error: |Response does not match the HTTP\/1\.1 protocol \()Expected HTTP\//],
  // undici, including a response that is cut off.
  ['code', /^UND_ERR_(SOCKET|RES_CONTENT_LENGTH_MISMATCH)$/],
  // Deno's `fetch` sets no code.
  ['message', /^error sending request .*: client error \((Connect|SendRequest)\)/],
  ['message', /^(error reading a body from connection|Connection reset by peer \(os error \d+\))$/],
  // `node:http2`. A stream's other error codes can be the request's fault.
  ['code', /^ERR_HTTP2_(SESSION_ERROR|GOAWAY_SESSION|INVALID_SESSION)$/],
  ['message', /^Stream closed with error code NGHTTP2_(REFUSED_STREAM|INTERNAL_ERROR)$/],
  // gRPC.
  ['message', /^14 UNAVAILABLE: /],
  // ioredis.
  ['message', /^(Connection is closed|Stream isn't writeable|Reached the max retries per request limit)/],
  // node-redis.
  ['message', /^(Socket closed unexpectedly|The client is (offline|closed))/],
  // The replies of a Redis server that serves no key at the moment.
  ['message', /^(LOADING|BUSY|MASTERDOWN) /],
  // pg, and PostgreSQL's admin_shutdown, crash_shutdown, cannot_connect_now and too_many_connections (`errcodes.txt`).
  [
    'message',
    /^(Connection terminated( unexpectedly)?|Client has encountered a connection error and is not queryable)$/,
  ],
  ['code', /^(57P0[123]|53300)$/],
  // mysql2.
  ['code', /^(PROTOCOL_CONNECTION_LOST|ER_CON_COUNT_ERROR)$/],
  ['message', /^Can't add new command when connection is in closed state$/],
  // mongodb.
  ['name', /^MongoNetworkError$/],
  ['codeName', /^InterruptedAtShutdown$/],
];

const MAX_CAUSES = 4;

/**
 * Returns whether an error, or its `cause`, shows that a server is unreachable or cannot serve: a connection error, a
 * timeout, a cut-off response, a failed TLS handshake, a response that is not HTTP, or the reply of a database that is
 * starting or shutting down. An `AggregateError` counts if all its errors do.
 * This is the default of {@link PoolOptions.isFailure}.
 *
 * It knows the errors of Node.js (TCP, Unix sockets, TLS, HTTP and HTTP/2), `fetch` in Node.js, Bun and Deno,
 * `AbortSignal.timeout`, undici, gRPC, ioredis, node-redis, memjs, pg, mysql2 and mongodb. An error that the server
 * returns for one request does not count, such as Redis's `WRONGTYPE` or PostgreSQL's statement timeout.
 *
 * @example
 * ```ts
 * import { isConnectionError } from '@dsys/hashring/pool';
 *
 * // For a client that throws an error with the status of the response.
 * const isFailure = (error: unknown) => isConnectionError(error) || (error as { status?: number }).status === 503;
 * console.log(isFailure({ status: 503 }), isFailure({ status: 404 })); // → true false
 * ```
 */
export function isConnectionError(error: unknown): boolean {
  return matches(FAILURES, error);
}

/** Returns whether an error is a timeout of the pool, of the caller's signal or of a client. */
export function isTimeout(error: unknown): boolean {
  return error instanceof PoolError ? error.code === 'timeout' : matches(TIMEOUTS, error);
}

function matches(patterns: readonly Pattern[], error: unknown, depth = 0): boolean {
  // A call that uses a second pool must not eject its own node for that pool's failure.
  if (depth > MAX_CAUSES || error instanceof PoolError) return false;
  const fields = Object(error) as Record<string, unknown>;
  if (patterns.some(([field, values]) => typeof fields[field] === 'string' && values.test(fields[field]))) return true;
  const { errors, cause } = fields;
  const isMatch = (inner: unknown): boolean => matches(patterns, inner, depth + 1);
  return isMatch(cause) || (Array.isArray(errors) && errors.length > 0 && errors.every(isMatch));
}
