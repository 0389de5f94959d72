/**
 * Checks the users' rights before a move. Clients import keys themselves, so a user that has always worked may lack a
 * right that only a move needs, or may not exist on a new server.
 */
import type { Ring } from '@dsys/hashring';
import { refuse, SKIP_SAVE } from './errors.ts';
import { describe, describeKey, type Server } from './layout.ts';
import type { Router } from './router.ts';
import type { AccessControl, UserDefinition } from './store.ts';

/** The service's users, each with the servers on which it must work. */
export type Users = ReadonlyMap<string, readonly Server[]>;

export const RUN_AS_COPIER =
  "run admin.ts as the copier's user, not the service's, by setting REDIS_USERNAME and REDIS_PASSWORD (the README lists " +
  'its rights)';
const ADD = 'add that with ACL SETUSER';
const AS_ADMINISTRATOR =
  "an administrator must make these changes, in this order, and also in each server's configuration";

export async function checkCopierRights(
  router: Router,
  servers: readonly Server[],
  skipSave: readonly string[],
): Promise<void> {
  const problems: string[] = [];
  for (const [server, access] of accessControls(router, servers)) {
    const missing = await access.missingForCopier(skipSave.includes(server.id));
    if (missing.length > 0) problems.push(`the copier's user lacks ${missing.join(' ')} on ${describe(server)}`);
  }
  const remedy = `${RUN_AS_COPIER}; if you did, an administrator must ${ADD}, and also to each server's configuration`;
  const cannotSave = problems.some((problem) => /\+bg(save|rewriteaof)/.test(problem));
  refuse('unsuitable-server', problems, cannotSave ? `${remedy}; ${SKIP_SAVE}` : remedy);
}

/** Checks the users of the clients that are connected to `ring`, on all `servers`. Returns the users that it checked. */
export async function checkServiceRights(
  router: Router,
  ring: Ring<Server>,
  servers: readonly Server[],
  warn: (message: string) => void,
): Promise<Users> {
  const all = accessControls(router, servers);
  const current = accessControls(router, ring.nodes);
  if (current.length === 0) return new Map();

  const userLists = new Map<string, readonly string[]>();
  for (const [server, access] of all) {
    const users = await access.users();
    if (users === undefined) {
      warn(
        `the service's rights were not checked, because the copier may not use ACL on ${describe(server)}; give it ` +
          "+acl|users +acl|getuser +acl|dryrun, or compare the service's users with the README on every server",
      );
      return new Map();
    }
    userLists.set(server.id, users);
  }

  const connected = new Set((await Promise.all(current.map(([, access]) => access.connectedUsers()))).flat());
  if (connected.size === 0 && [...userLists.values()].some((users) => users.length > 1)) {
    warn("the service's rights were not checked, because no ShardedClient is connected; start the service first");
  }

  const users = new Map<string, Server[]>();
  const problems: string[] = [];
  for (const user of connected) {
    const existsOn = ({ id }: Server) => userLists.get(id)!.includes(user);
    // If the service works although some servers lack this user, it chooses its user by server.
    const needed = ring.nodes.every(existsOn) ? servers : servers.filter(existsOn);
    users.set(user, [...needed]);

    // The old servers come first, because a new server should copy their user only once that is complete.
    const old = current.filter(([server]) => existsOn(server));
    for (const [server, access] of old) {
      const missing = await access.missingForClient(user, []);
      if (missing.length > 0) problems.push(`${lacks(user, missing, server)}; ${ADD}`);
    }

    const [model, modelAccess] = old[0]!;
    const definitions = await Promise.all(old.map(([, access]) => access.definitionOf(user)));
    for (const [server, access] of accessControls(router, needed)) {
      if (ring.has(server.id)) continue;
      const remedy = copyUser(user, model, server);
      if (!existsOn(server)) {
        problems.push(`the service's user ${user} does not exist on ${describe(server)}; ${remedy}`);
        continue;
      }

      const missing = await access.missingForClient(user, await modelAccess.commandsInUse(user));
      if (missing.length > 0) problems.push(`${lacks(user, missing, server)}, and may lack more; ${remedy}`);

      // Nothing shows which password the service sends, or which commands and keys it will use later. So a user that
      // differs may work, and gets only a warning.
      const differences = differencesFrom(definitions, await access.definitionOf(user));
      if (differences.length > 0) {
        warn(
          `on ${describe(server)}, the service's user ${user} has ${differences.join(', and ')}, so its calls may fail ` +
            `there; unless you intend that, cancel the move, and as an administrator, ${remedy}`,
        );
      }
    }
  }

  refuse('unsuitable-server', problems, AS_ADMINISTRATOR);
  return users;
}

/** Checks that the copier, and each user that can reach a key on `source`, can also reach it on `target`. */
export async function checkKeyRights(
  router: Router,
  ring: Ring<Server>,
  users: Users,
  { key, source, target }: { key: Buffer; source: Server; target: Server },
): Promise<void> {
  const canAccess = async (server: Server, user?: string) =>
    (await router.storeOf(server).accessControl?.canAccess(key, user)) ?? true;
  const pattern = `a ~pattern for the key ${describeKey(key)}`;

  const problems: string[] = [];
  for (const server of [source, target]) {
    if (!(await canAccess(server))) problems.push(`the copier's user lacks ${pattern} on ${describe(server)}; ${ADD}`);
  }
  for (const [user, servers] of users) {
    if (![source, target].every((server) => servers.some(({ id }) => id === server.id))) continue;
    if ((await canAccess(source, user)) && !(await canAccess(target, user))) {
      problems.push(`${lacks(user, [pattern], target)}; ${ring.has(target.id) ? ADD : copyUser(user, source, target)}`);
    }
  }
  refuse('unsuitable-server', problems, AS_ADMINISTRATOR);
}

function accessControls(router: Router, servers: readonly Server[]): [Server, AccessControl][] {
  return servers.flatMap((server): [Server, AccessControl][] => {
    const { accessControl } = router.storeOf(server);
    return accessControl ? [[server, accessControl]] : [];
  });
}

/** Describes how a user on a new server differs. The service works on every old server, so matching one is enough. */
function differencesFrom(old: readonly UserDefinition[], { passwords, rules }: UserDefinition): string[] {
  const acceptsAll = (before: UserDefinition['passwords']) =>
    passwords === 'any' || (before !== 'any' && before.every((hash) => passwords.includes(hash)));
  // Two servers can list the same rules in different orders.
  const hasRules = (before: readonly string[]) => [...before].sort().join(' ') === [...rules].sort().join(' ');

  const differences: string[] = [];
  if (!old.some((each) => acceptsAll(each.passwords))) differences.push('other passwords than on the old servers');
  if (!old.some((each) => hasRules(each.rules))) {
    differences.push(`the rules "${rules.join(' ')}" instead of "${old[0]!.rules.join(' ')}"`);
  }
  return differences;
}

function lacks(user: string, missing: readonly string[], server: Server): string {
  return `the service's user ${user} lacks ${missing.join(' ')} on ${describe(server)}`;
}

/** A shell would take the line's `#` and `&` for its own, hence the prompt. */
function copyUser(user: string, from: Server, to: Server): string {
  return (
    `copy the whole user: run ACL LIST on ${describe(from)}, and at the redis-cli prompt of server ${to.id}, enter ` +
    `that user's line with "ACL SETUSER ${user} reset" in place of "user ${user}" (append >PASSWORD if the service ` +
    'has another password for that server)'
  );
}
