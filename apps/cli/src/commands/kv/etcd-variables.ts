/** The `ETCD_*` variables. They configure nothing here, and their values are never printed. */
import type { Context } from '../../shared/context.ts';
import { usageError } from '../../shared/exit.ts';
import { EQUIVALENTS } from './etcd-flags.ts';
import { remedyFor } from './etcd-restrictions.ts';
import type { Log } from './running.ts';
import { type ServeOptions, serveOptions } from './serve-options.ts';

/** Warns about each variable, and throws if one of them asks for protection that the flags do not provide. */
export function checkEtcdVariables({ io }: Context, options: ServeOptions, log: Log): void {
  const flags = new Map<string, string>([
    ...serveOptions().map((option) => [option.name(), option.name()] as const),
    ...Object.entries(EQUIVALENTS).map(([name, [flag]]) => [name, flag] as const),
    ['client-cert-auth', 'ca'],
    ['peer-client-cert-auth', 'peer-ca'],
  ]);

  for (const [variable, value] of Object.entries(io.env)) {
    if (!variable.startsWith('ETCD_') || !value) continue;
    const name = variable.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-');
    const remedy = remedyFor(name, value, options, io.env);
    if (remedy !== null) throw usageError(`${variable} restricts access in etcd, but is ignored here`, remedy);
    log('warn', `${variable} is ignored${flags.has(name) ? `: use --${flags.get(name)}` : ''}`, {});
  }
}
