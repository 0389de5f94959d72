/** Formats the data folder of a CASPaxos node. */
import type { RegisterDiskState } from '@dsys/paxos';
import type { Context } from '../../shared/context.ts';
import { showText } from '../../shared/key.ts';
import { byteSize, count, plural } from '../../shared/table.ts';
import { facts } from '../log/facts.ts';
import type { ClosedRecords } from '../wal/closed-log.ts';
import { folderJson, warningsText } from './warnings.ts';

type RegisterDisk = Pick<ClosedRecords, 'log'> & { readonly state: RegisterDiskState };

export function registerOverview(context: Context, folder: string, { log, state }: RegisterDisk): string {
  const { identity, keys, valueBytes, emptyKeys, hasLostState } = state;
  const ownerText =
    identity === null
      ? 'a node with an unreadable identity'
      : `node ${showText(identity.id)} of the registers ${showText(identity.cluster)}` +
        (identity.incarnation === 1 ? '' : `, disk ${identity.incarnation}`);
  const lines: [string, string][] = [
    ['keys', `${count(keys)} with a value, ${byteSize(valueBytes)} in all`],
    ['empty', `${count(emptyKeys)}, deleted or only read`],
  ];
  const ends = 'it no longer votes, but serves requests.';
  const warnings = warningsText(context, log, `Start the node: ${ends}`);
  const forgotten = hasLostState && log.damage === null ? context.wrapped(`the log was damaged once, so ${ends}`) : '';
  const head = `${folder}: ${ownerText}, started ${plural(log.boot, 'time')}\n\n`;
  return head + facts(context, lines) + (warnings + forgotten === '' ? '' : `\n${forgotten}${warnings}`);
}

export const registerJson = ({ log, state }: RegisterDisk): object => ({
  kind: 'dsys-cas-register-disk',
  version: 2,
  ...folderJson(log),
  ...state,
});
