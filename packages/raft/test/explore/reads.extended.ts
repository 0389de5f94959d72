import { intercept } from '@dsys/core/testing';
import { testReadSpace } from '@dsys/scenario-kit/log-suite';
import { raftSystem } from '../../sim/cluster.ts';
import { RAFT, stateOf } from '../../sim/variants.ts';
import type { RaftCore, RaftTypes } from '../../src/index.ts';
import { BOUNDED } from './exploring.ts';

const confusing = intercept<RaftTypes, RaftCore>(RAFT, {
  step(core, input, now) {
    if (input.type !== 'receive') return core.step(input, now);
    const { round, readNumber } = core.state;
    const latest = { appendEntriesResult: { round }, readIndexResult: { number: readNumber } }[input.message.type];
    return core.step({ ...input, message: { ...input.message, ...latest } }, now);
  },
});

testReadSpace({
  correct: RAFT,
  confusing,
  system: (protocol, readOverlapMs) => raftSystem({ protocol, options: { ...BOUNDED, readOverlapMs } }),
  inspect: (core) => ({ isLeader: stateOf(core).role === 'leader', commitIndex: stateOf(core).commitIndex }),
});
