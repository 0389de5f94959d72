/**
 * A registry on loopback: Verdaccio without uplinks, behind a front that mocks the parts of npm that Verdaccio lacks. The
 * routes are those that npm 11.19 requests for `whoami`, `org ls`, `trust` and the OIDC token exchange.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo, Server } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { vi } from 'vitest';
import { installTool } from './tools.ts';

/** Listens on a free loopback port, and returns `host:port`. */
export async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A token is its user's name. Only `owner` is in the organization, and a trusted workflow gets the token `workflow`. */
export async function startRegistry(folder: string) {
  const verdaccio = await startVerdaccio(folder);
  const refused = new Set<string>();
  /** Packages that npm has received, but does not list yet. */
  const scanning = new Set<string>();
  const organizations = new Set(['dsys']);
  const trusted = new Map<string, unknown>();
  const uploads: string[] = [];
  const front = createServer(async (request, response) => {
    const reply = (status: number, body: unknown = {}) =>
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    const { authorization, ...headers } = request.headers;
    const user = authorization?.replace('Bearer ', '');
    const path = decodeURIComponent(request.url!);
    const [name = ''] = /@dsys\/\w+/.exec(path) ?? [];
    if (path === '/-/whoami') return reply(200, { username: user });
    if (path === '/-/org/dsys/user' && organizations.has('dsys')) return reply(200, { owner: 'owner' });
    if (path.startsWith('/id-token')) return reply(200, { value: 'id-token' });
    if (path.includes('/oidc/token/')) return trusted.has(name) ? reply(201, { token: 'workflow' }) : reply(404);
    if (request.method !== 'GET' && (refused.has(name) || (user !== 'owner' && user !== 'workflow'))) return reply(403);
    if (scanning.has(name) && request.method === 'GET') return reply(404);
    if (scanning.has(name)) return reply(409, { error: 'Cannot publish over previously staged version.' });
    if (path.endsWith('/trust')) return reply(201, trusted.set(name, await json(request)).get(name));
    if (request.method === 'PUT') uploads.push(name);
    const upstream = forward(verdaccio.url + request.url, { method: request.method, headers, agent: false }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode!, answer.headers)),
    );
    return request.pipe(upstream.on('error', () => response.destroy()));
  });
  const address = await listen(front);
  async function close(): Promise<void> {
    front.close();
    if (verdaccio.child.kill()) await once(verdaccio.child, 'exit');
  }
  return { address, url: `http://${address}/`, refused, scanning, organizations, trusted, uploads, close };
}

async function startVerdaccio(cwd: string) {
  await installTool(cwd, 'verdaccio@6.10.4');
  const spare = createServer();
  const address = await listen(spare);
  await once(spare.close(), 'close');
  const config = {
    storage: './storage',
    auth: { htpasswd: { file: './htpasswd' } },
    uplinks: {},
    packages: { '@dsys/*': { access: '$all', publish: '$all' } },
    web: { enable: false },
  };
  writeFileSync(join(cwd, 'config.yaml'), JSON.stringify(config));
  const args = ['node_modules/verdaccio/bin/verdaccio', '--config', 'config.yaml', '--listen', address];
  const child = spawn(process.execPath, args, { cwd, stdio: ['ignore', 'ignore', 'inherit'] });
  await vi.waitFor(() => fetch(`http://${address}/-/ping`), { timeout: 120_000, interval: 200 });
  return { child, url: `http://${address}` };
}
