/** Formats the data folder of a Multi-Paxos node. */
import type { LogDiskState } from '@dsys/paxos';
import type { Context } from '../../shared/context.ts';
import { showText } from '../../shared/key.ts';
import { byteSize, count, plural } from '../../shared/table.ts';
import { facts } from '../log/facts.ts';
import type { ClosedRecords } from '../wal/closed-log.ts';
import { shownBallot } from './value-text.ts';
import { folderJson, warningsText } from './warnings.ts';

type LogDisk = Pick<ClosedRecords, 'log'> & { readonly state: LogDiskState };

export function logOverview(context: Context, folder: string, { log, state }: LogDisk): string {
  const { identity, promised, chosenIndex, lastIndex, holes, snapshot, members } = state;
  const ownerText =
    identity === null
      ? 'a node with an unreadable identity'
      : `node ${showText(identity.id)} of the log ${showText(identity.cluster)}` +
        (identity.incarnation === 1 ? '' : `, disk ${identity.incarnation}`);
  const slots = `up to ${count(lastIndex)}${holes === 0 ? '' : `, ${plural(holes, 'hole')}`}`;
  const lines: [string, string][] = [
    ['members', members === null ? 'not known' : members.voters.map(({ id }) => showText(id)).join(', ')],
    ['promise', promised === null ? 'none' : `no ballot below ${shownBallot(promised)}`],
    ['slots', slots],
    ['chosen', `at least up to ${count(chosenIndex)}`],
    ['snapshot', snapshot === null ? 'none' : `up to ${count(snapshot.index)}, ${byteSize(snapshot.bytes)}`],
  ];

  const head = `${folder}: ${ownerText}, started ${plural(log.boot, 'time')}\n\n`;
  const tail = warningsText(context, log, 'Start the node: the leader brings it up to date, and then it votes again.');
  return head + facts(context, lines) + (tail === '' ? '' : `\n${tail}`);
}

export const logJson = ({ log, state }: LogDisk): object => ({
  kind: 'dsys-multi-paxos-disk',
  version: 1,
  ...folderJson(log),
  ...state,
});
