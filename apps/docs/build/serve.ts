/** Serves a folder over HTTP on this machine only: for `npm start`, and for tests that put the site under some path. */
import { existsSync, readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import sirv from 'sirv';
import { notFoundPage } from './not-found.ts';

export interface ServeOptions {
  /** The folder that is served. */
  readonly folder: string;
  /** The base path, with a leading and a trailing slash. Default `/`. */
  readonly base?: string | undefined;
  /** Port to listen on, or 0 for any free port. */
  readonly port: number;
  /** Placeholder HTML for a path that is not built yet, or null if the path will never exist. Default: null. */
  readonly placeholder?: (path: string) => string | null;
}

export interface Served {
  /** The folder's URL, with a trailing slash. */
  readonly url: string;
  /**
   * Switches to this folder. Files that exist only in earlier folders stay available, because open pages still request
   * them.
   */
  change(folder: string): void;
  /** Stops listening and closes open connections. */
  close(): Promise<void>;
}

/** Resolves when the server listens. Rejects with the system's `EADDRINUSE` when the port is taken. */
export async function serve({ folder, base = '/', port, placeholder = () => null }: ServeOptions): Promise<Served> {
  const filesOf = (path: string): ReturnType<typeof sirv> => sirv(path, { etag: true });
  let folders = [{ path: folder, files: filesOf(folder) }];
  const server = createServer((request, response) => {
    const path = request.url ?? '/';
    const answer = (status: number, html: string): void => {
      response.writeHead(status, { 'content-type': 'text/html; charset=utf-8', 'cache-control': 'no-store' });
      response.end(html);
    };
    const notFound = (): void => {
      const missing = join(folders[0]!.path, '404.html');
      answer(404, existsSync(missing) ? notFoundPage(readFileSync(missing, 'utf8'), base) : 'Not found');
    };
    if (!path.startsWith(base)) return notFound();
    request.url = `/${path.slice(base.length)}`;
    const inFolder = (i: number): void => {
      const html = i < folders.length ? null : placeholder(request.url!);
      if (i < folders.length) folders[i]!.files(request, response, () => inFolder(i + 1));
      else if (html === null) notFound();
      else answer(200, html);
    };
    inFolder(0);
  });
  await listen(server, port);
  return {
    url: `http://localhost:${(server.address() as AddressInfo).port}${base}`,
    change(path) {
      folders = [{ path, files: filesOf(path) }, ...folders];
    },
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

/** Like `serve`, but uses the first free port from `port`, or any free port if the next twenty are in use. */
export async function serveNear(options: ServeOptions): Promise<Served> {
  for (let port = options.port; port < options.port + 20; port++) {
    try {
      return await serve({ ...options, port });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
    }
  }
  return serve({ ...options, port: 0 });
}

function listen(server: Server, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, 'localhost', () => {
      server.off('error', reject);
      resolve();
    });
  });
}
