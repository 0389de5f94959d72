import type { KvMember } from '../../driver/kv-member.ts';
import type { StoreOptions } from '../../driver/options.ts';
import { openKv } from '../../index.ts';
import type { EtcdServerOptions } from './options.ts';
import { type EtcdServer, serveEtcd } from './server.ts';

/** Options of {@link startTestEtcd}. `listen` defaults to a free loopback port. */
export interface TestEtcdOptions extends EtcdServerOptions, StoreOptions {}

/** A server with a dedicated store. */
export interface TestEtcd extends EtcdServer {
  /** The store, for preparing and checking keys without a client. */
  readonly member: KvMember;
  /** Closes the server and discards the store. */
  close(): Promise<void>;
}

/**
 * Starts an empty store in memory, and serves etcd's v3 API from it on a free loopback port. Like etcd, it keeps its
 * history until a client compacts it, unless `history` is set.
 *
 * @example
 * ```ts
 * import { startTestEtcd } from '@dsys/kv/etcd-server';
 *
 * const etcd = await startTestEtcd();
 * process.env['ETCD_ENDPOINT'] = etcd.url;
 * // Run the code under test.
 * await etcd.close();
 * ```
 */
export async function startTestEtcd(options: TestEtcdOptions = {}): Promise<TestEtcd> {
  const {
    quotaBytes,
    maxRequestBytes,
    maxTxnOperations,
    history = 'manual',
    watch,
    maxFormatLevel,
    listen = '127.0.0.1:0',
    ...others
  } = options;

  const member = await openKv({
    quotaBytes,
    maxRequestBytes,
    maxTxnOperations,
    history,
    watch,
    maxFormatLevel,
  } as StoreOptions);
  try {
    const server = await serveEtcd(member, { ...others, listen });
    const close = (): Promise<void> => server.close().then(() => member.close());
    return { ...server, member, close, [Symbol.asyncDispose]: close };
  } catch (error) {
    await member.close();
    throw error;
  }
}
