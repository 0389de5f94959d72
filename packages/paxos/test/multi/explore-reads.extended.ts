import { intercept } from '@dsys/core/testing';
import { testReadSpace } from '@dsys/scenario-kit/log-suite';
import { logSystem } from '../../sim/multi-cluster.ts';
import { stateOf } from '../../sim/multi-disks.ts';
import { type MultiPaxosCore, type MultiPaxosTypes, multiPaxos } from '../../src/index.ts';
import { BOUNDED } from './exploring.ts';

const confusing: typeof multiPaxos = (group) =>
  intercept<MultiPaxosTypes, MultiPaxosCore>(multiPaxos(group), {
    step(core, input, now) {
      if (input.type !== 'receive') return core.step(input, now);
      const { leading, readNumber } = core.state;
      const latest = { accepted: { round: leading?.round ?? 0 }, readable: { number: readNumber } }[input.message.type];
      return core.step({ ...input, message: { ...input.message, ...latest } }, now);
    },
  });

testReadSpace({
  correct: multiPaxos,
  confusing,
  system: (protocol, readOverlapMs) => logSystem({ protocol, options: { ...BOUNDED, readOverlapMs } }),
  inspect: (core) => ({ isLeader: stateOf(core).role === 'leader', commitIndex: stateOf(core).chosenIndex }),
});
