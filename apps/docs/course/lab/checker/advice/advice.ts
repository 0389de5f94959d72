/**
 * Finds broken rules that violate no property. Such a node is safe, and makes progress in the end, so no run can fail it:
 * it only elects a leader later, or sends more than it must. It passes with advice that names the rule.
 */
import type { Stage } from '../../model.ts';
import type { Subject } from '../system.ts';
import { ELECTION_PROBES } from './election.ts';
import { PERSISTENCE_PROBES } from './persistence.ts';
import type { Probe } from './probe.ts';
import { REPLICATION_PROBES } from './replication.ts';
import { Inconclusive, Script } from './script.ts';

/** The probes by stage, from stage 1 on. The rules of stage 4 need none, because breaking them violates a property. */
export const PROBES: readonly (readonly Probe[])[] = [ELECTION_PROBES, REPLICATION_PROBES, PERSISTENCE_PROBES];

/** Returns one line for each broken clause of this stage and the earlier ones, or null if there is none. */
export function adviceFor(subject: Subject, stage: Stage): string | null {
  const lines = PROBES.slice(0, stage).flatMap((probes, i) =>
    probes.filter((probe) => isBroken(subject, probe)).map(({ rule, text }) => `Stage ${i + 1}, rule ${rule}: ${text}`),
  );
  return lines.length === 0 ? null : lines.join('\n');
}

function isBroken(subject: Subject, probe: Probe): boolean {
  try {
    return probe.isBroken(() => new Script(subject));
  } catch (error) {
    if (error instanceof Inconclusive) return false;
    throw error;
  }
}
