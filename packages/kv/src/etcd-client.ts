/**
 * A client for etcd's v3 API, with the interface and the recipes of the embedded store. It requires Node.js.
 *
 * @module
 */
export {
  connectKv,
  type EndpointStatus,
  EtcdClient,
  type EtcdMember,
  type MemberStatus,
} from './etcd/client/etcd-client.ts';
export type { ClientTlsOptions, ConnectOptions } from './etcd/client/options.ts';
