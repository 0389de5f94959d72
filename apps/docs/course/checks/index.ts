import type { Check } from '../worker/solution.ts';
import { bloomFilter } from './bloom-filter.ts';
import { byzantineGenerals } from './byzantine-generals.ts';
import { cap } from './cap.ts';
import { consistentHashing } from './consistent-hashing.ts';
import { countMinSketch } from './count-min-sketch.ts';
import { flp } from './flp.ts';
import { hyperloglog } from './hyperloglog.ts';
import { paxos } from './paxos.ts';
import { pbft } from './pbft.ts';
import { raft } from './raft.ts';

/** The checks, by the name of their page. */
export const CHECKS: Readonly<Record<string, Check>> = {
  'consistent-hashing': consistentHashing,
  'bloom-filter': bloomFilter,
  'count-min-sketch': countMinSketch,
  hyperloglog,
  cap,
  paxos,
  raft,
  'byzantine-generals': byzantineGenerals,
  pbft,
  flp,
};
