/**
 * Warns about certificates that expire soon or are not valid yet. An expired one affects only new connections, so an
 * operator might not notice until the node restarts and cannot rejoin.
 */
import {
  checkIntervalOf,
  expiresSoon,
  expiryText,
  notYetValidText,
  type Validity,
} from '../driver/certificates/validity.ts';
import type { Machine } from '../piped/machine.ts';
import type { TransportStats } from '../stats.ts';
import type { NodeId } from '../transport.ts';

/** Interval between checks while a certificate is not valid yet. The clock may be corrected at any time. */
const EARLY_INTERVAL_MS = 1_000;

/** Returns the validity that expires first. One expired certificate invalidates the whole chain. */
function firstToEnd(chain: readonly Validity[]): Validity {
  return chain.reduce((first, one) => (one.to < first.to ? one : first));
}

/**
 * Raises the `certificate` warning. It checks this node's certificate at startup and hourly, and a peer's certificate
 * on each connection.
 */
export class ExpiryWatch {
  private readonly machine: Machine;
  private readonly stats: TransportStats;
  private cancel: () => void = () => undefined;

  constructor(machine: Machine, stats: TransportStats) {
    this.machine = machine;
    this.stats = stats;
  }

  /** Starts monitoring `chain`, replacing any previous chain. */
  start(self: NodeId, chain: readonly Validity[]): void {
    this.cancel();
    const now = Date.now();
    const early = chain.find(({ from }) => now < from);
    const expiring = chain.filter((validity) => expiresSoon(validity, now));
    if (early === undefined) {
      this.check(self, firstToEnd(expiring.length > 0 ? expiring : chain));
    } else {
      this.stats.warning({
        kind: 'certificate',
        peer: self,
        expiresAt: early.to,
        detail: notYetValidText(self, early),
      });
    }

    const delayMs = early === undefined ? checkIntervalOf(chain) : EARLY_INTERVAL_MS;
    this.cancel = this.machine.after(delayMs, () => this.start(self, chain));
  }

  /** Checks a node's certificate, and raises or clears its warning. */
  check(node: NodeId, validity: Validity): void {
    const now = Date.now();
    if (!expiresSoon(validity, now)) return this.stats.clearWarning('certificate', node);
    const detail = expiryText(node, validity, now);
    this.stats.warning({ kind: 'certificate', peer: node, expiresAt: validity.to, detail });
  }

  stop(): void {
    this.cancel();
  }
}
