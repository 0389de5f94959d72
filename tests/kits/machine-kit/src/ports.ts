import { createServer, type Server } from 'node:net';

/** Below the ephemeral range, so the port of a stopped process is not reassigned. */
const [FIRST, LAST] = [10_000, 32_000];

/** Ports already returned, which may not be bound yet. */
const given = new Set<number>();

/** Returns a free, non-ephemeral local port. It never returns the same port twice. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = FIRST + Math.floor(Math.random() * (LAST - FIRST));
    if (given.has(port)) continue;
    given.add(port);
    const server = createServer();
    const isFree = await new Promise<boolean>((resolve) => {
      server.once('error', () => resolve(false));
      server.listen(port, '127.0.0.1', () => resolve(true));
    });
    await new Promise((resolve) => server.close(resolve));
    if (isFree) return port;
  }
}

export const portOf = (server: Server): number => (server.address() as { port: number }).port;
