/** The certificate checks that `@dsys/kv` 0.4 imports. */
import type { PemCredentials } from '../../credentials.js';
import { CredentialReport } from '../../driver/certificates/report.js';
import * as current from '../../driver/certificates/validity.js';

/** @deprecated Use `CredentialReport` from `@dsys/transport`. */
export interface Validity {
  readonly from: number;
  readonly to: number;
  readonly isCrl?: true;
}

/** @deprecated Use `CredentialReport` from `@dsys/transport`. */
export const validitiesOf = (credentials: PemCredentials): Validity[] =>
  new CredentialReport(credentials, 'server').validities.map(({ subject, from, to }) =>
    subject === 'revocation list' ? { from, to, isCrl: true } : { from, to },
  );

/** @deprecated Use `CredentialReport` from `@dsys/transport`. */
export const expiresSoon = (validity: Validity, now: number): boolean => current.expiresSoon(validity, now);

/** @deprecated Use `CredentialReport` from `@dsys/transport`. */
export const expiryText = (owner: string, validity: Validity, now: number): string =>
  current.expiryText(owner, { ...validity, subject: validity.isCrl ? 'revocation list' : 'certificate' }, now);

/** @deprecated Use `CredentialReport` from `@dsys/transport`. */
export function checkRenewal(credentials: PemCredentials): void {
  new CredentialReport(credentials, 'server').checkRenewal(credentials, Date.now());
}
