import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type AdminOptions, handlerFor, jsonReply, listenerFor, probes } from '@dsys/core/operator';
import { expect, onTestFinished, test } from 'vitest';

const token = '0123456789abcdef';
const origin = 'https://site.example';

test.each<[string, Record<string, string>, AdminOptions, number]>([
  ['backup', {}, {}, 200],
  ['backup', { 'sec-fetch-site': 'none' }, {}, 200],
  ['backup', { 'sec-fetch-site': 'cross-site' }, {}, 403],
  ['backup', { 'sec-fetch-site': 'same-site' }, {}, 403],
  ['backup', { origin }, {}, 403],
  ['backup', { origin: 'null' }, {}, 403],
  ['backup', { origin, authorization: `Bearer ${token}` }, {}, 403],
  ['backup', { origin }, { token }, 401],
  ['backup', { origin, authorization: `Bearer ${token}` }, { token }, 200],
  ['ready', { origin }, {}, 200],
])('GET %s with the headers %j and the options %j gets status %i', async (route, headers, options, status) => {
  const routes = {
    ...probes({ health: () => ({ live: true, ready: true }) }),
    backup: { GET: () => jsonReply(200, {}) },
  };
  const server = createServer(listenerFor(routes, options)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const request = new Request(`http://127.0.0.1:${(server.address() as AddressInfo).port}/${route}`, { headers });
  const responses = [await fetch(request), await handlerFor(routes, { insecure: true, ...options })(request)];
  expect(responses.map((response) => response.status)).toEqual([status, status]);
});
