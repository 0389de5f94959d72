/** Model-checks linearizable reads exhaustively, with and without overlapping rounds. `readSpace` describes the space. */
import { canonicalUnder, explore, worldSystem } from '@dsys/check';
import type { ProtocolTypes } from '@dsys/core';
import { describe, expect, test } from 'vitest';
import { type ReadSpace, readSpace } from '../systems/reads.ts';

type Space = ReadSpace<ProtocolTypes, object>;

export interface ReadSubject<P> extends Pick<Space, 'inspect'> {
  readonly correct: P;
  /** Has a bug: every acknowledgement counts for the latest round, and every read index for the latest request. */
  readonly confusing: P;
  system(protocol: P, readOverlapMs: number | null): Space['system'];
}

export function testReadSpace<P>({ correct, confusing, system, inspect }: ReadSubject<P>): void {
  function exploreReads(reader: Space['reader'], readOverlapMs: number | null, protocol: P) {
    const space = readSpace({
      system: system(protocol, readOverlapMs),
      reader,
      reads: 2,
      timeouts: 1,
      read: { f: 'read', key: 0 },
      write: { f: 'write', key: 0, value: 1 },
      inspect,
    });
    // Any renaming makes the fingerprint ignore the order in which the frames were sent.
    return explore(worldSystem(...space), { maxStates: 4_000, symmetry: canonicalUnder([(id) => id]) });
  }

  describe.each([
    ['a leader that is deposed', 'n1'],
    ['a follower that misses a write', 'n2'],
  ] as const)('two reads on %s', (_, reader) => {
    test.each([null, 4])('see all earlier commits in every state, with readOverlapMs %s', (readOverlapMs) => {
      const { violation, isComplete, sometimes } = exploreReads(reader, readOverlapMs, correct);
      expect({ violation, isComplete }).toEqual({ violation: null, isComplete: true });
      expect(sometimes['a read is answered']).toBeGreaterThan(0);
    });

    test('have a counterexample if an earlier response confirms the later read', () => {
      expect(exploreReads(reader, 4, confusing).violation?.invariant).toBe('a read sees all earlier commits');
    });
  });
}
