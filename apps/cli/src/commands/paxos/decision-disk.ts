/** Formats the data folder of a single-decree Paxos node. */
import type { DiskState } from '@dsys/paxos';
import type { Context } from '../../shared/context.ts';
import { showText } from '../../shared/key.ts';
import { plural } from '../../shared/table.ts';
import { facts } from '../log/facts.ts';
import type { ClosedRecords } from '../wal/closed-log.ts';
import { shownBallot, shownValue } from './value-text.ts';
import { folderJson, warningsText } from './warnings.ts';

type DecisionDisk = Pick<ClosedRecords, 'log'> & { readonly state: DiskState };

export function decisionOverview(context: Context, folder: string, { log, state }: DecisionDisk): string {
  const { identity, decision, promised, vote, hasLostState } = state;
  if (identity === null && log.damage === null) return `${folder}: the log was never initialized by a node\n`;

  const ownerText =
    identity === null
      ? 'a node with an unreadable identity'
      : `node ${showText(identity.id)} of instance ${showText(identity.cluster)}` +
        (identity.incarnation === 1 ? '' : `, disk ${identity.incarnation}`);
  const lines: [string, string][] = [['decision', decision === null ? 'not known' : shownValue(decision, 200)]];

  if (decision === null) {
    lines.push(['promise', promised === null ? 'none' : `no ballot below ${shownBallot(promised)}`]);
    lines.push(['vote', vote === null ? 'none' : `${shownValue(vote.value)} in ballot ${shownBallot(vote.ballot)}`]);
  }

  const warnings = warningsText(
    context,
    log,
    'Start the node: it no longer votes, but learns the decision from the others.',
  );
  const forgotten =
    hasLostState && log.damage === null
      ? context.wrapped('the log was damaged once, so this acceptor never votes again.')
      : '';
  const head = `${folder}: ${ownerText}, started ${plural(log.boot, 'time')}\n\n`;
  return head + facts(context, lines) + (forgotten + warnings === '' ? '' : `\n${forgotten}${warnings}`);
}

export function decisionJson({ log, state }: DecisionDisk): object {
  const { decision, vote, ...said } = state;
  return {
    kind: 'dsys-paxos-disk',
    version: 2,
    ...folderJson(log),
    ...said,
    vote: vote && { ballot: vote.ballot, value: vote.value.toHex() },
    decision: decision?.toHex() ?? null,
  };
}
