/** Interrupts each membership change after every step of virtual time, by crashing or isolating the leader. */
import { describe, expect, test } from 'vitest';
import { IDS, PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

const DELAYS_MS = [0, 20, 60, 100, 120, 200, 260];
const CASES = DELAYS_MS.flatMap((ms) => [['crashes', ms] as const, ['is isolated', ms] as const]);

describe.each(PROTOCOLS)('membership changes on %s', (_, testCluster) => {
  test.each(CASES)('complete if the leader %s %i ms after each request', async (fault, delayMs) => {
    const { cluster, run, advance, member } = await virtualCluster(testCluster);
    async function interrupted<T>(change: (members: ReturnType<typeof member>['members']) => Promise<T>): Promise<T> {
      await advance(1_000);
      const leader = member('n1').leader!;
      const result = change(member(IDS.find((id) => id !== leader)!).members);
      await advance(delayMs);
      if (fault === 'crashes') await run(cluster.crash(leader));
      else cluster.partition(leader);
      await advance(3_000);
      cluster.heal();
      if (fault === 'crashes') await run(cluster.restart(leader));
      return run(result);
    }
    /** Returns the entry of n4, on which all members must agree. */
    async function agreed() {
      const lists = await run(Promise.all(IDS.map((id) => member(id).members.list())));
      const [first, ...others] = lists.map((list) => list.map(({ isLeader, ...rest }) => rest));
      for (const other of others) expect(other).toEqual(first);
      expect(first!.filter(({ id }) => id !== 'n4').map(({ state }) => state)).toEqual(['voter', 'voter', 'voter']);
      return first!.find(({ id }) => id === 'n4');
    }

    await run(member('n1').call.add(1));
    const invitedAs = await interrupted((members) => members.invite('n4', { learner: true }));
    await interrupted(() => cluster.restart('n4'));
    expect(await agreed()).toEqual({ id: 'n4', address: 'n4', state: 'learner', invitedAs });
    await interrupted((members) => members.update('n4', 'elsewhere'));
    expect(await agreed()).toEqual({ id: 'n4', address: 'elsewhere', state: 'learner', invitedAs });
    await interrupted((members) => members.promote('n4'));
    expect(await agreed()).toEqual({ id: 'n4', address: 'elsewhere', state: 'voter', invitedAs });
    expect(await run(member('n4').call.add(1))).toBe(2);
    // A removed leader could not be restarted.
    if (member('n1').leader === 'n4') await run(member('n4').node.transferLeadership('n1'));
    await interrupted((members) => members.remove('n4'));
    expect(await agreed()).toBeUndefined();
  });

  test.each(DELAYS_MS)(
    'report the outcome if the learner crashes %i ms after its promotion starts',
    async (delayMs) => {
      const { cluster, run, advance, member } = await virtualCluster(testCluster);
      const { members } = member('n1');
      await run(members.add('n4', 'n4', { learner: true }));
      await run(cluster.restart('n4'));
      const expected = members.promote('n4').then(
        () => 'voter',
        (error) => (error.name === 'NotApplied' ? 'learner' : error.message),
      );
      await advance(delayMs);
      await run(cluster.crash('n4'));
      await advance(4_000);
      await run(cluster.restart('n4'));
      await advance(2_000);
      expect((await run(members.list()))[3]!.state).toBe(await run(expected));
    },
  );
});
