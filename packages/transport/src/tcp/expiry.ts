/**
 * Warns about certificates that expire soon. An expired certificate affects only new connections, so an operator might
 * not notice until the node restarts and cannot rejoin.
 */
import { checkIntervalOf, expiresSoon, expiryText, type Validity } from '../driver/certificates/validity.js';
import type { Machine } from '../piped/machine.js';
import type { TransportStats } from '../stats.js';
import type { NodeId } from '../transport.js';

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
    const expiring = chain.filter((validity) => expiresSoon(validity, Date.now()));
    this.check(self, firstToEnd(expiring.length > 0 ? expiring : chain));
    this.cancel = this.machine.after(checkIntervalOf(chain), () => this.start(self, chain));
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
