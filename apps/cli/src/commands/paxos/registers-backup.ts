/** CASPaxos backups. All nodes are contacted concurrently, and their data is merged when the file is read. */
import { openRegisterBackup } from '@dsys/paxos';
import type { CasOperatorStatus, LogOperatorStatus } from '@dsys/paxos/operator';
import { saveBackups } from '../../shared/backup-file.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT, inputError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { type Found, type OperatorOptions, Operators } from '../../shared/operators.ts';
import { count } from '../../shared/table.ts';

interface Reached {
  readonly url: string;
  readonly status: CasOperatorStatus;
}

const operatorsOf = (context: Context, options: OperatorOptions): Operators<CasOperatorStatus | LogOperatorStatus> =>
  new Operators(context, 'paxos', options, ['cas-register', 'multi-paxos']);

/** Returns the CASPaxos nodes among the given URLs. */
export async function registersAmong(context: Context, options: OperatorOptions): Promise<readonly Reached[]> {
  const isReached = (each: Found<CasOperatorStatus | LogOperatorStatus>): each is Reached =>
    each.status?.kind === 'dsys-cas-register-status';
  return (await operatorsOf(context, options).survey()).filter(isReached);
}

/** Throws an input error if fewer than a majority of the members are reachable. */
export async function backUpRegisters(
  context: Context,
  options: OperatorOptions,
  { nodes, file, json }: { readonly nodes: readonly Reached[]; readonly file: string; readonly json: boolean },
): Promise<number> {
  // Two URLs may reach the same node, and a joining node does not know the members yet.
  const voting = new Map(nodes.flatMap(({ url, status }) => (status.isVoter ? [[status.id, url] as const] : [])));
  const all = Math.max(...nodes.map(({ status }) => status.members?.voters.length ?? 0));
  if (2 * voting.size <= all) {
    throw inputError(
      `${count(voting.size)} of ${count(all)} members are reachable, and a backup needs a majority`,
      'Pass more nodes with --url. See dsys paxos status.',
    );
  }

  const wanted = { nodes: voting, file, read: openRegisterBackup };
  const { cluster, from, registers } = await saveBackups(context, operatorsOf(context, options), wanted);
  const keys = registers.size;
  if (json) {
    await context.writeJson({ kind: 'dsys-cas-register-backup', version: 1, file, cluster, from, keys });
  } else {
    await context.write(`${file}: ${count(keys)} keys of ${from.map((id) => showText(id)).join(', ')}\n`);
  }

  return EXIT.ok;
}
