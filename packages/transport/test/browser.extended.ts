/** Runs the built package in Chromium, bundled without polyfills: a page, its worker and a Node.js server. */
import { once } from 'node:events';
import { type Browser, bundleForBrowser, CHROMIUM, describeWith, openBrowser } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { WebSocketServer } from 'ws';
import { openWebSocket } from '../src/websocket/index.ts';

const bundle = (name: string): Promise<string> => bundleForBrowser(new URL(`dom/${name}.ts`, import.meta.url));

describeWith([CHROMIUM], 'in a browser', () => {
  let browser: Browser | undefined;
  let page = '';
  let worker = '';

  beforeAll(async () => {
    [page, worker] = await Promise.all([bundle('page'), bundle('worker')]);
    browser = await openBrowser();
  });
  afterAll(() => browser?.close());

  test('a page and its worker communicate over the worker’s port', async () => {
    const tab = await browser!.newPage();
    await tab.addScriptTag({ content: page });
    expect(await tab.evaluate(`withWorker(${JSON.stringify(worker)})`)).toBe(1000);
  });

  test('a page authenticates to a WebSocket server, and emits down when the server closes', async () => {
    const hub = openWebSocket({ self: 'server', authorize: ({ id, token }) => token === `secret of ${id}` });
    const server = new WebSocketServer({ port: 0, host: '127.0.0.1', maxPayload: hub.maxMessageBytes });
    server.on('connection', (socket) => hub.accept(socket));
    await once(server, 'listening');
    hub.receive((from, frame) => {
      if (frame.length === 4) void hub.close();
      else hub.send(from, frame);
    });
    const tab = await browser!.newPage();
    await tab.addScriptTag({ content: page });
    const url = `ws://127.0.0.1:${server.address().port}`;
    expect(await tab.evaluate(`withServer(${JSON.stringify(url)}, 'secret of page')`)).toEqual([1000, 'closed']);
    server.close();
  });
});
