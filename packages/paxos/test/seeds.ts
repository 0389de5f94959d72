/** The simulated systems of single-decree Paxos, Multi-Paxos and CASPaxos, with their titles and settings. */
import { systems as cas } from '../sim/cas.systems.ts';
import { CAS_RUN } from '../sim/cas-cluster.ts';
import { casMembersJudge } from '../sim/cas-members.ts';
import { RUN } from '../sim/cluster.ts';
import { RUN as MULTI_RUN } from '../sim/multi-cluster.ts';
import { systems as multi } from '../sim/multi-paxos.systems.ts';
import { judge } from '../sim/multi-store.ts';
import { system as fast } from '../sim/paxos-fast.system.ts';
import { system as classic } from '../sim/system.ts';

export const SINGLE = [
  ['three nodes', classic, RUN],
  ['four nodes with fast rounds', fast, RUN],
] as const;

const multiRun = { ...MULTI_RUN, judge };
export const MULTI = [
  ['three nodes', multi['multi-paxos']!.system, multiRun],
  ['five nodes of which two choose and four elect', multi['multi-paxos-flexible']!.system, multiRun],
  ['three nodes with overlapping reads', multi['multi-paxos-overlap']!.system, multiRun],
  ['three nodes with a short hungDiskMs', multi['multi-paxos-hung-disk']!.system, multiRun],
] as const;

const casRun = { ...CAS_RUN, judge: casMembersJudge };
export const CAS = [
  ['three nodes', cas['cas']!.system, casRun],
  ['five nodes', cas['cas-five']!.system, casRun],
  ['members that change', cas['cas-members']!.system, casRun],
] as const;
