/** Ballot rounds and boot numbers that pass 2^31 and 2^32. */
import { describe, expect, test } from 'vitest';
import { cellOf } from '../src/cas/state.ts';
import { Harness as CasHarness } from './cas/harness.ts';
import { Harness as MultiHarness } from './multi/harness.ts';

const IDS = ['n1', 'n2', 'n3'];

describe.each([2 ** 31, 2 ** 32])('across %i', (boundary) => {
  function restartNearBoundary(harness: CasHarness | MultiHarness) {
    for (const id of IDS) {
      Object.assign(harness.node(id).disk, { boots: boundary - 3 });
      harness.restart(id);
    }
  }

  test('Multi-Paxos elects leaders, serves reads and keeps its log', () => {
    const harness = new MultiHarness();
    restartNearBoundary(harness);
    Object.assign(harness.state('n1'), { ballotRound: boundary - 3 });

    const leaders = [...IDS, ...IDS];
    for (const [i, id] of leaders.entries()) {
      const others = IDS.filter((other) => other !== id);
      harness.elect(id, others);
      harness.propose(id, id);
      harness.settle();
      const read = harness.read(others[0]!);
      harness.pass(60, 1);
      expect([harness.outcome(read), harness.applied(id)]).toEqual(['readable', leaders.slice(0, i + 1)]);
      for (const each of IDS) harness.restart(each);
    }

    const { round, boot } = harness.state('n1').promised!;
    expect(Math.min(round, boot)).toBeGreaterThan(boundary);
  });

  test('CASPaxos keeps every change of competing proposers', () => {
    const harness = new CasHarness();
    restartNearBoundary(harness);
    Object.assign(harness.state('n1'), { round: boundary - 3 });

    let value = '';
    for (const id of [...IDS, ...IDS]) {
      for (const letter of 'ab') {
        value += letter;
        const ref = harness.ask(id, 'append', letter);
        harness.settle();
        expect(harness.answered(id, ref)).toBe(value);
      }
      for (const each of IDS) harness.restart(each);
    }

    const { round, boot } = cellOf(harness.state('n1'), 'a').promised!;
    expect(Math.min(round, boot)).toBeGreaterThan(boundary);
  });
});
