/**
 * Warns of certificates that run out soon. An expired certificate keeps its node out of the cluster from the next
 * connection on, and an operator notices only when the node restarts. The warning comes while there is time to renew
 * it.
 */
import { X509Certificate } from 'node:crypto';
import type { Machine } from '../piped/machine.js';
import type { TransportStats } from '../stats.js';
import type { NodeId } from '../transport.js';

const DAY_MS = 86_400_000;
/**
 * The warning comes two weeks before the end, or in the last quarter of a shorter life. Tools that renew certificates
 * by themselves do so after two thirds.
 */
const MOST_NOTICE_MS = 14 * DAY_MS;
const NOTICE_SHARE = 1 / 4;
/** How often this node looks at its own certificate. */
const LOOK_MS = DAY_MS / 24;

/** The time during which a certificate is valid, in milliseconds since 1970. */
export interface Validity {
  readonly from: number;
  readonly to: number;
}

export const validityOf = ({ validFrom, validTo }: X509Certificate): Validity => ({
  from: Date.parse(validFrom),
  to: Date.parse(validTo),
});

export function isRunningOut({ from, to }: Validity, now: number): boolean {
  return to - now < Math.min(MOST_NOTICE_MS, (to - from) * NOTICE_SHARE);
}

/** The certificate that ends first. One expired certificate breaks the whole chain. */
export function firstToEnd(chain: readonly Validity[]): Validity {
  return chain.reduce((first, one) => (one.to < first.to ? one : first));
}

/** The node's own chain: the certificates that it shows, and the authority among `ca` that signed the last of them. */
export function chainOf(cert: string, ca: readonly string[]): Validity[] {
  const shown = certificatesIn(cert);
  const last = shown.at(-1);
  if (last === undefined) return [validityOf(new X509Certificate(cert))];
  // A renewed authority may be there twice, with the same name and key. The newer certificate counts.
  const issuers = ca
    .flatMap(certificatesIn)
    .filter((authority) => last.checkIssued(authority))
    .map(validityOf)
    .sort((a, b) => b.to - a.to);
  return [...shown.map(validityOf), ...issuers.slice(0, 1)];
}

const CERTIFICATE = /-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----[^-]+-----END (?:TRUSTED |X509 )?CERTIFICATE-----/g;

function certificatesIn(pem: string): X509Certificate[] {
  const found: X509Certificate[] = [];
  for (const text of pem.match(CERTIFICATE) ?? []) {
    try {
      found.push(new X509Certificate(text));
    } catch {
      // TLS ignores unreadable certificates in a bundle of authorities, and so does this function.
    }
  }
  return found;
}

/**
 * Reports certificates that run out soon. It checks this node's own at once and every hour, and a peer's when the peer
 * shows it.
 */
export class ExpiryWatch {
  private readonly machine: Machine;
  private readonly stats: TransportStats;
  private cancel: () => void = () => undefined;

  constructor(machine: Machine, stats: TransportStats) {
    this.machine = machine;
    this.stats = stats;
  }

  /** Watches `chain`, which the node shows from now on. */
  start(self: NodeId, chain: readonly Validity[]): void {
    this.cancel();
    this.look(self, firstToEnd(chain));
    this.cancel = this.machine.after(LOOK_MS, () => this.start(self, chain));
  }

  /** `node` has shown a certificate. */
  look(node: NodeId, validity: Validity): void {
    const now = Date.now();
    if (!isRunningOut(validity, now)) return this.stats.clearWarning('certificate', node);
    const verb = validity.to < now ? 'has run out:' : 'runs out on';
    const detail = `The certificate of ${node} ${verb} ${new Date(validity.to).toISOString()}. Have it signed again`;
    this.stats.warning({ kind: 'certificate', peer: node, expiresAt: validity.to, detail });
  }

  stop(): void {
    this.cancel();
  }
}
