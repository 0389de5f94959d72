/** Takes renewals and queries of leases to the leader's timers, over a channel of the peer transport. */
import * as f from '@dsys/codec/schema';
import * as shared from '@dsys/core/service/internal';
import { type RequestReply, requestReply } from '@dsys/transport';
import { LightScope } from '../../api/scope.js';
import { LEASE_ID } from '../../store/request-codec.js';
import type { LeaseAnswer, LeaseTimers } from './lease-timers.js';
import { RenewalWindow } from './renewal-window.js';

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
/** Pause after a refusal. It quadruples with each further one. */
const FIRST_PAUSE_MS = 20;
const MAX_PAUSE_MS = 500;
const RETRY: LeaseAnswer = { type: 'retry' };

export class LeaseRequests {
  private readonly replica: shared.Replica;
  private readonly timers: LeaseTimers;
  private readonly endpoint: RequestReply;
  /** Aborted when the leader changes or the member stops. */
  private leadership = new AbortController();
  /** It is closed while there is no leader. */
  private readonly window: RenewalWindow;
  /** Requests are numbered in the order in which they are sent. */
  private lastSent = 0;
  private highestAnswered = 0;

  /** @param nonce - A random integer that differs on every start. */
  constructor(replica: shared.Replica, timers: LeaseTimers, nonce: number) {
    this.replica = replica;
    this.timers = timers;
    this.window = new RenewalWindow(replica.clock, replica.signal, () => replica.leader !== null);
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
      this.window.restart();
    });
    replica.signal.addEventListener('abort', () => this.leadership.abort());
  }

  /** Retries until the leader answers. Rejects with `NotApplied` at the deadline. */
  async send(id: bigint, renews: boolean, deadline: shared.Deadline): Promise<Exclude<LeaseAnswer, { type: 'retry' }>> {
    const { clock, signal } = this.replica;
    for (let pauseMs = FIRST_PAUSE_MS; ; ) {
      const reason = signal.aborted ? 'closed' : shared.interruptionOf(clock, deadline);
      if (reason !== null) throw shared.interrupted(reason, false, this.replica.admission.timeoutCause());
      if (!(await this.window.enter(deadline))) continue;

      const scope = new LightScope(this.leadership.signal, deadline.signal);
      const startMs = clock.now();
      let answer = RETRY;
      try {
        answer = await this.exchange({ type: 'lease', id, renews }, deadline.atMs, scope.signal);
        if (answer.type !== 'retry') return answer;

        // The request keeps its place meanwhile, so that a member that refuses all requests receives few.
        await shared.pause(clock, Math.min(pauseMs, deadline.atMs - clock.now()), scope.signal);
        pauseMs = scope.signal.aborted ? FIRST_PAUSE_MS : Math.min(4 * pauseMs, MAX_PAUSE_MS);
      } finally {
        scope.abort();
        this.window.leave(answer.type === 'retry' ? null : clock.now() - startMs);
      }
    }
  }

  /** Resolves with the leader's first answer. It is `retry` at `atMs`, or when the signal aborts. */
  private async exchange(request: Request, atMs: number, signal: AbortSignal): Promise<LeaseAnswer> {
    const { clock } = this.replica;
    // An earlier attempt stays open, because its reply may only be late.
    const attempts = [this.attempt(request, signal)];
    const number = ++this.lastSent;

    for (let resendMs = FIRST_RESEND_MS; ; ) {
      const answeredBefore = this.highestAnswered;
      const resend = { atMs: Math.min(atMs, clock.now() + resendMs), signal };
      const answer = await shared.withRequestSignal(clock, resend, (over) =>
        Promise.race([...attempts, shared.whenAborted(over).then(() => null)]),
      );
      if (answer !== null && answer.type !== 'retry') this.highestAnswered = Math.max(this.highestAnswered, number);
      if (answer !== null) return answer;
      if (signal.aborted || clock.now() >= atMs) return RETRY;

      // While the leader is answering earlier requests, this one is in its backlog, and a copy would add to that.
      if (this.highestAnswered > answeredBefore && this.highestAnswered < number) continue;
      attempts.push(this.attempt(request, signal));
      resendMs = Math.min(2 * resendMs, 8 * FIRST_RESEND_MS);
    }
  }

  private async attempt(request: Request, signal: AbortSignal): Promise<LeaseAnswer> {
    const { id, leader } = this.replica;
    if (leader === null) return RETRY;
    if (leader === id) return this.timers.answer(request.id, request.renews);
    try {
      const reply = await this.endpoint.request(leader, f.encodeVersioned(REQUESTS, VERSION, request), { signal });
      return f.decodeVersioned(ANSWERS, VERSION, reply);
    } catch {
      return RETRY;
    }
  }
}
