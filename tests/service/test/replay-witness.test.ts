/** After a crash of all members, only the one that answered the last call has its digest. The others wait for that witness. */
import { describe, expect, test } from 'vitest';
import { crashingCluster, EDITED } from './edit-after-crash.ts';
import { PROTOCOL_NAMES } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];
const REFUSED = 'replay-mismatch';

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  async function afterCrash(ids = IDS, options = {}) {
    const s = await crashingCluster(protocol, ids, options);
    const [witness, others] = [s.leader(), s.followers()];
    await s.run(s.member(witness).call.add(1));
    await s.crash();

    /** Returns the time from the election until these members serve. */
    async function waitMs(members: string[]): Promise<number> {
      await s.until(() => members.some((id) => s.replica(id)?.leader));
      const startMs = s.clock.now();
      await s.untilServing(members);
      return s.clock.now() - startMs;
    }

    const warnings = () => s.logs.filter((line) => line.startsWith('waiting') && line.endsWith('warn'));
    return { ...s, witness, others, all: [witness, ...others], waitMs, warnings };
  }

  async function afterRefusal(ids = IDS) {
    const s = await afterCrash(ids);
    await s.restart(ids, EDITED);
    await s.until(() => s.outcomes([s.witness]).includes(REFUSED));
    await s.advance(4_000);
    return s;
  }

  describe('with unchanged code', () => {
    test('no member waits or warns if all start together', async () => {
      const s = await afterCrash();
      await s.restart(IDS);
      expect(await s.waitMs(IDS)).toBeLessThan(200);
      expect([s.outcomes(), s.warnings()]).toEqual([[1, 1, 1], []]);
    });

    test('the others serve as soon as the witness has started', async () => {
      const s = await afterCrash();
      await s.restart(s.others);
      await s.advance(5_000);
      expect(s.outcomes(s.others)).toEqual(['waits', 'waits']);

      await s.restart([s.witness]);
      expect(await s.waitMs([s.witness])).toBeLessThan(200);
      expect(await s.waitMs(s.others)).toBeLessThan(200);
    });

    test('the others serve after 10 s without the witness, and say once what they wait for', async () => {
      const s = await afterCrash();
      await s.restart(s.others);
      expect(await s.waitMs(s.others)).toBeCloseTo(10_200, -3);

      const reason = expect.stringMatching(`confirm the last calls.*10 s.*${s.witness}: connection refused`);
      expect(s.warnings()).toEqual([reason, reason]);
    });

    test('a member does not wait for a voter that is down if another one serves', async () => {
      const s = await afterCrash();
      const members = [s.witness, s.others[0]];
      await s.restart(members);
      expect(await s.waitMs(members)).toBeLessThan(200);
    });

    test('members do not wait again if a check of all voters has confirmed their replay', async () => {
      const s = await afterCrash();
      await s.restart(IDS);
      await s.untilServing();
      await s.crash();
      await s.restart(s.others);
      expect(await s.waitMs(s.others)).toBeLessThan(200);
    });

    test('members do not wait if checkIntervalMs is 0', async () => {
      const s = await afterCrash(IDS, { checkIntervalMs: 0 });
      await s.restart(s.others);
      expect(await s.waitMs(s.others)).toBeLessThan(200);
    });
  });

  describe('with an edit', () => {
    test('the others do not serve once the witness has refused, and log the remedy', async () => {
      const s = await afterRefusal();
      await s.advance(8_000);
      expect(s.outcomes(s.all)).toEqual([REFUSED, 'waits', 'waits']);

      const remedy = `reported by .*${s.witness}.*Start all members with the previous code`;
      for (const id of s.others) {
        expect(s.warnings()).toContainEqual(expect.stringMatching(`${remedy}.*"${id}"`));
        expect(s.health(id).reasons[0]).toEqual({ code: 'starting', detail: expect.stringMatching(remedy) });
      }
    });

    test('the refusal has the cause, one remedy, its prevention and the name of the table', async () => {
      const s = await afterRefusal();
      const { message } = s.refusalOf(s.witness);
      expect(message).toMatch(/"add".*edited.*previous code.*close\(\).*"If a replay is refused" in the guide/);
      expect(message).not.toMatch(/allowReplayMismatch|aside|delete|repair\(/);
    });

    test('a member that starts after the refusal learns of it from its peer', async () => {
      const s = await afterCrash();
      await s.restart([s.witness, s.others[0]], EDITED);
      await s.until(() => s.outcomes([s.witness]).includes(REFUSED));
      await s.restart([s.others[1]], EDITED);
      await s.advance(14_000);
      expect(s.outcomes(s.others)).toEqual(['waits', 'waits']);
    });

    test('a member that is stopped while it waits does not make the edit permanent', async () => {
      const s = await afterCrash();
      const stopping = new AbortController();
      await s.restart(IDS, { ...EDITED, signal: stopping.signal });
      await s.advance(4_000);
      stopping.abort();
      await s.advance(100);
      await s.crash();

      await s.restart(IDS);
      await s.untilServing();
      expect(s.outcomes()).toEqual([1, 1, 1]);
    });

    test.each([
      ['first', [0, 1, 2]],
      ['second', [1, 0, 2]],
      ['last', [1, 2, 0]],
    ])('all serve if the previous code is restored member by member, with the witness %s', async (_, order) => {
      const s = await afterRefusal();
      for (const position of order) {
        await s.restart([s.all[position]]);
        await s.advance(3_000);
        expect(s.outcomes()).not.toContain(2);
      }
      await s.untilServing();
      expect(s.outcomes()).toEqual([1, 1, 1]);
    });

    describe('if the witness is reverted while one of the others is down', () => {
      async function withoutMajority() {
        const s = await afterRefusal();
        const [edited, down] = s.others;
        await s.crash([down]);
        await s.restart([s.witness]);
        await s.advance(6_000);
        return { s, edited, down };
      }

      test('the third takes no snapshot of the edit, and all serve after the revert', async () => {
        const { s, edited } = await withoutMajority();
        expect(s.health(edited).reasons).toContainEqual({
          code: 'excluded',
          detail: expect.stringMatching('majority'),
        });
        expect(s.logs).not.toContainEqual(expect.stringMatching(`^wrote a snapshot.*"${edited}"`));

        await s.restart(s.others);
        await s.untilServing();
        expect(s.outcomes()).toEqual([1, 1, 1]);
      });

      test('the others do not serve if that one returns with the edit', async () => {
        const { s, down } = await withoutMajority();
        await s.restart([down], EDITED);
        await s.advance(14_000);
        expect(s.outcomes()).toEqual(['waits', 'waits', 'waits']);

        // Its readmission has saved the edit in a snapshot, so it also needs the repair that it asks for.
        await s.restart(s.others);
        await s.untilServing([s.witness]);
        await s.advance(1_000);
        expect(s.health(down).reasons).toContainEqual({
          code: 'excluded',
          detail: expect.stringContaining('repair({ from'),
        });
        await s.run(s.member(s.witness).repair({ from: s.witness }));
        await s.untilServing();
        expect(s.outcomes()).toEqual([1, 1, 1]);
      });
    });

    test('allowReplayMismatch accepts the edit', async () => {
      const s = await afterRefusal();
      await s.restart(s.others, { ...EDITED, allowReplayMismatch: true });
      expect(await s.waitMs(s.others)).toBeLessThan(200);
      expect(s.outcomes(s.others)).toEqual([2, 2]);
    });

    test('the edit is accepted if the witness starts with an empty directory', async () => {
      const s = await afterRefusal();
      await s.wipe(s.witness);
      await s.restart([s.witness], EDITED);
      await s.untilServing();
      expect(s.outcomes()).toEqual([2, 2, 2]);
    });

    test.each([
      ['the witness', 0, 1],
      ['another member', 1, 2],
    ])(
      'the others do not serve if the witness runs the previous code, until a repair from %s',
      async (_, donor, count) => {
        const s = await afterCrash();
        await s.restart(s.others, EDITED);
        await s.restart([s.witness]);
        await s.advance(14_000);
        expect(s.outcomes()).toEqual(['waits', 'waits', 'waits']);

        const { registry, trySystem } = s.replica(s.witness)!;
        await s.run(trySystem({ type: 'startRepair', from: s.all[donor], checkIndex: registry().checkIndex }));
        await s.untilServing();
        expect(s.outcomes()).toEqual([count, count, count]);
      },
    );

    test('the others do not serve if a member with the previous code is unverified, although it has no vote', async () => {
      const s = await afterCrash(FIVE);
      const [late, ...edited] = s.others;
      await s.restart(edited, EDITED);
      await s.advance(4_000);
      await s.restart([late]);
      await s.advance(12_000);

      expect(s.replica(late)!.quarantine.stage).toBe('unverified');
      expect(s.outcomes(edited)).toEqual(['waits', 'waits', 'waits']);
    });

    test('the others do not serve next to a witness that keeps running, and whose reports are slow', async () => {
      const s = await crashingCluster(protocol, IDS);
      const [witness, others] = [s.leader(), s.followers()];
      await s.run(s.member(witness).call.add(1));
      await s.crash(others);
      s.replica(witness)!.checks.passTo({ onCheck: () => undefined, onNewRefusal: () => undefined });
      await s.restart(others, EDITED);
      await s.advance(6_000);
      expect(s.outcomes(others)).toEqual(['waits', 'waits']);
    });

    test('two members that are left of three do not block each other after the revert', async () => {
      const s = await crashingCluster(protocol, IDS);
      const [witness, [other, lost]] = [s.leader(), s.followers()];
      await s.run(s.member(witness).call.add(1));
      await s.advance(200);
      s.storage(other).disk.sideFiles = null;
      await s.run(s.member(lost).call.keep(1));
      await s.crash();
      await s.restart([witness, other], EDITED);
      await s.until(() => s.outcomes([witness]).includes(REFUSED));

      await s.restart([witness]);
      await s.advance(5_000);
      await s.restart([other]);
      await s.untilServing([witness, other]);
      expect(s.outcomes([witness, other])).toEqual([1, 1]);
    });

    test('four of five members do not serve once the witness has refused', async () => {
      const s = await afterRefusal(FIVE);
      await s.advance(8_000);
      expect(s.outcomes(s.others)).toEqual(['waits', 'waits', 'waits', 'waits']);
    });
  });
});
