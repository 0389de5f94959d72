import { showText } from '../../shared/key.ts';
import { count } from '../../shared/table.ts';
import type { LogScan } from './scan.ts';

/** Corruption in a log, or a torn write left by a crash. */
export interface Finding {
  /** False for the rest of an unfinished write, which a crash leaves and which was never acknowledged. */
  readonly isFault: boolean;
  readonly text: string;
}

/** Lists the findings: those of the log in its order, then those of the snapshots. */
export function findingsOf({ faults, end, snapshots }: LogScan): Finding[] {
  const found: Finding[] = faults.map(({ segment, offset, endOffset, first, last, reason }) => ({
    isFault: true,
    text:
      `damaged: ${last < first ? `between records ${count(first - 1)} and ${count(first)}` : recordsText(first, last)}` +
      ` in ${segment}, bytes ${offset}..${endOffset - 1}: ${reason}. Bring the node up to date from its peers.`,
  }));

  if (end.unreadable !== null) {
    found.push({
      isFault: true,
      text: `unreadable: the disk can't read bytes of ${end.unreadable.name} that decide where the log ends. Copy the folder to another disk before more is lost.`,
    });
  }

  if (end.torn) {
    found.push({
      isFault: false,
      text: `torn tail: after record ${count(end.nextPosition - 1)} lies part of an unfinished flush. It was never acknowledged, and opening the log cuts it off. (If the log is in use, the flush may still be in progress.)`,
    });
  }

  for (const { snapshot, fault } of snapshots) {
    if (fault !== null) found.push({ isFault: true, text: `snapshot ${showText(snapshot.name)}: ${fault}` });
  }
  return found;
}

const recordsText = (first: number, last: number): string =>
  first === last ? `record ${count(first)} is lost` : `records ${count(first)}..${count(last)} are lost`;

/** A fault in JSON. */
export const faultJson = (fault: LogScan['faults'][number]): object => {
  const { segment, offset, endOffset, first, last, reason } = fault;
  return { segment, offset, endOffset, first, last, reason };
};
