/**
 * Sends requests through the proxy while its backend processes fail and change.
 *
 *     node hash-ring/load-balancer/main.ts [--seconds 60] [--no-failover]
 */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { Pool as Connections } from 'undici';
import { churn, failover } from '../../servers/churn.ts';
import { ServerProcess } from '../../servers/server-process.ts';
import { createProxy } from './proxy.ts';
import { openRouter } from './router.ts';

const router = openRouter([], { failover });
const proxy = createProxy(router);
await once(proxy.listen(0, '127.0.0.1'), 'listening');
const browsers = new Connections(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);

const backend = [process.execPath, ...process.execArgv, fileURLToPath(new URL('./node.ts', import.meta.url))];
const startBackend = () => ServerProcess.start('http', backend);

await churn(router.pool, startBackend, async (session) => {
  const cookie = `session=${encodeURIComponent(session)}`;
  const { statusCode, body } = await browsers.request({ method: 'GET', path: '/cart', headers: { cookie } });
  const text = await body.text();
  if (statusCode !== 200) throw new Error(`HTTP ${statusCode}`);
  return text === cookie;
});

await browsers.close();
proxy.close();
