/** The two operations that give a server a layout outside a move. An operator runs them; a starting process never does. */
import type { Ring } from '@dsys/hashring';
import { checkCommands, checkKeys, checkServers, checkSkipSave, findSaveWarnings } from './checks.ts';
import { ShardError } from './errors.ts';
import { describe, firstLayout, recordOf, type Server, serversOf } from './layout.ts';
import { type MoveOptions, reportWarnings } from './move.ts';
import { type ConnectOptions, Router } from './router.ts';
import type { LayoutRecord } from './store.ts';

/**
 * Records the ring that the keys follow today. It changes no other key, so plain ring clients can keep running. It can be
 * repeated with the same ring until the first move.
 */
export async function initRing(ring: Ring<Server>, options: Omit<MoveOptions, 'seeds' | 'ignoreClients'>) {
  const { skipSave = [] } = options;
  const layout = firstLayout(ring);
  const servers = serversOf(layout);
  const router = new Router({ ...options, seeds: [] });

  function checkRecord(server: Server, found: LayoutRecord | null): void {
    if (found === null || found.json === recordOf(layout, server).json) return;
    const message = `${describe(server)} already has the layout ${found.fence}; use "admin.ts move" to change a ring`;
    throw new ShardError('conflict', message);
  }

  try {
    router.checkDialectOf(ring);
    checkSkipSave(servers, skipSave);
    await checkCommands(router, servers, skipSave);
    await checkServers(router, servers);
    for (const server of servers) checkRecord(server, await router.storeOf(server).readLayout());

    for (const server of servers) {
      let keys = 0;
      for await (const page of router.storeOf(server).scan()) {
        checkKeys(ring, server, page);
        keys += page.length;
        await options.onProgress?.({ phase: 'check', server, keys });
        options.signal?.throwIfAborted();
      }
    }

    await reportWarnings([...(await findSaveWarnings(router, servers, skipSave)).values()], options);

    for (const server of servers) {
      const store = router.storeOf(server);
      checkRecord(server, await store.installLayout(recordOf(layout, server), null));
      await options.onProgress?.({ phase: 'persist', server, keys: 0 });
      await store.persist(options.signal, skipSave.includes(server.id));
    }
  } finally {
    router.close();
  }
}

/** Puts a server back into service after it was emptied or restored from an old backup. Its lost keys stay lost. */
export async function acceptLoss(
  serverId: string,
  options: ConnectOptions & Pick<MoveOptions, 'skipSave' | 'onWarnings'>,
): Promise<void> {
  const router = await Router.open(options);
  try {
    await router.refresh();
    const { layout } = router;
    const servers = serversOf(layout);
    const server = servers.find(({ id }) => id === serverId);
    if (server === undefined) {
      throw new RangeError(
        `the ring has no server ${serverId}; its servers are ${servers.map(({ id }) => id).join(', ')}`,
      );
    }

    await checkServers(router, [server]);
    await reportWarnings([...(await findSaveWarnings(router, [server], options.skipSave ?? [])).values()], options);
    await router.admit(layout, server);
    await router.storeOf(server).persist(undefined, options.skipSave?.includes(server.id));
  } finally {
    router.close();
  }
}
