/** Test certificates, generated with OpenSSL 3 (`OPENSSL`) in a temporary directory. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

/** A node's certificate, key and trusted CA, in PEM format. */
export interface Credentials {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

export interface CertificateOptions {
  /** Subject alternative names in openssl syntax, such as `DNS:n1`. Without any, the extension is omitted. */
  readonly names?: readonly string[];
  readonly commonName?: string;
  /** Validity in days from now. A negative value creates an expired certificate. */
  readonly days?: number;
  /** Validity in seconds from now, in place of `days`. It requires `commonName`. */
  readonly seconds?: number;
  /** With `seconds`, the time from now at which the validity starts. */
  readonly startsInSeconds?: number;
  /** The extended key usage, such as `serverAuth`. */
  readonly usage?: string;
  /** The argument of `openssl req -newkey`. */
  readonly key?: string;
}

export interface AuthorityOptions {
  readonly name?: string;
  /** The argument of `openssl req -newkey`. */
  readonly key?: string;
  /** The issuer of an intermediate CA. */
  readonly parent?: Authority;
  /** Whether revocation lists have an authority key identifier. */
  readonly identifiesKeyInLists?: boolean;
}

const P256 = 'ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:named_curve';
const DAY_SECONDS = 86_400;

const timeIn = (seconds: number): string =>
  new Date(Date.now() + 1000 * seconds).toISOString().replace(/^\d\d|[-:T]|\.\d+/g, '');

/** The certificate authority of one cluster. */
export class Authority {
  readonly folder: string;
  private count = 0;
  private readonly listFlags: string;

  constructor(options: AuthorityOptions = {}) {
    const { name = 'authority', key = P256, parent } = options;
    this.listFlags = options.identifiesKeyInLists ? ' -crlexts lists' : '';
    this.folder = mkdtempSync(join(tmpdir(), 'certificates-'));
    const issuer = parent && `../${basename(parent.folder)}/ca`;
    const signer = issuer ? ` -CA ${issuer}.crt -CAkey ${issuer}.key` : '';
    this.run(`req -x509 -new -nodes -newkey ${key} -keyout ca.key -out ca.crt -days 2 -subj /CN=${name}${signer}`);
  }

  get ca(): string {
    return this.read('ca.crt');
  }

  issue(options: CertificateOptions): Credentials {
    const { names = [], commonName = '', days = 2, seconds, startsInSeconds, usage, key = P256 } = options;
    if (days < 0 && seconds === undefined) {
      // OpenSSL 3.6 refuses a negative `-days`, so give both dates.
      const dates = { seconds: days * DAY_SECONDS, startsInSeconds: (days - 1) * DAY_SECONDS };
      return this.issue({ commonName: 'expired', ...options, ...dates });
    }

    const name = `c${this.count++}`;
    const subject = commonName === '' ? '/' : `/CN=${commonName}`;
    this.run(`req -new -nodes -newkey ${key} -keyout ${name}.key -out ${name}.csr -subj ${subject}`);
    writeFileSync(
      join(this.folder, `${name}.ext`),
      (usage === undefined ? '' : `extendedKeyUsage=${usage}\n`) +
        (names.length === 0 ? 'basicConstraints=CA:FALSE\n' : `subjectAltName=${names.join(',')}\n`),
    );

    if (seconds === undefined) {
      this.run(
        `x509 -req -in ${name}.csr -CA ca.crt -CAkey ca.key -CAcreateserial -out ${name}.crt -days ${days} -extfile ${name}.ext`,
      );
    } else {
      const start = startsInSeconds === undefined ? '' : ` -startdate ${timeIn(startsInSeconds)}`;
      this.runCa(
        `-batch -notext -rand_serial -outdir . -in ${name}.csr -out ${name}.crt -enddate ${timeIn(seconds)}${start} -extfile ${name}.ext`,
      );
    }

    return { cert: this.read(`${name}.crt`), key: this.read(`${name}.key`), ca: this.ca };
  }

  /** Revokes certificates, and returns a list of all revoked ones that is valid for an hour. */
  revoke(...certs: string[]): string {
    for (const cert of certs) {
      writeFileSync(join(this.folder, 'revoked.crt'), cert);
      this.runCa('-revoke revoked.crt');
    }
    this.runCa(`-gencrl -crlhours 1 -out ca.crl${this.listFlags}`);
    return this.read('ca.crl');
  }

  /** Returns a revocation list that becomes valid in half an hour. */
  futureList(): string {
    this.runCa(`-gencrl -crl_lastupdate ${timeIn(1_800)} -crl_nextupdate ${timeIn(DAY_SECONDS)} -out ca.crl`);
    return this.read('ca.crl');
  }

  dispose(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  private read(name: string): string {
    return readFileSync(join(this.folder, name), 'utf8');
  }

  private runCa(flags: string): void {
    writeFileSync(join(this.folder, 'index'), '', { flag: 'a' });
    writeFileSync(
      join(this.folder, 'ca.cnf'),
      '[own]\ndatabase=index\nserial=serial\nunique_subject=no\npolicy=names\n[names]\ncommonName=optional\n[lists]\nauthorityKeyIdentifier=keyid\n',
    );
    this.run(`ca -config ca.cnf -name own -md sha256 -cert ca.crt -keyfile ca.key ${flags}`);
  }

  private run(command: string): void {
    execFileSync('openssl', command.split(' '), { cwd: this.folder, stdio: 'pipe' });
  }
}

/** Writes `ca.crt`, and for each name `NAME.crt` and `NAME.key`, into the folder. */
export function certify(folder: string, names: readonly string[]): void {
  const authority = new Authority();
  writeFileSync(join(folder, 'ca.crt'), authority.ca);
  for (const name of names) {
    const { cert, key } = authority.issue({ names: [`DNS:${name}`], commonName: name });
    writeFileSync(join(folder, `${name}.crt`), cert);
    writeFileSync(join(folder, `${name}.key`), key);
  }
  authority.dispose();
}
