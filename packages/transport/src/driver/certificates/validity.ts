/** Validity periods, and the rules for when to warn about them. */

const HOUR_MS = 3_600_000;
/**
 * The warning starts two weeks before expiry, or in the last quarter of a shorter lifetime. Automatic renewal tools
 * renew after two thirds, so they do not trigger it.
 */
const MAX_NOTICE_MS = 14 * 24 * HOUR_MS;
const NOTICE_SHARE = 1 / 4;
const CHECKS_PER_LIFETIME = 24;

/** The time during which a certificate or revocation list is valid, in milliseconds since 1970. */
export interface Validity {
  readonly subject: 'certificate' | 'CA certificate' | 'revocation list';
  readonly from: number;
  readonly to: number;
}

export const validityOf = (
  { validFrom, validTo }: { readonly validFrom: string; readonly validTo: string },
  subject: Validity['subject'] = 'certificate',
): Validity => ({ subject, from: Date.parse(validFrom), to: Date.parse(validTo) });

export function expiresSoon({ from, to }: Pick<Validity, 'from' | 'to'>, now: number): boolean {
  return to - now < Math.min(MAX_NOTICE_MS, (to - from) * NOTICE_SHARE);
}

/** Returns the interval between checks: an hour, or less for a short lifetime, but at least a second. */
export const checkIntervalOf = (validities: readonly Validity[]): number =>
  Math.max(1_000, Math.min(HOUR_MS, ...validities.map(({ from, to }) => (to - from) / CHECKS_PER_LIFETIME)));

export function notYetValidText(owner: string, { subject, from }: Validity): string {
  return `The ${subject} of ${owner} is not valid until ${new Date(from).toISOString()}. Correct this machine's clock, or replace it with one that is valid now`;
}

export function expiryText(owner: string, { subject, to }: Validity, now: number): string {
  return `The ${subject} of ${owner} ${to < now ? 'expired' : 'expires'} on ${new Date(to).toISOString()}. Renew it`;
}
