import { hasSafetyMark } from '@dsys/raft/driver';
import { callEntriesAfterSnapshot } from '@dsys/raft/service';
import type { CommandSpec } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT } from '../../shared/exit.ts';
import { showText, withMaskedAddresses } from '../../shared/key.ts';
import { byteSize, count, plural } from '../../shared/table.ts';
import { facts } from '../log/facts.ts';
import { membershipLines } from '../log/members-text.ts';
import { safetyMarkText } from '../log/safety-mark.ts';
import { checkSnapshot, checkSnapshotOption, type SnapshotCheckOptions } from '../log/snapshot-check.ts';
import { type NodeDisk, readRaftDisk } from './disk.ts';

/** `dsys raft inspect`: shows the data folder of a node. */
export const inspectCommand: CommandSpec<SnapshotCheckOptions> = {
  name: 'inspect',
  summary: 'show the data folder of a stopped node: its id, its log, its vote and the members',
  description:
    'Reads the folder as the node would at startup, without modifying it. Exits with 1 if it is corrupted: the node will ' +
    'not vote until a leader has sent it the missing entries. A torn tail is not an error, because it was never acknowledged. ' +
    'The commit index is not stored on disk; query the leader for it. Also exits with 1 if the node has stopped with SafetyViolation.',
  operands: [['<folder>', 'the folder passed to openLog']],
  options: [checkSnapshotOption()],
  json: 'one JSON object: kind "dsys-raft-disk"',
  examples: [
    ['dsys raft inspect data/n1', 'show the node’s identity and log'],
    ['dsys raft inspect data/n1 --json', 'the same as JSON'],
    ['dsys raft inspect data/n1 --check-snapshot', 'check that no call is left to replay'],
  ],
  async run(context, options, [folder]) {
    const disk = await readRaftDisk(context, folder!);
    const safetyMark = await hasSafetyMark(disk.log);
    const isHealthy = disk.log.damage === null && disk.state.doubtIndex === null;
    const isIntact = isHealthy && disk.state.identity !== null;
    const check =
      options.checkSnapshot && checkSnapshot(context, isIntact ? callEntriesAfterSnapshot(disk.records) : undefined);

    if (options.json) {
      await context.writeJson(withMaskedAddresses({ ...diskJson(disk), safetyMark, ...check?.json }));
    } else {
      const markText = safetyMark ? safetyMarkText(context, 'raft') : '';
      await context.write(overview(context, folder!, disk) + markText + (check?.text ?? ''));
    }
    return (check?.isPassed ?? isHealthy) && !safetyMark ? EXIT.ok : EXIT.finding;
  },
};

function overview(context: Context, folder: string, { log, state }: NodeDisk): string {
  const { identity, term, votedFor, firstIndex, lastIndex, lastTerm, snapshot, configuration } = state;
  if (identity === null && log.damage === null) return `${folder}: the log was never initialized by a node\n`;

  const lines: [string, string][] = [
    ['term', `${count(term)}, ${votedFor === null ? 'no vote given' : `voted for ${showText(votedFor)}`}`],
    [
      'log',
      firstIndex > lastIndex
        ? `no entries after ${count(lastIndex)}, which is of term ${count(lastTerm)}`
        : `entries ${count(firstIndex)}..${count(lastIndex)}, the last of term ${count(lastTerm)}`,
    ],
    [
      'snapshot',
      snapshot === null
        ? 'none'
        : `up to ${count(snapshot.index)}, ${byteSize(snapshot.bytes)} (${showText(snapshot.name)})`,
    ],
    ...(configuration === null ? [['voters', 'not known'] as [string, string]] : membershipLines(configuration)),
  ];

  const ownerText =
    identity === null
      ? 'a node with an unreadable identity'
      : `node ${showText(identity.id)} of cluster ${showText(identity.cluster)}` +
        (identity.group === 0 ? '' : `, group ${identity.group}`) +
        (identity.incarnation === 1 ? '' : `, disk ${identity.incarnation}`);

  const warnings = warningsOf({ log, state }).map((text) => context.wrapped(text));
  const head = `${folder}: ${ownerText}, started ${plural(log.boot, 'time')}\n\n`;
  return head + facts(context, lines) + (warnings.length === 0 ? '' : `\n${warnings.join('')}`);
}

function warningsOf({ log, state }: Pick<NodeDisk, 'log' | 'state'>): string[] {
  const warnings: string[] = [];
  if (log.damage !== null) {
    warnings.push(
      `damaged: ${log.damage.reason}. Only the entries before the damage are shown. Start the node: it doesn't vote until the others have sent it the missing entries.`,
    );
  } else if (state.doubtIndex !== null) {
    warnings.push(
      `the log was damaged after entry ${count(state.doubtIndex)}, and still lacks entries. Start the node: a leader sends them.`,
    );
  }

  if (log.isTorn) {
    warnings.push(
      'torn tail: the log ends in part of a write that was never acknowledged. The node cuts it off when it starts.',
    );
  }
  return warnings;
}

function diskJson({ log, state }: NodeDisk): object {
  const { snapshot, ...said } = state;
  return {
    kind: 'dsys-raft-disk',
    version: 1,
    folder: log.folder,
    boot: log.boot,
    ...said,
    snapshot: snapshot && { name: snapshot.name, index: snapshot.index, term: snapshot.term, bytes: snapshot.bytes },
    torn: log.isTorn,
    damage: log.damage?.reason ?? null,
  };
}
