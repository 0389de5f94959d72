/**
 * etcd's Auth service, as far as clients probe it. The server has no users or roles, so these calls get the answers of
 * an etcd that has none. A client that has a password continues without it after "authentication is not enabled".
 */
import { type EtcdErrorName, etcdError } from '../grpc/index.ts';
import type { Handlers, ServerContext } from './handlers.ts';

const refuse = (name: EtcdErrorName) => (): never => {
  throw etcdError(name);
};

export const authHandlers = ({ header }: ServerContext): Handlers => ({
  AuthStatus: () => ({ header: header(), enabled: false, authRevision: 1 }),
  AuthDisable: () => ({ header: header() }),
  UserList: () => ({ header: header() }),
  RoleList: () => ({ header: header() }),
  Authenticate: refuse('auth-not-enabled'),
  AuthEnable: refuse('no-root-user'),
  UserGet: refuse('user-not-found'),
  RoleGet: refuse('role-not-found'),
});
