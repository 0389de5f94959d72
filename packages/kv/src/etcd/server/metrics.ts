/**
 * The `/metrics` page, in Prometheus's text format. A metric has etcd's name only if it has the same meaning. The
 * selection follows the alerts and the dashboard that etcd publishes (etcd, contrib/mixin).
 */
import type { Dispatcher } from './dispatcher.ts';
import { ETCD_VERSION } from './handlers.ts';
import type { Page } from './http.ts';

/** etcd's names for metrics that the member defines. */
const ALIASES = {
  etcd_server_has_leader: 'dsys.kv.has_leader',
  etcd_server_is_leader: 'dsys.kv.is_leader',
  etcd_server_leader_changes_seen_total: 'dsys.service.leader_changes',
  etcd_server_proposals_failed_total: 'dsys.kv.proposals.failed',
  etcd_server_proposals_pending: 'dsys.kv.proposals.pending',
  etcd_server_quota_backend_bytes: 'dsys.kv.quota',
  etcd_disk_wal_fsync_duration_seconds: 'dsys.node.flush.duration',
  etcd_mvcc_db_total_size_in_bytes: 'dsys.kv.size',
  etcd_mvcc_db_total_size_in_use_in_bytes: 'dsys.kv.size',
  etcd_network_peer_sent_bytes_total: 'dsys.service.peer.sent',
  etcd_network_peer_received_bytes_total: 'dsys.service.peer.received',
  etcd_network_peer_sent_failures_total: 'dsys.service.peer.send_failures',
  etcd_debugging_mvcc_keys_total: 'dsys.kv.keys',
  etcd_debugging_mvcc_watcher_total: 'dsys.kv.watches',
  etcd_debugging_mvcc_current_revision: 'dsys.kv.revision',
  etcd_debugging_mvcc_compact_revision: 'dsys.kv.compaction.revision',
};
const LABEL_ALIASES = { peer: 'To' };

export function metricsPage({ member, metrics: { set }, calls, buffers }: Dispatcher): Page {
  const gauge = (name: string, description: string, read: () => number, labels = {}): void =>
    set.observe('gauge', { name, description }, (put) => put(read(), labels));
  gauge('etcd_server_version', 'The etcd version whose API is served.', () => 1, { server_version: ETCD_VERSION });
  gauge('etcd_server_proposals_committed_total', 'The commit index.', () => member.node.status().commitIndex);
  gauge('etcd_server_proposals_applied_total', 'The applied index.', () => member.node.status().appliedIndex);
  gauge('dsys_kv_server_open_calls', 'Number of open calls and streams.', () => calls.length);
  gauge('dsys_kv_server_buffered_bytes', 'Size of incomplete requests and unread responses.', () => buffers.usedBytes);
  gauge('process_resident_memory_bytes', 'Resident memory of the process.', () => process.memoryUsage.rss());

  return async () => {
    const aliases = Object.entries(ALIASES).map(([alias, name]) => member.metricSet.textAs(name, alias, LABEL_ALIASES));
    const body = [...aliases, set.text(), member.metricsText()].join('');
    return { status: 200, type: 'text/plain; version=0.0.4; charset=utf-8', body };
  };
}
