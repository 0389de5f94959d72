/** Takes renewals and queries of leases to the leader's timers, over a channel of the peer transport. */
import * as f from '@dsys/codec/schema';
import * as shared from '@dsys/core/service/internal';
import { type RequestReply, requestReply } from '@dsys/transport';
import { LightScope } from '../../api/scope.js';
import { LEASE_ID } from '../../store/request-codec.js';
import type { LeaseAnswer, LeaseTimers } from './lease-timers.js';

type Request = { readonly type: 'lease'; readonly id: bigint; readonly renews: boolean };

const VERSION = 1;
const REQUESTS = f.kinds<Request>('lease request', { lease: { kind: 1, fields: { id: LEASE_ID, renews: f.bool } } });
const ANSWERS = f.kinds<LeaseAnswer>('lease answer', {
  alive: { kind: 1, fields: { ttlSeconds: f.positive, remainingSeconds: f.varint } },
  missing: { kind: 2, fields: {} },
  retry: { kind: 3, fields: {} },
});

const MAX_IN_FLIGHT = 16_384;
/** Time after which an unanswered request is sent again. It doubles with each further attempt. */
const FIRST_RESEND_MS = 500;
const RETRY_MS = 20;
const RETRY: LeaseAnswer = { type: 'retry' };

export class LeaseRequests {
  private readonly replica: shared.Replica;
  private readonly timers: LeaseTimers;
  private readonly endpoint: RequestReply;
  /** Aborted when the leader changes or the member stops. */
  private leadership = new AbortController();

  /** @param nonce - A random integer that differs on every start. */
  constructor(replica: shared.Replica, timers: LeaseTimers, nonce: number) {
    this.replica = replica;
    this.timers = timers;
    this.endpoint = requestReply(replica.channels.channel('leases'), {
      boot: nonce,
      maxOutstanding: MAX_IN_FLIGHT,
      maxServing: MAX_IN_FLIGHT,
      async onRequest(body) {
        const { id, renews } = f.decodeVersioned(REQUESTS, VERSION, body);
        return f.encodeVersioned(ANSWERS, VERSION, await timers.answer(id, renews));
      },
    });

    replica.events.on('leader', () => {
      this.leadership.abort();
      this.leadership = new AbortController();
    });
    replica.signal.addEventListener('abort', () => this.leadership.abort());
  }

  /** Retries until the leader answers. Rejects with `NotApplied` at the deadline. */
  async send(id: bigint, renews: boolean, deadline: shared.Deadline): Promise<Exclude<LeaseAnswer, { type: 'retry' }>> {
    const { clock, signal } = this.replica;
    // An earlier attempt stays open, because its reply may only be late.
    const attempts = new Map<LightScope, Promise<LeaseAnswer>>();
    try {
      for (let resendMs = FIRST_RESEND_MS; ; ) {
        const reason = signal.aborted ? 'closed' : shared.interruptionOf(clock, deadline);
        if (reason !== null) throw shared.interrupted(reason, false, this.replica.admission.timeoutCause());

        const scope = new LightScope(this.leadership.signal);
        const attempt = this.attempt({ type: 'lease', id, renews }, scope.signal).then((answer) => {
          if (answer.type === 'retry') attempts.delete(scope);
          scope.abort();
          return answer;
        });
        attempts.set(scope, attempt);

        const atMs = Math.min(deadline.atMs, clock.now() + resendMs);
        const answer = await shared.withRequestSignal(clock, { atMs, signal: deadline.signal }, (over) =>
          Promise.race([...attempts.values(), retryOnAbort(over)]),
        );
        if (answer.type !== 'retry') return answer;

        if (clock.now() >= atMs) {
          resendMs = Math.min(2 * resendMs, 8 * FIRST_RESEND_MS);
        } else {
          await shared.pause(clock, RETRY_MS, deadline.signal);
        }
      }
    } finally {
      for (const scope of attempts.keys()) scope.abort();
    }
  }

  private async attempt(request: Request, signal: AbortSignal): Promise<LeaseAnswer> {
    const { id, leader } = this.replica;
    if (leader === null) return RETRY;
    if (leader === id) return Promise.race([this.timers.answer(request.id, request.renews), retryOnAbort(signal)]);
    try {
      const reply = await this.endpoint.request(leader, f.encodeVersioned(REQUESTS, VERSION, request), { signal });
      return f.decodeVersioned(ANSWERS, VERSION, reply);
    } catch {
      return RETRY;
    }
  }
}

const retryOnAbort = (signal: AbortSignal): Promise<LeaseAnswer> => shared.whenAborted(signal).then(() => RETRY);
