/** Sees Figure 8 happen: an entry is on the disks of a majority, was not committed, and gives way to another. */

import type { RaftTypes } from '@dsys/raft';
import type { Monitor } from '@dsys/sim';
import { stateOf } from './broken.ts';
import { hasQuorum } from './quorum.ts';

export const OVERWRITTEN = 'an entry on a majority’s disks is overwritten';

interface Seen {
  /** The entries on each disk: terms by index. It outlives a crash. */
  readonly disks: Readonly<Record<string, ReadonlyMap<number, number>>>;
  /** The entries that a majority had once: `index:term`. */
  readonly common: readonly string[];
}

/** Breaks nothing. */
export const figure8: Monitor<RaftTypes, Seen> = {
  name: 'Figure 8',
  init: { disks: {}, common: [] },
  sometimes: [OVERWRITTEN],
  observe(seen, event, report) {
    if (event.type !== 'stepped') return seen;
    const { log, durable, configuration } = stateOf(event.core);
    const overwritten = seen.common.some((name) => {
      const [index, term] = name.split(':').map(Number) as [number, number];
      const had = seen.disks[event.node]?.get(index) === term;
      return had && index >= log.firstIndex && (index > log.lastIndex || log.termAt(index) !== term);
    });
    // Entries that are missing after a restart were lost from the disk.
    if (overwritten && event.input !== null) report.sometimes(OVERWRITTEN);
    const disk = new Map(log.slice(log.firstIndex, durable.lastIndex).map(({ index, term }) => [index, term]));
    const disks = { ...seen.disks, [event.node]: disk };
    const common = [...disk].flatMap(([index, term]) => {
      const isCommon = hasQuorum(configuration, (id) => disks[id]?.get(index) === term);
      return isCommon && !seen.common.includes(`${index}:${term}`) ? [`${index}:${term}`] : [];
    });
    return { disks, common: common.length === 0 ? seen.common : [...seen.common, ...common] };
  },
  // Nothing rests on it.
  fingerprint: () => '',
};
