/** Starts a member on Node.js, with TCP, TLS and a log on disk. */
import { resolveOptions } from '@dsys/codec';
import * as shared from '@dsys/core/service/internal';
import type { ReplicateOptions, WithIo } from '@dsys/core/service-tcp';
import * as sharedTcp from '@dsys/core/service-tcp/internal';
import type { TuningOptions } from '@dsys/raft';
import type { RaftNode } from '@dsys/raft/driver';
import { operatorListener } from '@dsys/raft/operator';
import { startEmbedded } from './embedded.ts';
import { type KvMember, kvMemberOf } from './kv-member.ts';
import { withHandover } from './maintenance/members.ts';
import { IN_MEMORY_OPTION_NAMES, openInMemory, optionsIn } from './open-in-memory.ts';
import {
  type FixedOptions,
  type InMemoryOptions,
  STORE_OPTION_NAMES,
  type StoreOptions,
  settingsOf,
} from './options.ts';

/**
 * The options of a durable, replicated store. The defaults of `nodeOptions` differ from Raft's: the election timeout is 1
 * to 2 seconds, because the application shares the event loop.
 */
export interface KvOptions extends StoreOptions, Omit<ReplicateOptions<TuningOptions>, FixedOptions | 'clientSecret'> {}

/**
 * Starts a member of the store in this process. The same call serves the first start, a restart, a new member and an
 * emptied disk. It resolves when the member has caught up, and logs what it is waiting for until then.
 *
 * Without `name`, `id`, `dir` and `members`, the store has one member and lives in memory, which suits development and
 * tests. That form also works in browsers.
 *
 * @throws StartupFailed if waiting cannot help, for example with a wrong secret or a port that is in use.
 * @throws WalError if the log cannot be opened, for example because its directory is in use.
 * @throws RangeError or TypeError if an option is invalid, or the argument is an explicit `undefined`.
 * @example
 * ```ts
 * import { openKv } from '@dsys/kv';
 *
 * const kv = await openKv({
 *   name: 'shop',
 *   id: process.env.NODE_ID,
 *   dir: './data',
 *   secret: process.env.CLUSTER_SECRET,
 *   members: { n1: 'a.example:7000', n2: 'b.example:7000', n3: 'c.example:7000' },
 * });
 * await kv.withLock('migrations', async ({ token }) => console.log(`Migrating with the fencing token ${token}.`));
 * await kv.close();
 * ```
 */
export function openKv(options?: WithIo<KvOptions> | InMemoryOptions): Promise<KvMember>;
export async function openKv(...args: [options?: WithIo<KvOptions> | InMemoryOptions]): Promise<KvMember> {
  return sharedTcp.startWithIo(optionsIn(args) as WithIo<KvOptions>, startMember);
}

async function startMember(options: KvOptions | InMemoryOptions): Promise<KvMember> {
  const names = {
    ...shared.COMMON_OPTION_NAMES,
    ...sharedTcp.HOST_OPTION_NAMES,
    ...sharedTcp.IO_OPTION_NAMES,
    ...STORE_OPTION_NAMES,
    id: true,
    avoidLeadership: true,
  } as const;

  const policy = { suggestions: sharedTcp.SUGGESTIONS };
  const given = resolveOptions('openKv', options as KvOptions, names, policy);

  // A name counts even if its value is undefined, so that an unset environment variable never selects the memory.
  if (Object.keys(options).every((name) => name in IN_MEMORY_OPTION_NAMES)) return openInMemory(options);

  const settings = settingsOf(given);
  const host = await sharedTcp.openHost<RaftNode>(settings, given, operatorListener);
  const { member, started } = startEmbedded(settings, host, host);
  host.reportHealth(() => member.health());

  try {
    const embedded = await started;
    const kv = await kvMemberOf(embedded);
    host.serveAdmin(withHandover(shared.adminViewOf(embedded.service), embedded));
    return kv;
  } catch (error) {
    await member.close().catch(() => undefined);
    throw error;
  }
}
