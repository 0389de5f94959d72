/** The simulated systems of single-decree Paxos, Multi-Paxos and CASPaxos, with their titles and settings. */
import { systems as cas } from '../sim/cas.systems.js';
import { CAS_RUN } from '../sim/cas-cluster.js';
import { casMembersJudge } from '../sim/cas-members.js';
import { RUN } from '../sim/cluster.js';
import { RUN as MULTI_RUN } from '../sim/multi-cluster.js';
import { systems as multi } from '../sim/multi-paxos.systems.js';
import { judge } from '../sim/multi-store.js';
import { system as fast } from '../sim/paxos-fast.system.js';
import { system as classic } from '../sim/system.js';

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
