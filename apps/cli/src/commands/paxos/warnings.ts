import type { Context } from '../../shared/context.ts';
import type { ClosedRecords } from '../wal/closed-log.ts';

/** Formats the problems found in a folder as paragraphs. `after` describes how a node recovers from corruption. */
export function warningsText(context: Context, log: ClosedRecords['log'], after: string): string {
  const damage = log.damage === null ? '' : context.wrapped(`damaged: ${log.damage.reason}. ${after}`);
  const torn = log.isTorn
    ? context.wrapped(
        'torn tail: the log ends in part of a write that was never acknowledged. The node cuts it off when it starts.',
      )
    : '';
  return damage + torn;
}

/** The part of a folder's JSON that all kinds of node have. */
export const folderJson = ({ folder, boot, isTorn, damage }: ClosedRecords['log']): object => ({
  folder,
  boot,
  torn: isTorn,
  damage: damage?.reason ?? null,
});
