import { BadRequest, handlerFor, jsonOf, jsonReply, listenerFor, outcomeReply, probes } from '@dsys/core/operator';
import { describe, expect, test } from 'vitest';

const node = { health: () => ({ live: true, ready: false, reasons: ['no-leader'] }) };
const handler = handlerFor(
  {
    ...probes(node),
    name: {
      POST: async (question) => {
        const { name } = await jsonOf(question, ['name']);
        if (typeof name !== 'string') throw new BadRequest(422, 'name must be text');
        return outcomeReply({ outcome: name }, ['named']);
      },
    },
    ended: {
      GET: () => {
        throw new Error('node n1 is closed');
      },
    },
  },
  { insecure: true },
);

async function ask(path: string, body?: string, type = 'application/json') {
  const init = body === undefined ? {} : { method: 'POST', headers: { 'content-type': type }, body };
  const response = await handler(new Request(`http://n1/any/where/${path}`, init));
  return [response.status, await response.json()] as const;
}

describe('a request', () => {
  test('is routed by its last path segment and its method', async () => {
    expect(await ask('live?now')).toMatchObject([200, { live: true }]);
    expect(await ask('ready')).toMatchObject([503, { reasons: ['no-leader'] }]);
    expect(await ask('toString')).toMatchObject([
      404,
      { message: 'unknown route "toString"; the routes are live, ready, name, ended' },
    ]);
    expect(await ask('live', '{}')).toMatchObject([405, { message: 'live requires the method GET' }]);
  });

  test('with an unknown field in its body gets status 400 and the nearest name', async () => {
    const message = 'the body: unknown option "names". Did you mean "name"?';
    expect(await ask('name', '{"name":"named","names":1}')).toEqual([400, { outcome: 'bad-request', message }]);
  });

  test('needs a JSON body with the JSON content type, within the size limit', async () => {
    expect(await ask('name', '{"name":"named"}')).toEqual([200, { outcome: 'named' }]);
    expect(await ask('name', '{"name":"named"}', 'text/plain')).toMatchObject([415, { outcome: 'bad-request' }]);
    expect(await ask('name', 'named')).toMatchObject([400, { outcome: 'bad-request' }]);
    expect(await ask('name', `"${'x'.repeat(2 << 20)}"`)).toMatchObject([413, { outcome: 'bad-request' }]);
    expect(await ask('name', '{}')).toEqual([422, { outcome: 'bad-request', message: 'name must be text' }]);
  });

  test('gets a status that indicates whether to retry', async () => {
    for (const [outcome, status] of Object.entries({ busy: 503, unknown: 504, 'not-leader': 409 }))
      expect(await ask('name', JSON.stringify({ name: outcome }))).toEqual([status, { outcome }]);
    expect(await ask('ended')).toMatchObject([503, { message: 'node n1 is closed' }]);
  });
});

test('a response that fails midway aborts the connection, and never looks complete', async () => {
  const calls: string[] = [];
  const body = (async function* () {
    yield new Uint8Array(3);
    throw new Error('the disk is gone');
  })();
  const ended = new Promise<void>((resolve) => {
    const response = {
      destroyed: false,
      writeHead: (status: number) => calls.push(`head ${status}`),
      write: (chunk: Uint8Array) => calls.push(`write ${chunk.length}`) > 0,
      end: () => calls.push('end'),
      destroy: (error?: Error) => {
        calls.push(`destroy: ${error?.message}`);
        resolve();
      },
      on: () => undefined,
      off: () => undefined,
    };
    const socket = { localAddress: '127.0.0.1' };
    const request = { method: 'GET', url: '/file', headers: {}, socket, async *[Symbol.asyncIterator]() {} };
    listenerFor({ file: { GET: () => ({ ...jsonReply(200, {}), body }) } })(request, response);
  });
  await ended;
  expect(calls).toEqual(['head 200', 'write 3', 'destroy: the disk is gone']);
});
