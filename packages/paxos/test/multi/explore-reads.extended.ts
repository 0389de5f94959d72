/** Model-checks linearizable reads exhaustively, with and without overlapping rounds. `readSpace` describes the space. */
import { canonicalUnder, explore, worldSystem } from '@dsys/check';
import { intercept } from '@dsys/core/testing';
import { readSpace } from '@dsys/scenario-kit/systems';
import { describe, expect, test } from 'vitest';
import { logSystem } from '../../sim/multi-cluster.ts';
import { stateOf } from '../../sim/multi-disks.ts';
import { type MultiPaxosCore, type MultiPaxosTypes, multiPaxos } from '../../src/index.ts';
import { BOUNDED } from './exploring.ts';

function exploreReads(reader: 'n1' | 'n2', readOverlapMs: number | null, protocol = multiPaxos) {
  const space = readSpace({
    system: logSystem({ protocol, options: { ...BOUNDED, readOverlapMs } }),
    reader,
    reads: 2,
    timeouts: 1,
    read: { f: 'read', key: 0 },
    write: { f: 'write', key: 0, value: 1 },
    inspect: (core) => ({ isLeader: stateOf(core).role === 'leader', commitIndex: stateOf(core).chosenIndex }),
  });
  // Any renaming makes the fingerprint ignore the order in which the frames were sent.
  return explore(worldSystem(...space), { maxStates: 4_000, symmetry: canonicalUnder([(id) => id]) });
}

/** Bug: every acknowledgement counts for the latest round, and every read index for the latest request. */
const confusing: typeof multiPaxos = (group) =>
  intercept<MultiPaxosTypes, MultiPaxosCore>(multiPaxos(group), {
    step(core, input, now) {
      if (input.type !== 'receive') return core.step(input, now);
      const { leading, readNumber } = core.state;
      const latest = { accepted: { round: leading?.round ?? 0 }, readable: { number: readNumber } }[input.message.type];
      return core.step({ ...input, message: { ...input.message, ...latest } }, now);
    },
  });

describe.each([
  ['a leader that is deposed', 'n1'],
  ['a follower that misses a write', 'n2'],
] as const)('two reads on %s', (_, reader) => {
  test.each([null, 4])('see all earlier commits in every state, with readOverlapMs %s', (readOverlapMs) => {
    const { violation, isComplete, sometimes } = exploreReads(reader, readOverlapMs);
    expect({ violation, isComplete }).toEqual({ violation: null, isComplete: true });
    expect(sometimes['a read is answered']).toBeGreaterThan(0);
  });

  test('have a counterexample if an earlier response confirms the later read', () => {
    expect(exploreReads(reader, 4, confusing).violation?.invariant).toBe('a read sees all earlier commits');
  });
});
