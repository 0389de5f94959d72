/**
 * The frame round operators' requests to a node: a request becomes a question, a question finds its route, and the
 * route gives a reply. The last part of the path counts, so a node's routes may stand anywhere:
 *
 *     GET /raft/n1/status ──► { method, path, contentType, body, signal } ──► routes.status.GET ──► 200 and JSON
 *
 *     404 no such route      405 not by this method      413 body too large      415 body not called JSON
 *     400 body wrong         421 host not allowed        503 the node has ended
 *
 * A protocol writes the routes, and says by a status whether the cluster did what was asked: see `outcomeReply`.
 */
import { joinBytes, requireOptions, wrongType } from '@dsys/codec';

/** A request, from any server. */
export interface AdminRequest {
  readonly method: string;
  /** Without the query. */
  readonly path: string;
  readonly contentType: string | null;
  /** Null where there is none. */
  readonly body: AsyncIterable<Uint8Array> | null;
  readonly signal: AbortSignal;
}

/** An answer to be sent back. */
export interface Reply {
  readonly status: number;
  readonly headers: Record<string, string>;
  readonly body: string | AsyncIterable<Uint8Array>;
}

/** Answers one question. A `BadRequest` that it throws is sent as such, and any other error as 503. */
export type Route = (question: AdminRequest) => Reply | Promise<Reply>;

/** Routes by the last part of the path, then by method. */
export type Routes = Readonly<Record<string, Readonly<Record<string, Route>>>>;

/** The request is wrong, and has had no effect. */
export class BadRequest extends Error {
  override readonly name: string = 'BadRequest';
  readonly code = 'bad-request';
  /** The HTTP status of the reply, 400 to 499. */
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export function checkRoutes(routes: Routes): void {
  if (typeof routes !== 'object' || routes === null || Object.keys(routes).length === 0)
    throw wrongType('routes', 'an object of routes', routes);
}

/**
 * Answers any request; never rejects.
 *
 * @param rejectedHost - The request's host if it failed the host check, and otherwise null.
 */
export async function replyTo(routes: Routes, question: AdminRequest, rejectedHost: string | null): Promise<Reply> {
  const name = question.path.split('/').findLast((part) => part !== '') ?? '';
  // Probes are exempt because they change nothing, and health checkers send host names of their own.
  const isProbe = question.method === 'GET' && (name === 'live' || name === 'ready');
  if (rejectedHost !== null && !isProbe)
    return problem(
      421,
      `Host ${JSON.stringify(rejectedHost.slice(0, 260))} is not allowed. Use localhost or an IP address, or add the name to allowedHosts (see withAllowedHosts in @dsys/core/operator).`,
    );
  const route = Object.hasOwn(routes, name) ? routes[name]! : null;
  if (route === null)
    return problem(404, `there is ${Object.keys(routes).join(', ')}; not ${JSON.stringify(name.slice(0, 40))}`);
  const run = Object.hasOwn(route, question.method) ? route[question.method]! : null;
  if (run === null) {
    const refusal = problem(405, `${name} takes ${Object.keys(route).join()}`);
    return { ...refusal, headers: { ...refusal.headers, allow: Object.keys(route).join() } };
  }
  try {
    return await run(question);
  } catch (error) {
    if (error instanceof BadRequest) return problem(error.status, error.message);
    // Closed or failed: the process is there, and its node isn't.
    return problem(503, error instanceof Error ? error.message : String(error));
  }
}

/** The part of a node that probes ask. */
export interface ProbedNode {
  /** The node's health, with reasons for people: all of it is sent. */
  health(): { readonly live: boolean; readonly ready: boolean };
}

/** `live` and `ready` for the probes of an orchestrator: 200, or 503 with the reasons. */
export function probes(node: ProbedNode): Routes {
  if (typeof node?.health !== 'function') throw wrongType('node', 'an object with health', node);
  const probe = (what: 'live' | 'ready') => (): Reply => {
    const found = node.health();
    return jsonReply(found[what] ? 200 : 503, found);
  };
  return { live: { GET: probe('live') }, ready: { GET: probe('ready') } };
}

/** Largest body, in bytes: two lists of 1,024 members fit. */
const MAX_BODY_BYTES = 2 << 20;

/**
 * The body as an object of JSON, at most 2 MiB. Throws `BadRequest` for any other. The request must declare that type:
 * in a browser on this machine, a page of another site can send text to localhost unasked, but not JSON.
 */
export async function jsonOf(question: Pick<AdminRequest, 'contentType' | 'body'>): Promise<Record<string, unknown>> {
  const { contentType, body } = requireOptions(question);
  if (!/^application\/json\s*(?:;|$)/i.test(contentType ?? ''))
    throw new BadRequest(415, 'the body must be JSON, and content-type say so: application/json');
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
    // Said below.
  }
  throw new BadRequest(400, 'the body must be an object of JSON');
}

/** A reply in JSON that no cache may keep. */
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
 * The answer of a node, with a status for programs: 200 where its outcome is among `done`, 503 for `busy`, 504 for `unknown`, and
 * 409 for every other no of the cluster.
 */
export function outcomeReply(result: { readonly outcome: string }, done: readonly string[]): Reply {
  const { outcome } = requireOptions(result);
  if (!Array.isArray(done)) throw wrongType('done', 'an array of outcomes', done);
  const status = done.includes(outcome) ? 200 : outcome === 'busy' ? 503 : outcome === 'unknown' ? 504 : 409;
  return jsonReply(status, result);
}

/** The answer of `backup()`, as a reply: its bytes as they are read, or why there are none. Without their length nobody can see how far they are. */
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

const problem = (status: number, message: string): Reply => jsonReply(status, { outcome: 'bad-request', message });
