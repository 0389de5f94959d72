/** The HTTP API. It validates each request before it reaches the log, where it could no longer be refused. */
import { NotApplied, OutcomeUnknown } from '@dsys/raft/service';
import Fastify, { type FastifyError, type FastifyInstance, type FastifyReply } from 'fastify';
import type { Order } from './orders.ts';
import { isDatabaseFailure } from './sqlite.ts';
import type { Result } from './state-machine.ts';
import type { Store } from './store.ts';

const MAX_BODY_BYTES = 16_384;
const RECEIVE_TIMEOUT_MS = 10_000;

const ID = { type: 'string', pattern: '^[\\w-]{1,64}$' };
/** A NUL or an unpaired surrogate may not come back from SQLite unchanged, and a retry would then look different. */
const NOTE = { type: 'string', pattern: '^[^\\0\\p{Surrogate}]*$', default: '' };
const integer = (minimum: number): object => ({ type: 'integer', minimum, maximum: 1e9 });
const object = (properties: object, required = Object.keys(properties)): object => ({
  type: 'object',
  properties,
  required,
  additionalProperties: false,
});

interface Resource<Body = unknown> {
  Params: { id: string };
  Body: Body;
}

/** @param onDatabaseError - Called if the database fails in a query or a dry run. */
export function createApi(
  store: Store,
  maxConnections: number,
  onDatabaseError: (error: Error) => void,
): FastifyInstance {
  const api = Fastify({
    bodyLimit: MAX_BODY_BYTES,
    requestTimeout: RECEIVE_TIMEOUT_MS,
    http: { headersTimeout: RECEIVE_TIMEOUT_MS },
    forceCloseConnections: true,
    ajv: { customOptions: { coerceTypes: false, removeAdditional: false } },
  });
  api.server.maxConnections = maxConnections;
  api.setReplySerializer((payload) => JSON.stringify(payload, asJson));
  const params = object({ id: ID });

  api.put<Resource<{ supply: number }>>(
    '/products/:id',
    { schema: { params, body: object({ supply: integer(0) }) } },
    async ({ params: { id }, body }, reply) => sendResult(reply, await store.write('setSupply', { ...body, id })),
  );

  api.put<Resource<Omit<Order, 'id' | 'placedAt'>>>(
    '/orders/:id',
    { schema: { params, body: object({ product: ID, quantity: integer(1), note: NOTE }) } },
    async ({ params: { id }, body }, reply) => {
      const placedAt = new Date().toISOString();
      return sendResult(reply, await store.write('placeOrder', { ...body, id, placedAt }));
    },
  );

  for (const kind of ['product', 'order'] as const) {
    api.get<Resource>(`/${kind}s/:id`, { schema: { params } }, async ({ params: { id } }, reply) => {
      const row = await store.read(kind, id);
      return row ?? reply.code(404).send({ code: 'not-found', message: `There is no ${kind} "${id}".` });
    });
  }

  api.get<{ Querystring: { after?: string } }>(
    '/orders',
    { schema: { querystring: object({ after: ID }, []) } },
    ({ query }) => store.read('ordersAfter', query.after ?? ''),
  );

  api.setErrorHandler((error: FastifyError, _request, reply) => {
    const { code, message, statusCode = 500 } = error;
    const isDatabaseError = isDatabaseFailure(error);
    if (isDatabaseError) onDatabaseError(error);

    // Every request is idempotent, so a client may retry even if the outcome is unknown.
    if (isDatabaseError || error instanceof NotApplied || error instanceof OutcomeUnknown) {
      return reply.code(503).header('retry-after', 1).send({ code, message });
    }
    return reply.code(statusCode).send({ code, message });
  });

  return api;
}

/** JSON has no bytes or bigints, so responses have them as strings: in base64, and in decimal. */
function asJson(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key];
  if (original instanceof Uint8Array) return original.toBase64();
  return typeof value === 'bigint' ? String(value) : value;
}

function sendResult(reply: FastifyReply, result: Result): FastifyReply {
  if ('violation' in result) return reply.code(409).send({ code: 'constraint', message: result.violation });
  return reply.send(result.value);
}
