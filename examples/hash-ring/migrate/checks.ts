/** The checks before a move. A move cannot be aborted, so whatever would stall it or lose data is refused here. */
import { diff, type Ring } from '@dsys/hashring';
import { refuse, ShardError, SKIP_SAVE } from './errors.ts';
import { describe, describeAddress, describeKey, type Server } from './layout.ts';
import type { Router } from './router.ts';

export async function checkServers(router: Router, servers: readonly Server[]): Promise<void> {
  const byBootId = new Map<string, Server>();
  const problems: string[] = [];
  for (const server of servers) {
    const info = await router.storeOf(server).inspect();
    if (info.problems.length > 0) problems.push(`${describe(server)} ${info.problems.join(', and ')}`);

    const twin = byBootId.get(info.bootId);
    if (twin !== undefined) problems.push(`${describe(server)} is also ${describe(twin)}; list each server once`);
    byBootId.set(info.bootId, server);
  }
  refuse('unsuitable-server', problems);
}

export async function checkCommands(
  router: Router,
  servers: readonly Server[],
  skipSave: readonly string[],
): Promise<void> {
  const problems: string[] = [];
  for (const server of servers) {
    const disabled = await router.storeOf(server).accessControl?.disabledCommands?.(skipSave.includes(server.id));
    if (disabled?.length) problems.push(`${describe(server)} has disabled ${disabled.join(', ')}, which a move needs`);
  }
  const remedy =
    'remove those rename-command lines from the configuration, restart the server with its data (SHUTDOWN SAVE), and ' +
    `run this command again; ${SKIP_SAVE}`;
  refuse('unsuitable-server', problems, remedy);
}

/** Refuses an ID that would have no effect, because it is probably misspelt. */
export function checkSkipSave(servers: readonly Server[], skipSave: readonly string[]): void {
  const ids = servers.map(({ id }) => id);
  const unknown = skipSave.find((id) => !ids.includes(id));
  if (unknown !== undefined) {
    throw new RangeError(`skipSave (--skip-save) names ${unknown}, but the servers' IDs are ${ids.join(', ')}`);
  }
}

/** Returns a warning for each server on which saving is impossible or may do harm. */
export async function findSaveWarnings(
  router: Router,
  servers: readonly Server[],
  skipSave: readonly string[],
): Promise<Map<Server, string>> {
  const warnings = new Map<Server, string>();
  for (const server of servers.filter(({ id }) => !skipSave.includes(id))) {
    const warning = await router.storeOf(server).checkSave?.();
    if (warning !== undefined) warnings.set(server, `${describe(server)} ${warning}`);
  }
  return warnings;
}

/** A full server must refuse an import, because the copier cannot tell an evicted copy from a deleted key. */
export async function checkEviction(router: Router, servers: readonly Server[]): Promise<void> {
  const problems: string[] = [];
  for (const server of servers) {
    const { evictionProblem } = await router.storeOf(server).inspect();
    if (evictionProblem !== undefined) problems.push(`${describe(server)} ${evictionProblem}`);
  }
  refuse('unsuitable-server', problems);
}

export function checkAddresses(before: Ring<Server>, after: Ring<Server>): void {
  for (const server of before.nodes) {
    const address = after.nodes.find(({ id }) => id === server.id)?.address ?? server.address;
    if (address !== server.address) {
      const message = `${describe(server)} cannot change its address to ${describeAddress(address)}; give the new server a new ID`;
      throw new ShardError('unsuitable-server', message);
    }
  }
}

/** A client that bypasses the fence would keep writing to the old owners, and those writes would be lost. */
export async function checkClients(router: Router, ring: Ring<Server>, ignored: readonly string[]): Promise<void> {
  const problems: string[] = [];
  for (const server of ring.nodes) {
    const clients = (await router.storeOf(server).plainClients())
      .filter(({ name, address }) => !ignored.includes(name) && !ignored.includes(address.replace(/:\d+$/, '')))
      .map(({ name, address }) => (name === '' ? address : `${name} at ${address}`));
    if (clients.length > 0) {
      problems.push(
        `${describe(server)} has connections that bypass ShardedClient: ${clients.slice(0, 10).join(', ')}`,
      );
    }
  }
  const remedy =
    'finish deploying ShardedClient, or, if these connections use no keys, pass their names or IP addresses as ' +
    'ignoreClients (--ignore-client)';
  refuse('plain-client', problems, remedy);
}

/** Tries an import between each pair of servers that will exchange keys. */
export async function checkImports(router: Router, before: Ring<Server>, after: Ring<Server>): Promise<void> {
  for (const [source, target] of flowsBetween(before, after)) {
    const sample = await router.storeOf(source).exportSample();
    try {
      await router.storeOf(target).tryImport(sample);
    } catch (cause) {
      if (!(cause instanceof ShardError && cause.code === 'rejected')) throw cause;
      throw new ShardError(
        'unsuitable-server',
        `${describe(target)} cannot import from ${describe(source)}; it needs free memory, and must read that ` +
          `server's dump format, as the same version of the same product does (${cause.message})`,
        { cause },
      );
    }
  }
}

/** Returns a warning for each server whose keys could not move back. The imports must have passed their check. */
export async function findOneWayMoves(router: Router, before: Ring<Server>, after: Ring<Server>): Promise<string[]> {
  async function formatOf(server: Server): Promise<number | undefined> {
    const store = router.storeOf(server);
    return store.formatOf?.(await store.exportSample());
  }

  const warnings: string[] = [];
  for (const [source, target] of flowsBetween(before, after)) {
    if ((await formatOf(source)) === (await formatOf(target))) continue;
    warnings.push(
      `this move cannot be reversed: ${describe(target)} has a newer dump format, so its keys can move back to ` +
        `${describe(source)} only after that server is upgraded to the same product and version`,
    );
  }
  return warnings;
}

function flowsBetween(before: Ring<Server>, after: Ring<Server>): [source: Server, target: Server][] {
  // Rings of different dialects have no `diff`, and keys can move between any two of their servers.
  const flows = before.toJSON().dialect === after.toJSON().dialect ? diff(before, after).matrix : undefined;
  return before.nodes.flatMap((source) =>
    after.nodes
      .filter((target) => flows?.some(({ from, to }) => from === source.id && to === target.id) ?? true)
      .map((target): [Server, Server] => [source, target]),
  );
}

/**
 * Refuses a key that `ring` places elsewhere. It could be another program's, or newer than its owner's copy, so only a
 * person can decide to delete it.
 */
export function checkKeys(ring: Ring<Server>, server: Server, keys: readonly Buffer[]): void {
  const key = keys.find((each) => ring.owner(each).id !== server.id);
  if (key === undefined) return;
  throw new ShardError(
    'misplaced-key',
    `${describe(server)} has the key ${describeKey(key)}, which belongs on ${describe(ring.owner(key))}; ` +
      'check the IDs, addresses and weights (for "init", leave out new servers); only if they are right, move or ' +
      'delete the keys that "admin.ts misplaced" lists',
  );
}
