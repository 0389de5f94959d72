/** The calls of etcd's v3 API. */
import type { Message, MessageInit } from './schema.ts';

/** Each call is `[service, request, response, kind, ...paths]`. The paths are the JSON gateway's, below `/v3/`. */
export const METHODS = {
  Range: ['KV', 'RangeRequest', 'RangeResponse', 'unary', 'kv/range'],
  Put: ['KV', 'PutRequest', 'PutResponse', 'unary', 'kv/put'],
  DeleteRange: ['KV', 'DeleteRangeRequest', 'DeleteRangeResponse', 'unary', 'kv/deleterange'],
  Txn: ['KV', 'TxnRequest', 'TxnResponse', 'unary', 'kv/txn'],
  Compact: ['KV', 'CompactionRequest', 'HeaderOnly', 'unary', 'kv/compaction'],
  Watch: ['Watch', 'WatchRequest', 'WatchResponse', 'duplex', 'watch'],
  LeaseGrant: ['Lease', 'LeaseGrantRequest', 'LeaseGrantResponse', 'unary', 'lease/grant'],
  LeaseRevoke: ['Lease', 'LeaseRevokeRequest', 'HeaderOnly', 'unary', 'lease/revoke', 'kv/lease/revoke'],
  LeaseKeepAlive: ['Lease', 'LeaseKeepAliveRequest', 'LeaseKeepAliveResponse', 'duplex', 'lease/keepalive'],
  LeaseTimeToLive: [
    'Lease',
    'LeaseTimeToLiveRequest',
    'LeaseTimeToLiveResponse',
    'unary',
    'lease/timetolive',
    'kv/lease/timetolive',
  ],
  LeaseLeases: ['Lease', 'Empty', 'LeaseLeasesResponse', 'unary', 'lease/leases', 'kv/lease/leases'],
  MemberAdd: ['Cluster', 'MemberAddRequest', 'MemberAddResponse', 'unary', 'cluster/member/add'],
  MemberRemove: ['Cluster', 'MemberRemoveRequest', 'MemberListResponse', 'unary', 'cluster/member/remove'],
  MemberUpdate: ['Cluster', 'MemberUpdateRequest', 'MemberListResponse', 'unary', 'cluster/member/update'],
  MemberList: ['Cluster', 'MemberListRequest', 'MemberListResponse', 'unary', 'cluster/member/list'],
  MemberPromote: ['Cluster', 'MemberPromoteRequest', 'MemberListResponse', 'unary', 'cluster/member/promote'],
  Alarm: ['Maintenance', 'AlarmRequest', 'AlarmResponse', 'unary', 'maintenance/alarm'],
  Status: ['Maintenance', 'Empty', 'StatusResponse', 'unary', 'maintenance/status'],
  Defragment: ['Maintenance', 'Empty', 'HeaderOnly', 'unary', 'maintenance/defragment'],
  Hash: ['Maintenance', 'Empty', 'HashResponse', 'unary', 'maintenance/hash'],
  HashKV: ['Maintenance', 'HashKVRequest', 'HashKVResponse', 'unary', 'maintenance/hashkv'],
  Snapshot: ['Maintenance', 'Empty', 'SnapshotResponse', 'stream', 'maintenance/snapshot'],
  MoveLeader: ['Maintenance', 'MoveLeaderRequest', 'HeaderOnly', 'unary', 'maintenance/transfer-leadership'],
  Authenticate: ['Auth', 'AuthenticateRequest', 'AuthenticateResponse', 'unary', 'auth/authenticate'],
  // The server always refuses these three, so their fields are not listed.
  AuthEnable: ['Auth', 'Empty', 'HeaderOnly', 'unary', 'auth/enable'],
  UserGet: ['Auth', 'Empty', 'HeaderOnly', 'unary', 'auth/user/get'],
  RoleGet: ['Auth', 'Empty', 'HeaderOnly', 'unary', 'auth/role/get'],
  // These two lists are always empty.
  UserList: ['Auth', 'Empty', 'HeaderOnly', 'unary', 'auth/user/list'],
  RoleList: ['Auth', 'Empty', 'HeaderOnly', 'unary', 'auth/role/list'],
  AuthStatus: ['Auth', 'Empty', 'AuthStatusResponse', 'unary', 'auth/status'],
  AuthDisable: ['Auth', 'Empty', 'HeaderOnly', 'unary', 'auth/disable'],
  Lock: ['Lock', 'LockRequest', 'LockResponse', 'unary', 'lock/lock'],
  Unlock: ['Lock', 'UnlockRequest', 'HeaderOnly', 'unary', 'lock/unlock'],
  Campaign: ['Election', 'CampaignRequest', 'CampaignResponse', 'unary', 'election/campaign'],
  Proclaim: ['Election', 'ProclaimRequest', 'HeaderOnly', 'unary', 'election/proclaim'],
  Leader: ['Election', 'LeaderRequest', 'LeaderResponse', 'unary', 'election/leader'],
  Observe: ['Election', 'LeaderRequest', 'LeaderResponse', 'stream', 'election/observe'],
  Resign: ['Election', 'ResignRequest', 'HeaderOnly', 'unary', 'election/resign'],
  // On the wire, these are Check and Watch.
  HealthCheck: ['Health', 'HealthCheckRequest', 'HealthCheckResponse', 'unary'],
  HealthWatch: ['Health', 'HealthCheckRequest', 'HealthCheckResponse', 'stream'],
} as const;

export type MethodName = keyof typeof METHODS;
export type RequestOf<M extends MethodName> = Message<(typeof METHODS)[M][1]>;
export type RequestInitOf<M extends MethodName> = MessageInit<(typeof METHODS)[M][1]>;
export type ResponseOf<M extends MethodName> = Message<(typeof METHODS)[M][2]>;
export type ResponseInitOf<M extends MethodName> = MessageInit<(typeof METHODS)[M][2]>;

/** Returns a call's HTTP/2 `:path`. */
export function grpcPathOf(method: MethodName): string {
  const [service] = METHODS[method];
  if (service === 'Health') return `/grpc.health.v1.Health/${method.slice(service.length)}`;
  if (service === 'Lock') return `/v3lockpb.Lock/${method}`;
  if (service === 'Election') return `/v3electionpb.Election/${method}`;
  return `/etcdserverpb.${service}/${method}`;
}
