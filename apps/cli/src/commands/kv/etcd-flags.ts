/** etcd's flags for `dsys kv serve` (https://etcd.io/docs/v3.5/op-guide/configuration). `--help` hides them. */
import { type Command, Option } from 'commander';
import type { Context } from '../../shared/context.ts';
import { usageError } from '../../shared/exit.ts';
import { RESTRICTIONS, remedyFor } from './etcd-restrictions.ts';

/** Our flag for each of etcd's, and the conversion of its value. */
export const EQUIVALENTS: Readonly<Record<string, readonly [flag: string, convert?: (text: string) => string]>> = {
  name: ['id'],
  'data-dir': ['dir'],
  'initial-cluster': ['members'],
  'initial-cluster-token': ['cluster'],
  'initial-cluster-state': ['create', createOf],
  'election-timeout': ['election-timeout-ms'],
  'listen-peer-urls': ['peer-listen', addressOf],
  'listen-client-urls': ['listen', addressOf],
  'advertise-client-urls': ['advertise'],
  'cert-file': ['cert'],
  'key-file': ['key'],
  'trusted-ca-file': ['ca'],
  'client-crl-file': ['crl'],
  'peer-cert-file': ['peer-cert'],
  'peer-key-file': ['peer-key'],
  'peer-trusted-ca-file': ['peer-ca'],
  'peer-crl-file': ['peer-crl'],
  'host-whitelist': ['allowed-hosts'],
  'quota-backend-bytes': ['quota-bytes'],
  'auto-compaction-retention': ['history-seconds', retentionSecondsOf],
  'experimental-watch-progress-notify-interval': ['progress-interval-ms', (text) => `${millisecondsOf(text)}`],
};

/** Flags that are accepted with a warning, because ignoring them affects neither data nor access. */
const IGNORED = [
  'initial-advertise-peer-urls',
  'heartbeat-interval',
  'snapshot-count',
  'max-snapshots',
  'max-wals',
  'pre-vote',
  'experimental-initial-corrupt-check',
  'metrics',
  'logger',
  'log-level',
  'log-outputs',
];

export function addEtcdFlags(command: Command, context: Context): void {
  const given = new Map<string, string>();
  for (const name of new Set([...Object.keys(EQUIVALENTS), ...Object.keys(RESTRICTIONS), ...IGNORED])) {
    command.addOption(new Option(`--${name} ${name in EQUIVALENTS ? '<value>' : '[value]'}`).hideHelp());
    command.on(`option:${name}`, (text: string | null) => {
      given.set(name, text ?? 'true');
      if (name in EQUIVALENTS) setEquivalent(command, name, text!);
      if (IGNORED.includes(name)) context.note(`etcd’s --${name} is ignored`);
    });
  }

  command.addOption(new Option('--auto-compaction-mode <mode>').choices(['periodic']).hideHelp());
  command.hook('preAction', () => {
    for (const [name, text] of given) {
      const remedy = remedyFor(name, text, command.opts(), context.io.env);
      if (remedy !== null) throw usageError(`--${name} restricts access in etcd, but would not here`, remedy);
    }
  });
}

function setEquivalent(command: Command, name: string, text: string): void {
  const [flag, convert = String] = EQUIVALENTS[name]!;
  const value = convert(text);

  // In etcd, 0 selects the default quota, and turns automatic compaction off.
  if (flag === 'quota-bytes' && value === '0') return;

  // Commander parses and stores a value in its listener for this event. Its types omit `emit`.
  const events = command as unknown as NodeJS.EventEmitter;
  if (flag === 'history-seconds' && value === '0') {
    events.emit('option:manual-compaction');
  } else {
    events.emit(`option:${flag}`, value);
  }
}

function createOf(state: string): string {
  if (state !== 'new' && state !== 'existing') {
    throw usageError(`--initial-cluster-state must be new or existing, got ${state}`);
  }
  return state === 'new' ? 'if-all-empty' : 'never';
}

function addressOf(url: string): string {
  const address = /^https?:\/\/([^/,]+)\/?$/.exec(url)?.[1];
  if (address === undefined) {
    throw usageError(
      `${url} is not a single http:// or https:// URL`,
      'To listen on all interfaces, use the host 0.0.0.0.',
    );
  }
  return address;
}

/** A number without a unit means hours. */
function retentionSecondsOf(text: string): string {
  return `${Math.ceil(millisecondsOf(/^\d+$/.test(text) ? `${text}h` : text) / 1_000)}`;
}

const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

function millisecondsOf(duration: string): number {
  const parts = [...duration.matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h)/g)];
  if (parts.length === 0 || parts.map(([part]) => part).join('') !== duration) {
    throw usageError(`${duration} is not a duration such as 5s or 1h30m`);
  }
  return Math.ceil(parts.reduce((sum, [, count, unit]) => sum + Number(count) * UNIT_MS[unit!]!, 0));
}
