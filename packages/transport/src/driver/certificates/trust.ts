/**
 * Predicts from one side's credentials whether handshakes will fail. A peer does not verify them again on an open
 * connection, so such a mistake would otherwise stay hidden until the next restart.
 *
 * With any `crl`, OpenSSL requires a list from every CA in a peer's chain, because Node.js sets
 * `X509_V_FLAG_CRL_CHECK_ALL` (`SecureContext::SetCRL` in its source).
 */
import type { PemCredentials } from '../../credentials.ts';
import type { Certificate } from '../node-modules.ts';
import { certificatesIn, chainOf } from './chain.ts';
import { type RevocationList, revocationListOf } from './crl.ts';
import { fieldsOf } from './der.ts';

/** A member dials and accepts peers that trust the same CAs as it does. The other roles have one direction. */
export type Role = 'member' | 'client' | 'server';

/** Parsed credentials. */
export interface Trust {
  readonly presented: readonly Certificate[];
  readonly trusted: readonly Certificate[];
  /** The path from the own certificate to a root in `trusted`, or null. */
  readonly chain: readonly Certificate[] | null;
  /** The latest list of each CA that has one. */
  readonly listByCa: ReadonlyMap<Certificate, RevocationList>;
  /** All lists, except those that a later one replaces. */
  readonly lists: readonly RevocationList[];
  /** All lists, the latest first. */
  readonly allLists: readonly RevocationList[];
}

export interface Problem {
  readonly option: 'tls.cert' | 'tls.ca' | 'tls.crl';
  readonly message: string;
  /** Whether it can also be a working setup, in which clients and servers have separate CAs. */
  readonly mayBeIntended?: boolean;
}

export function trustOf({ cert, ca = [], crl = [] }: PemCredentials): Trust {
  const presented = certificatesIn(cert ?? '');
  const trusted = ca.flatMap(certificatesIn);
  const all = crl.flatMap((pem) => revocationListOf(pem) ?? []).sort((a, b) => b.validity.from - a.validity.from);
  const lists = new Set(all);
  const listByCa = new Map<Certificate, RevocationList>();

  for (const authority of [...trusted, ...presented.slice(1)]) {
    const [latest, ...replaced] = all.filter((list) => list.isIssuedBy(authority));
    if (latest !== undefined) listByCa.set(authority, latest);
    for (const list of replaced) lists.delete(list);
  }
  return { presented, trusted, chain: chainOf(presented, trusted), listByCa, lists: [...lists], allLists: all };
}

export const problemsIn = (trust: Trust, role: Role): Problem[] => [
  ...curveProblems(trust),
  ...usageProblems(trust, role),
  // A server's `ca` and `crl` describe only its clients.
  ...(role === 'server' ? [] : chainProblems(trust, role)),
  ...listProblems(trust),
];

/**
 * LibreSSL 3.3, the `openssl` of macOS, generates such keys by default. OpenSSL 3 rejects a chain that has one
 * (`check_curve` in its `crypto/x509/x509_vfy.c`), and a handshake fails without naming the key.
 */
function* curveProblems({ presented, trusted }: Trust): Iterable<Problem> {
  for (const certificate of [...presented, ...trusted]) {
    if (!fieldsOf(certificate).hasExplicitCurve) continue;
    yield problem(
      presented.includes(certificate) ? 'tls.cert' : 'tls.ca',
      `has an EC key with explicit curve parameters in the certificate of ${nameOf(certificate)}, which TLS rejects. Generate that key with -pkeyopt ec_param_enc:named_curve, and issue the certificate again`,
    );
  }
}

const USAGES = [
  { name: 'serverAuth', id: '1.3.6.1.5.5.7.3.1', exceptFor: 'client' },
  { name: 'clientAuth', id: '1.3.6.1.5.5.7.3.2', exceptFor: 'server' },
] as const;

function* usageProblems({ presented: [own] }: Trust, role: Role): Iterable<Problem> {
  for (const { name, id, exceptFor } of USAGES) {
    if (role !== exceptFor && own?.keyUsage?.includes(id) === false) {
      yield problem('tls.cert', `lacks the extended key usage ${name}, which a ${role} needs. Issue it again`);
    }
  }
}

function* chainProblems({ presented, trusted, chain, listByCa, lists }: Trust, role: Role): Iterable<Problem> {
  if (presented.length === 0 || trusted.length === 0) return;

  if (chain === null) {
    const text = 'is not signed by a CA in tls.ca. Add its root to tls.ca, and any intermediate CA to tls.cert';
    yield { ...problem('tls.cert', text), mayBeIntended: role === 'client' };
    return;
  }

  for (const [i, issuer] of chain.slice(1).entries()) {
    const list = listByCa.get(issuer);
    if (list?.revokes(chain[i]!)) yield problem('tls.cert', `is revoked by ${nameOf(issuer)}. Issue a new certificate`);
    if (list === undefined && lists.length > 0) {
      const text = `has no list from ${nameOf(issuer)}, so tls.cert is rejected. Add that CA's revocation list`;
      yield { ...problem('tls.crl', text), mayBeIntended: role === 'client' };
    }
  }
}

function* listProblems({ trusted, listByCa, lists }: Trust): Iterable<Problem> {
  if (lists.length === 0) return;

  for (const authority of trusted) {
    const list = listByCa.get(authority);
    const name = nameOf(authority);
    const hasSameSubject = ({ subject, publicKey }: Certificate): boolean =>
      subject === authority.subject && !publicKey.equals(authority.publicKey);
    if (list === undefined) {
      yield problem(
        'tls.crl',
        `has no list from ${name} in tls.ca, so all certificates of that CA are rejected. Add its revocation list, even if it is empty`,
      );
    } else if (!list.hasAuthorityKeyId && trusted.some(hasSameSubject)) {
      yield problem(
        'tls.crl',
        `is ambiguous, because two CAs have the name ${name}. Give the lists an authorityKeyIdentifier, or the new CA another name`,
      );
    }
  }
}

const problem = (option: Problem['option'], text: string): Problem => ({ option, message: `${option} ${text}` });

const nameOf = ({ subject = '' }: Certificate): string => JSON.stringify(subject.replaceAll('\n', ', '));
