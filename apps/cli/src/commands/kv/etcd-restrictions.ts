/** The settings that restrict access to etcd. A member must not start with less protection than they ask for. */
import type { Io } from '../../shared/io.ts';
import { SECRET_VARIABLE, type ServeOptions } from './serve-options.ts';

/** Returns the remedy, or null if the options provide what the setting's value asks for. */
type Rule = (value: string, options: ServeOptions, env: Io['env']) => string | null;

const requires =
  (option: keyof ServeOptions, flags: string): Rule =>
  (_, options) =>
    options[option] === undefined ? `Add ${flags}.` : null;
const ifHttps =
  (rule: Rule): Rule =>
  (value, ...rest) =>
    value.includes('https://') ? rule(value, ...rest) : null;

const serverCertificate = requires('cert', '--cert and --key');
const clientCertificates = requires('ca', '--cert, --key and --ca');
const peerAddress = requires('peerListen', '--peer-listen');
const securePeers: Rule = (_, { peerCert, secretFile }, env) =>
  (peerCert ?? secretFile ?? env[SECRET_VARIABLE]) === undefined
    ? 'Add --peer-cert, --peer-key and --peer-ca, or --secret-file.'
    : null;
const unsupported: Rule = () => 'It has no equivalent. Remove it if you can do without it.';

export const RESTRICTIONS: Readonly<Record<string, Rule>> = {
  'listen-client-urls': ifHttps(serverCertificate),
  'cert-file': serverCertificate,
  'auto-tls': serverCertificate,
  'client-cert-auth': clientCertificates,
  'trusted-ca-file': clientCertificates,
  'client-crl-file': requires('crl', '--crl'),
  // By default, the port between members listens on all interfaces.
  'listen-peer-urls': (...given) => peerAddress(...given) ?? ifHttps(securePeers)(...given),
  'initial-cluster': ifHttps(securePeers),
  'peer-cert-file': securePeers,
  'peer-auto-tls': securePeers,
  'peer-client-cert-auth': securePeers,
  'peer-trusted-ca-file': securePeers,
  'peer-crl-file': requires('peerCrl', '--peer-crl'),
  'client-cert-allowed-hostname': unsupported,
  'peer-cert-allowed-cn': unsupported,
  'peer-cert-allowed-hostname': unsupported,
  'cipher-suites': unsupported,
  'tls-min-version': (value, ...rest) => (value === 'TLS1.2' ? null : unsupported(value, ...rest)),
  'config-file': () => 'Pass the file’s settings as flags, and remove it.',
};

/** Returns the remedy if one of etcd's settings asks for protection that the options do not provide, or else null. */
export function remedyFor(name: string, value: string, options: ServeOptions, env: Io['env']): string | null {
  const isOff = /^(?:0|f|false)?$/i.test(value);
  return isOff || !Object.hasOwn(RESTRICTIONS, name) ? null : RESTRICTIONS[name]!(value, options, env);
}
