import { type KvMember, openKv, StartupFailed } from '@dsys/kv';
import { checkEtcdServerOptions, serveEtcd } from '@dsys/kv/etcd-server';
import type { CommandSpec } from '../../shared/command.ts';
import { EXIT, inputError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { CertificateReloader } from './certificate-reload.ts';
import { commandErrorOf, type Flags } from './errors.ts';
import { addEtcdFlags } from './etcd-flags.ts';
import { checkEtcdVariables } from './etcd-variables.ts';
import { writeDocument } from './output.ts';
import { logOf, recoveryHintOf, untilStopped } from './running.ts';
import {
  ENDPOINT_FLAGS,
  endpointOptionsOf,
  endpointTlsOf,
  MEMBER_FLAGS,
  memberOptionsOf,
  peerTlsOf,
  type ServeOptions,
  serveOptions,
} from './serve-options.ts';

/** `dsys kv serve`: runs one member with its etcd endpoint. */
export const serveCommand: CommandSpec<ServeOptions> = {
  name: 'serve',
  summary: 'run a member that speaks etcd’s v3 API',
  description:
    'The same command serves the first start, a restart, a new member and an emptied disk. It prints one line when it accepts ' +
    'clients, and logs to stderr. On SIGINT or SIGTERM, it transfers leadership and exits with 0. It also exits with 0 if the ' +
    'member is removed, with 1 if the member fails, and with 3 if it cannot start. A supervisor should restart it after any code but 0, and alert you if 2 or 3 recurs. ' +
    'It reloads certificate files when they change, and on SIGHUP. ' +
    'It also accepts etcd’s common flags, such as --name and --data-dir.',
  options: serveOptions(),
  addFlags: addEtcdFlags,
  json: 'one JSON object when it is ready: kind "dsys-kv-serving"; the log is JSON too',
  examples: [
    [
      'dsys kv serve --cluster solo --id n1 --dir data --members n1=127.0.0.1:2380 --create if-all-empty',
      'a single member',
    ],
    [
      'dsys kv serve --cluster shop --id n1 --dir data --members n1=10.0.0.1:2380,n2=10.0.0.2:2380,n3=10.0.0.3:2380 --secret-file secret',
      'one of three members, for clients on the same machine',
    ],
  ],
  async run(context, { json = false, ...options }) {
    const { signal } = context.io;
    const log = logOf(context, ['info', 'warn', 'error'], json);
    checkEtcdVariables(context, options, log);

    const [member, endpoint] = [memberOptionsOf(context, options), endpointOptionsOf(options)];
    const reloader = (member.tls ?? endpoint.tls) && new CertificateReloader(context.io, log);
    let kv: KvMember | undefined;
    let flags = ENDPOINT_FLAGS;
    try {
      // The member may wait a long time for the others, so a mistake in the endpoint's options is reported first.
      checkEtcdServerOptions(endpoint, 0);
      flags = MEMBER_FLAGS;
      kv = await openKv({ ...member, signal, log });

      reloader?.watch({
        port: 'peer',
        paths: [options.peerCert, options.peerKey, options.peerCa, options.peerCrl],
        flags,
        initial: member.tls,
        read: () => peerTlsOf(options)!,
        apply: kv.setCredentials.bind(kv),
      });

      flags = ENDPOINT_FLAGS;
      const stopped = untilStopped(context, kv);
      const server = await Promise.race([serveEtcd(kv, endpoint), stopped]);
      if (typeof server === 'number') return server;

      reloader?.watch({
        port: 'client',
        paths: [options.cert, options.key, options.ca, options.crl],
        flags,
        initial: endpoint.tls,
        read: () => endpointTlsOf(options)!,
        apply: server.setCredentials,
      });

      const { cluster, id } = options;
      const announced = json
        ? writeDocument(context, 'serving', { cluster, id, url: server.url })
        : context.write(`${showText(id)} of ${showText(cluster)} serves ${server.url}\n`);
      announced.catch(() => undefined);

      const code = await stopped;
      await server.close();
      return code;
    } catch (error) {
      if (signal.aborted) return EXIT.ok;
      throw startErrorOf(error, flags);
    } finally {
      reloader?.close();
      await kv?.close();
    }
  },
};

/** The library's messages name its options. */
const HINTS: Partial<Record<StartupFailed['code'], string>> = {
  'create-required': 'To create a cluster of one member, add --create if-all-empty.',
  'replacement-disabled': 'To copy the data, start once without --no-replace-disk.',
  'wrong-directory': 'Check --id, --cluster and --dir.',
  'wrong-cluster': 'Check --cluster and --members.',
  removed: 'dsys kv add lets it join again.',
};

export function startErrorOf(error: unknown, flags: Flags): unknown {
  if (error instanceof StartupFailed) return inputError(error.message, HINTS[error.code]);
  const { code, message } = Object(error) as NodeJS.ErrnoException;
  // Errors of the system and of the log have codes, such as EACCES or that of a locked folder.
  if (typeof code === 'string' && code !== 'bad-option') {
    return inputError(`the member can't start: ${message}`, recoveryHintOf(error));
  }
  return commandErrorOf(error, flags);
}
