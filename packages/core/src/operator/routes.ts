/**
 * Routing for the admin API. Only the last path segment selects the route, so the routes can be mounted under any
 * prefix:
 *
 *     GET /raft/n1/status ──► { method, path, contentType, body, signal } ──► routes.status.GET ──► 200 and JSON
 *
 *     404 unknown route      405 method not allowed      413 body too large      415 content type is not JSON
 *     400 invalid body       401 token missing or wrong  421 host not allowed    503 the node has stopped
 *
 * `outcomeReply` maps the outcome of an operation to a status.
 */
import { BrandedError, isError, joinBytes, requireOptions, resolveOptions, wrongType } from '@dsys/codec';

/** An admin API request, independent of the HTTP server. */
export interface AdminRequest {
  /** The HTTP method. */
  readonly method: string;
  /** The URL's path, without the query. */
  readonly path: string;
  /** The `Content-Type` header, or null if it is absent. */
  readonly contentType: string | null;
  /** The body, or null if there is none. */
  readonly body: AsyncIterable<Uint8Array> | null;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
}

/** An HTTP response. */
export interface Reply {
  /** The HTTP status. */
  readonly status: number;
  /** The HTTP headers. */
  readonly headers: Record<string, string>;
  /** The body, as text or as a stream. */
  readonly body: string | AsyncIterable<Uint8Array>;
}

/** Handles one request. A thrown {@link BadRequest} is sent with its status, and any other error with status 503. */
export type Route = (request: AdminRequest) => Reply | Promise<Reply>;

/** Routes by the last path segment, then by HTTP method. */
export type Routes = Readonly<Record<string, Readonly<Record<string, Route>>>>;

/** The request is invalid, and had no effect. */
export class BadRequest extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core BadRequest';
  override readonly name: string = 'BadRequest';
  /** A request to the admin API is malformed. Correct the part that the message names, and send it again. */
  readonly code = 'bad-request';
  /** The HTTP status of the reply, 400 to 499. */
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export function checkRoutes(routes: Routes): void {
  if (typeof routes !== 'object' || routes === null || Object.keys(routes).length === 0) {
    throw wrongType('routes', 'an object of routes', routes);
  }
}

export const routeNameOf = (path: string): string => path.split('/').findLast((part) => part !== '') ?? '';

/**
 * Routes a request and returns the response. It never rejects.
 *
 * @param denial - The response of the access check, or null if the request passed it.
 */
export async function replyTo(routes: Routes, request: AdminRequest, denial: Reply | null): Promise<Reply> {
  const name = routeNameOf(request.path);
  // Probes are exempt because they change nothing, and health checkers send arbitrary host names and no token.
  const isProbe = request.method === 'GET' && (name === 'live' || name === 'ready');
  if (denial !== null && !isProbe) return denial;

  const route = Object.hasOwn(routes, name) ? routes[name]! : null;
  if (route === null) {
    return problem(
      404,
      `unknown route ${JSON.stringify(name.slice(0, 40))}; the routes are ${Object.keys(routes).join(', ')}`,
    );
  }

  const run = Object.hasOwn(route, request.method) ? route[request.method]! : null;
  if (run === null) {
    const refusal = problem(405, `${name} requires the method ${Object.keys(route).join(' or ')}`);
    return { ...refusal, headers: { ...refusal.headers, allow: Object.keys(route).join() } };
  }

  try {
    return await run(request);
  } catch (error) {
    if (error instanceof BadRequest) return problem(error.status, error.message);
    // Typically the node is closed or has failed, while its process is still running.
    return problem(503, isError(error) ? error.message : String(error));
  }
}

/** The part of a node that health probes use. */
export interface ProbedNode {
  /** Returns the node's health. The whole result, including any reasons, becomes the response body. */
  health(): { readonly live: boolean; readonly ready: boolean };
}

/**
 * Returns the routes `live` and `ready`, for liveness and readiness probes. They respond with 200, or with 503 and the
 * reasons.
 *
 * @example
 * ```ts
 * import { listenerFor, type ProbedNode, probes } from '@dsys/core/operator';
 *
 * declare const node: ProbedNode;
 * const listener = listenerFor(probes(node));
 * ```
 */
export function probes(node: ProbedNode): Routes {
  if (typeof node?.health !== 'function') throw wrongType('node', 'an object with a health method', node);
  const probe = (what: 'live' | 'ready') => (): Reply => {
    const found = node.health();
    return jsonReply(found[what] ? 200 : 503, found);
  };
  return { live: { GET: probe('live') }, ready: { GET: probe('ready') } };
}

/** Maximum body size, in bytes. It fits two lists of 1,024 members. */
const MAX_BODY_BYTES = 2 << 20;

/**
 * Parses the request body as a JSON object of at most 2 MiB. The content type must be `application/json`, which
 * prevents cross-site request forgery: a web page can send plain text to localhost without a CORS preflight, but not
 * JSON.
 *
 * @param fields - The names that the object may have. By default, it may have any.
 * @throws BadRequest if the content type or the body is invalid.
 */
export async function jsonOf(
  request: Pick<AdminRequest, 'contentType' | 'body'>,
  fields?: readonly string[],
): Promise<Record<string, unknown>> {
  if (fields !== undefined && !Array.isArray(fields)) throw wrongType('fields', 'an array of names', fields);
  const body = await readObject(request);
  if (fields === undefined) return body;

  try {
    return resolveOptions('the body', body, Object.fromEntries(fields.map((name) => [name, true] as const)));
  } catch (error) {
    throw new BadRequest(400, (error as Error).message);
  }
}

async function readObject(request: Pick<AdminRequest, 'contentType' | 'body'>): Promise<Record<string, unknown>> {
  const { contentType, body } = requireOptions(request);
  if (!/^application\/json\s*(?:;|$)/i.test(contentType ?? '')) {
    throw new BadRequest(415, 'content-type must be application/json');
  }

  const decoder = new TextDecoder('utf-8', { fatal: true });
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of body ?? []) {
    length += chunk.length;
    if (length > MAX_BODY_BYTES) throw new BadRequest(413, `the body must have at most ${MAX_BODY_BYTES} bytes`);
    chunks.push(chunk);
  }

  try {
    const value = JSON.parse(decoder.decode(joinBytes(chunks))) as unknown;
    if (typeof value === 'object' && value !== null) return value as Record<string, unknown>;
  } catch {
    // Reported below.
  }

  throw new BadRequest(400, 'the body must be a JSON object');
}

/** Returns a JSON response that must not be cached. */
export function jsonReply(status: number, value: object): Reply {
  if (typeof status !== 'number') throw wrongType('status', 'a number', status);
  if (typeof value !== 'object' || value === null) throw wrongType('value', 'an object', value);
  return {
    status,
    headers: { 'content-type': 'application/json', 'cache-control': 'no-store' },
    body: `${JSON.stringify(value)}\n`,
  };
}

/**
 * Returns a node's result as a JSON response. The status is 200 if the outcome is in `done`, 503 for `busy`, 504 for
 * `unknown`, and 409 for any other rejection.
 */
export function outcomeReply(result: { readonly outcome: string }, done: readonly string[]): Reply {
  const { outcome } = requireOptions(result);
  if (!Array.isArray(done)) throw wrongType('done', 'an array of outcomes', done);
  const status = done.includes(outcome) ? 200 : outcome === 'busy' ? 503 : outcome === 'unknown' ? 504 : 409;
  return jsonReply(status, result);
}

/**
 * Returns the result of `backup()` as a response that streams the file, or that explains why there is none. It has a
 * `Content-Length` only if `byteLength` is set.
 */
export function backupReply(result: {
  readonly outcome: string;
  readonly bytes?: AsyncIterable<Uint8Array>;
  readonly byteLength?: number;
}): Reply {
  const { bytes, byteLength } = requireOptions(result);
  if (bytes === undefined) return outcomeReply(result, []);
  const headers = {
    'content-type': 'application/octet-stream',
    ...(byteLength !== undefined && { 'content-length': `${byteLength}` }),
  };
  return { status: 200, headers, body: bytes };
}

export const problem = (status: number, message: string): Reply =>
  jsonReply(status, { outcome: 'bad-request', message });
