/** The logs of all nodes, aligned by index. */
import type { RaftTypes } from '@dsys/raft';
import { type LogCell, type Stage, shownNodes } from '../player/scene.ts';
import { recovered } from '../player/states.ts';
import { stateOf } from './broken.ts';
import { raftScene } from './scene.ts';

export interface LogRow {
  readonly id: string;
  /** A node that is down shows the log on its disk. */
  readonly isDown: boolean;
  /** One cell per index: an entry, `snapshot` if the entry was compacted, or null past the end of the log. */
  readonly cells: readonly (LogCell | 'snapshot' | null)[];
}

/** The tour's log length, which also fits on a phone. A longer log scrolls. */
const MIN_COLUMNS = 6;

export function logTable(stage: Stage<RaftTypes>): { indexes: number[]; rows: LogRow[] } {
  const logs = shownNodes(raftScene, stage).map(({ id, isUp }) => {
    const node = recovered(stage, id);
    const { firstIndex = 1, lastIndex = 0 } = node === null ? {} : stateOf(node.executor!.core).log;
    return { id, isDown: !isUp, firstIndex, lastIndex, entries: node === null ? [] : raftScene.look(node).cells! };
  });
  const length = Math.max(MIN_COLUMNS, ...logs.map(({ lastIndex }) => lastIndex));
  const indexes = Array.from({ length }, (_, i) => i + 1);
  const rows = logs.map(({ id, isDown, firstIndex, entries }) => ({
    id,
    isDown,
    cells: indexes.map((index) => (index < firstIndex ? ('snapshot' as const) : (entries[index - firstIndex] ?? null))),
  }));
  return { indexes, rows };
}
