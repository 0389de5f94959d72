/**
 * Fetches the status of other members over a channel of the peer transport, so that an operator needs only one address.
 * It needs no leader.
 *
 * `docs/decisions/0108-monitoring.md` has the reasons.
 */
import * as f from '@dsys/codec/schema';
import type { HealthIssue, ServiceHealth } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import { type NodeId, type RequestReply, requestReply } from '@dsys/transport';
import type { KvStatus } from '../kv-member.ts';

/** The parts of a member's status and health that etcd's API can carry. */
export type StatusReport = Pick<ServiceHealth, 'reasons' | 'warnings'> &
  Pick<KvStatus, 'role' | 'leader' | 'term' | 'commitIndex' | 'appliedIndex' | 'revision' | 'usedBytes' | 'isFull'>;

const VERSION = 1;
const MAX_WAIT_MS = 30_000;
const TEXT = f.string(2 ** 16);
/** A member of a later release may send a code that this one does not know. It is passed on as it is. */
const CODE = TEXT as f.Plain<HealthIssue['code']>;
const ISSUES = f.list(f.struct<HealthIssue>({ code: CODE, detail: TEXT }), { maxCount: 1_024, minItemBytes: 2 });
const REQUESTS = f.kinds<{ readonly type: 'status' }>('status request', { status: { kind: 1, fields: {} } });
const REPORTS = f.kinds<StatusReport & { readonly type: 'report' }>('status report', {
  report: {
    kind: 1,
    fields: {
      role: f.oneOf(['leader', 'follower', 'learner']),
      leader: f.nullable(TEXT),
      term: f.varint,
      commitIndex: f.varint,
      appliedIndex: f.varint,
      revision: f.varint,
      usedBytes: f.varint,
      isFull: f.bool,
      reasons: ISSUES,
      warnings: ISSUES,
    },
  },
});

export class StatusReports {
  private readonly replica: shared.Replica;
  private readonly own: () => StatusReport;
  private readonly endpoint: RequestReply;

  /** @param nonce - A random integer that differs on every start. */
  constructor(replica: shared.Replica, nonce: number, own: () => StatusReport) {
    this.replica = replica;
    this.own = own;
    this.endpoint = requestReply(replica.channels.channel('status'), {
      boot: nonce,
      onRequest(body) {
        f.decodeVersioned(REQUESTS, VERSION, body);
        return f.encodeVersioned(REPORTS, VERSION, { ...own(), type: 'report' });
      },
    });
  }

  /** Returns null if that member does not respond. */
  async of(id: NodeId, cancelled: AbortSignal): Promise<StatusReport | null> {
    const { clock, signal: stopped } = this.replica;
    if (id === this.replica.id) return this.own();

    const request = async (signal: AbortSignal): Promise<StatusReport> => {
      const reply = await this.endpoint.request(id, f.encodeVersioned(REQUESTS, VERSION, { type: 'status' }), {
        signal,
      });
      return f.decodeVersioned(REPORTS, VERSION, reply);
    };

    return shared
      .withSignal(clock, shared.deadlineIn(clock, MAX_WAIT_MS, cancelled), request, stopped)
      .catch(() => null);
  }
}
