/** The checks behind every `setCredentials` and every `certificate` warning. */
import { outOfRange } from '@dsys/codec';
import type { PemCredentials } from '../../credentials.ts';
import { certificatesIn, latestFirst } from './chain.ts';
import { secureContextOf } from './secure-context.ts';
import { type Problem, problemsIn, type Role, trustOf } from './trust.ts';
import { checkIntervalOf, expiresSoon, expiryText, notYetValidText, type Validity, validityOf } from './validity.ts';

/**
 * The validity periods and the configuration mistakes of one side's credentials.
 *
 * @internal
 */
export class CredentialReport {
  /** The periods of the certificate, its CAs and the revocation lists. */
  readonly validities: readonly Validity[];
  /** Interval at which to look for new warnings, in milliseconds. */
  readonly checkIntervalMs: number;
  /** The periods after which no handshake succeeds. The list of another CA affects only that CA's certificates. */
  private readonly essential: readonly Validity[];
  /** The periods of an earlier CA certificate or list, which OpenSSL uses while its successor is not valid yet. */
  private readonly substitutes = new Map<Validity, readonly Validity[]>();
  private readonly problems: readonly Problem[];
  private readonly role: Role;

  constructor(credentials: PemCredentials, role: Role) {
    const trust = trustOf(credentials);
    const { presented, trusted, listByCa, lists, allLists } = trust;

    // Without a path, the other side's CA is unknown, but it expires no later than the last trusted one.
    const chain = trust.chain ?? [...presented, ...latestFirst(trusted).slice(0, 1)];
    const own = chain.map((each) => validityOf(each, each === presented[0] ? 'certificate' : 'CA certificate'));
    this.validities = [...own, ...lists.map(({ validity }) => validity)];
    this.essential = [...own, ...chain.flatMap((each) => listByCa.get(each)?.validity ?? [])];

    for (const [i, certificate] of chain.entries()) {
      const others = trust.chain === null ? trusted : trusted.filter(({ subject }) => subject === certificate.subject);
      if (trusted.includes(certificate)) {
        this.substitutes.set(
          own[i]!,
          others.map((each) => validityOf(each)),
        );
      }
    }

    for (const [authority, { validity }] of listByCa) {
      this.substitutes.set(
        validity,
        allLists.filter((list) => list.isIssuedBy(authority)).map((list) => list.validity),
      );
    }

    this.checkIntervalMs = checkIntervalOf(this.validities);
    this.problems = problemsIn(trust, role);
    this.role = role;
  }

  /** Describes what has expired, if that prevents all new connections. */
  expired(owner: string, now: number): string[] {
    return this.essential.filter(({ to }) => to < now).map((validity) => expiryText(owner, validity, now));
  }

  /** Describes what is not valid yet, if that prevents all new connections. */
  notYetValid(owner: string, now: number): string[] {
    return this.essential.filter((each) => this.isEarly(each, now)).map((each) => notYetValidText(owner, each));
  }

  /** Describes the mistakes, and what is not valid yet, has expired or expires soon. */
  warnings(owner: string, now: number): string[] {
    return [
      ...this.validities.filter((each) => this.isEarly(each, now)).map((each) => notYetValidText(owner, each)),
      ...this.validities.filter((each) => expiresSoon(each, now)).map((each) => expiryText(owner, each, now)),
      ...this.problems.filter(({ mayBeIntended }) => !mayBeIntended).map(({ message }) => `On ${owner}, ${message}`),
    ];
  }

  /**
   * Returns the report on credentials that can replace the current ones. Node.js alone would also load a half-written
   * bundle of CAs, or an expired certificate. A mistake that the current credentials have too does not block a renewal.
   *
   * @throws RangeError if handshakes would fail.
   */
  checkRenewal(credentials: PemCredentials, now: number): CredentialReport {
    secureContextOf(credentials);
    for (const pem of credentials.ca ?? []) {
      const started = pem.match(/-----BEGIN [A-Z0-9 ]*CERTIFICATE-----/g)?.length;
      if (certificatesIn(pem).length !== started) throw outOfRange('tls.ca', 'complete certificates', 'other PEM');
    }

    const next = new CredentialReport(credentials, this.role);
    for (const { subject, from, to } of next.validities) {
      const option = subject === 'revocation list' ? 'tls.crl' : 'tls.cert';
      const expected = subject === 'CA certificate' ? 'from a CA that is valid now' : 'valid now';
      if (now < from) throw outOfRange(option, expected, `valid from ${new Date(from).toISOString()}`);
      if (now > to) throw outOfRange(option, expected, `expired ${new Date(to).toISOString()}`);
    }

    const added = next.problems.find(({ message }) => !this.problems.some((old) => old.message === message));
    if (added === undefined) return next;
    throw Object.assign(new RangeError(added.message), { code: 'bad-option', option: added.option });
  }

  private isEarly(validity: Validity, now: number): boolean {
    return now < validity.from && !this.substitutes.get(validity)?.some(({ from, to }) => from <= now && now <= to);
  }
}
