/**
 * Distinguishes a slow upload from a failed member. While a large call waits, the client pings its member on a second
 * connection, where the ping does not queue behind the call. A member without a leader refuses a ping. Overload does
 * not affect the reply.
 *
 * The calls to a member share one probe. It ends with the last of them, and closes its connection.
 */
import type { Peer } from '../../protocol/output.ts';
import { ask, type Sender } from '../cluster/peer-queries.ts';
import { pause } from '../deadline.ts';

/** The delay before each ping. On a fast network, a call is over before the first. */
const INTERVAL_MS = 500;
/** A ping shares the link's buffers with the upload, so a late reply is worth waiting for. */
const PING_TIMEOUT_MS = 16_000;

interface Probe {
  readonly controller: InstanceType<typeof AbortController>;
  watchers: number;
  answeredAtMs: number;
}

/** One attempt's use of a probe. */
export interface MemberWatch {
  /** Returns the time since the member last accepted a ping, or since the watch began if that is later. */
  silentMs(): number;
  stop(): void;
}

export class MemberProbes {
  private readonly sender: Sender;
  private readonly probes = new Map<Peer, Probe>();

  constructor(sender: Sender) {
    this.sender = sender;
  }

  /** Returns null if the network cannot open a second connection. */
  watch(member: Peer): MemberWatch | null {
    const { network, clock } = this.sender;
    if (network.fork === undefined) return null;

    const sinceMs = clock.now();
    const probe = this.probes.get(member) ?? this.start(member);
    probe.watchers++;

    return {
      silentMs: () => clock.now() - Math.max(sinceMs, probe.answeredAtMs),
      stop: () => {
        probe.watchers--;
        if (probe.watchers > 0) return;
        this.probes.delete(member);
        probe.controller.abort();
      },
    };
  }

  private start(member: Peer): Probe {
    const probe = { controller: new AbortController(), watchers: 0, answeredAtMs: Number.NEGATIVE_INFINITY };
    this.probes.set(member, probe);
    void this.pingUntilEnd(member, probe);
    return probe;
  }

  private async pingUntilEnd(member: Peer, probe: Probe): Promise<void> {
    const { name, clock } = this.sender;
    const { signal } = probe.controller;
    const network = this.sender.network.fork!();

    for (;;) {
      await pause(clock, INTERVAL_MS, signal);
      if (signal.aborted) return network.close();

      const answer = await ask({ name, network, clock, signal }, member, { type: 'ping' }, PING_TIMEOUT_MS);
      if (answer.type === 'result') probe.answeredAtMs = clock.now();
    }
  }
}
