/**
 * A server that speaks etcd's v3 API, so that `etcdctl`, etcd's client libraries and programs such as Kubernetes can
 * use a `@dsys/kv` cluster. It runs on Node.js.
 *
 * @module
 */
export type { EtcdServerOptions, EtcdServerTls } from './etcd/server/options.ts';
export { type EtcdServer, serveEtcd } from './etcd/server/server.ts';
export { startTestEtcd, type TestEtcd, type TestEtcdOptions } from './etcd/server/test-server.ts';

// Internal exports, which are not a stable API.

/** @internal */
export { settingsOf as checkEtcdServerOptions } from './etcd/server/options.ts';
