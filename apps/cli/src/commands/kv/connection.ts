/** The connection of the commands that use an endpoint. */
import { type ConnectOptions, connectKv, type EtcdClient } from '@dsys/kv/etcd-client';
import { Option } from 'commander';
import { grouped, listOption, numberOption } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { CommandError, EXIT, usageError } from '../../shared/exit.ts';
import { readPemFiles } from '../../shared/pem-files.ts';
import { secretFrom } from './credentials.ts';
import { commandErrorOf, type Flags } from './errors.ts';

export interface ConnectionOptions {
  readonly endpoints?: readonly string[];
  readonly cert?: string;
  readonly key?: string;
  readonly ca?: string;
  readonly user?: string;
  readonly passwordFile?: string;
  readonly insecure?: true;
  readonly timeout: number;
}

export type ClientSettings = ConnectOptions & { readonly timeoutMs: number; readonly signal: AbortSignal };

export const DEFAULT_PORT = 2379;
export const DEFAULT_ENDPOINT: string = `127.0.0.1:${DEFAULT_PORT}`;
export const ENDPOINTS_VARIABLE = 'DSYS_KV_ENDPOINTS';
const PASSWORD_VARIABLE = 'DSYS_KV_PASSWORD';

export const connectionOptions = (timeoutSeconds = 5): Option[] =>
  grouped('Connection options:', [
    listOption(
      '--endpoints <urls>',
      `comma-separated endpoints (default: ${ENDPOINTS_VARIABLE}, or ${DEFAULT_ENDPOINT})`,
    ),
    new Option('--cert <file>', 'client certificate; requires --key'),
    new Option('--key <file>', 'private key for --cert'),
    new Option('--ca <file>', 'CA certificates to trust (default: the public root CAs)'),
    new Option('--user <name>', 'an etcd user'),
    new Option(
      '--password-file <file>',
      `file with the user’s password (default: the password in ${PASSWORD_VARIABLE})`,
    ),
    new Option('--insecure', 'allow sending the password without TLS to another machine'),
    numberOption('--timeout <seconds>', 'timeout for connecting, and for each call', 0.001, 86_400).default(
      timeoutSeconds,
    ),
  ]);

const FLAGS: Flags = {
  endpoints: '--endpoints',
  username: '--user',
  'tls.cert': '--cert',
  'tls.key': '--key',
  'tls.ca': '--ca',
  tls: '--cert and --key',
};

const ETCDCTL_EQUIVALENTS: Readonly<Record<string, string>> = {
  ETCDCTL_ENDPOINTS: `--endpoints or ${ENDPOINTS_VARIABLE}`,
  ETCDCTL_CACERT: '--ca',
  ETCDCTL_CERT: '--cert',
  ETCDCTL_KEY: '--key',
  ETCDCTL_USER: '--user',
  ETCDCTL_PASSWORD: `--password-file or ${PASSWORD_VARIABLE}`,
  ETCDCTL_DIAL_TIMEOUT: '--timeout',
  ETCDCTL_COMMAND_TIMEOUT: '--timeout',
  ETCDCTL_WRITE_OUT: '--json',
};

/** Following these variables would change the target of existing scripts. */
function warnAboutEtcdctlVariables(context: Context): void {
  for (const [name, value] of Object.entries(context.io.env)) {
    if (!name.startsWith('ETCDCTL_') || !value || (name === 'ETCDCTL_API' && value === '3')) continue;
    context.note(`${name} is ignored${name in ETCDCTL_EQUIVALENTS ? `: use ${ETCDCTL_EQUIVALENTS[name]}` : ''}`);
  }
}

/** Connects, runs `work` and disconnects. `unreachable` is the exit code if no endpoint is usable. */
export async function withClient<T>(
  context: Context,
  options: ConnectionOptions,
  work: (kv: EtcdClient, settings: ClientSettings) => Promise<T>,
  unreachable: number = EXIT.badInput,
): Promise<T> {
  const { signal, io } = context;
  warnAboutEtcdctlVariables(context);
  const endpoints = options.endpoints ?? io.env[ENDPOINTS_VARIABLE] ?? DEFAULT_ENDPOINT;
  const settings = {
    endpoints,
    tls: readPemFiles(options, []),
    ...userOf(context, options),
    insecure: options.insecure,
    timeoutMs: Math.ceil(options.timeout * 1000),
    signal,
  };

  const kv = await connectKv(settings).catch((cause: unknown) => {
    context.throwIfStopped();
    const error = commandErrorOf(cause, FLAGS);
    if (!(error instanceof CommandError) || error.exitCode === EXIT.usage) throw error;
    throw new CommandError(unreachable, error.message, 'Check --endpoints. To start a local cluster, run dsys kv dev.');
  });

  const close = (): void => void kv.close();
  signal.addEventListener('abort', close);
  try {
    context.throwIfStopped();
    return await work(kv, settings);
  } catch (error) {
    context.throwIfStopped();
    throw commandErrorOf(error, {});
  } finally {
    signal.removeEventListener('abort', close);
    await kv.close();
  }
}

function userOf(context: Context, { user, passwordFile }: ConnectionOptions): { username?: string; password?: string } {
  if (user === undefined) {
    if (passwordFile !== undefined) throw usageError('--password-file requires --user');
    return {};
  }
  const password = secretFrom(context, passwordFile, PASSWORD_VARIABLE);
  if (password === undefined) {
    throw usageError('--user requires a password', `Add --password-file, or set ${PASSWORD_VARIABLE}.`);
  }
  return { username: user, password };
}
