/** Tests of the samples that every release since 0.12.0 has written in the same way. */
import { parseRun, replayService } from '@dsys/sim';
import { describe, expect, test } from 'vitest';
import { connectToPbft, replicateOnPbft } from './api.ts';
import { frozenFile } from './archive.ts';
import { NO_TIMEOUT_MS, THREE, until } from './clusters-0.0.0-beta.ts';
import { PROTOCOLS, REPLICATE, restoreService } from './clusters-0.1.0.ts';
import { HOLDS, REGISTER } from './clusters-0.12.0.ts';
import { testData } from './data-tests-0.8.0.ts';
import { useReleasedData } from './released-data.ts';
import { pbftClusterIn } from './released-pbft.ts';
import type { Release } from './releases.ts';
import { testSafetyMark } from './safety-mark-tests.ts';
import { NAMES, PBFT_LIST, pbftMemberOf } from './standard-clusters.ts';

export function testSamplesOf012(release: Release): void {
  describe('the samples of 0.8.0', () => testData(release));

  describe('a safety mark', () => testSafetyMark(release));

  describe.each(PROTOCOLS)('a paused alarm on %s', (protocol) => {
    const { backup, closedLater, dirOf, optionsOf, unpackCluster } = useReleasedData(release);
    const start = (options: ReturnType<typeof optionsOf>) =>
      REPLICATE[protocol]({ ...HOLDS, ...options }).then(closedLater);

    async function expectPaused(member: Awaited<ReturnType<typeof start>>): Promise<void> {
      await member.call.hold('A2');
      expect(member.health().warnings.map(({ code }) => code)).toContain('alarm-paused');
      expect(await member.query.seats()).toEqual(['A1', 'A2']);

      await member.resumeAlarm();
      await until(async () => (await member.query.seats()).length === 0);
    }

    test.each(['log', 'snapshot'])('stays paused in a %s without n1, until it is resumed', async (form) => {
      await unpackCluster(`${protocol}-paused-alarm-${form}`);
      const [n2] = await Promise.all(['n2', 'n3'].map((id) => start(optionsOf(NAMES[protocol], id, THREE))));
      await expectPaused(n2!);
    });

    test('stays paused in a restored backup, until it is resumed', async () => {
      await restoreService(protocol, backup(`${protocol}-paused-alarm.backup`), dirOf('n1'));
      await expectPaused(await start(optionsOf(`${protocol}-restored`, 'n1', ['n1'])));
    });
  });

  describe('PBFT', () => {
    const data = useReleasedData(release);
    const { own, restore } = pbftClusterIn(data);

    test('state-paths.json lets a member refuse a new field that its checkpoint lacks', async () => {
      await data.unpackCluster('cluster-pbft');
      const { cluster, ...n2 } = own('n2');
      const starting = replicateOnPbft({ ...pbftMemberOf(cluster), ...n2, state: { items: [], total: 0 } });
      await expect(starting.then(data.closedLater)).rejects.toMatchObject({ code: 'field-missing' });
      data.takeErrors(); // The member logs why it has stopped.
    });

    test('a backup restores, and accepts a write', async () => {
      const cluster = await restore('cluster-pbft');
      const start = (id: string) => replicateOnPbft({ ...pbftMemberOf(cluster), ...own(id, cluster) });
      await Promise.all(cluster.replicas.map(({ id }) => start(id).then(data.closedLater)));

      const options = { definition: PBFT_LIST, ...own('bob', cluster), timeoutMs: NO_TIMEOUT_MS };
      const bob = data.closedLater(await connectToPbft(options));
      await bob.call.add('new');
      expect(await bob.query.list()).toEqual([...(await data.recorded<string[]>('pbft.backup')), 'new']);
    });
  });

  test('a saved run loads with its trace, and replays to its digest', async () => {
    const saved = `${frozenFile(release, 'run.json')}`;
    const run = parseRun(saved);
    expect(run).toEqual(JSON.parse(saved));
    expect(run).toMatchObject({ version: 2, release: release, trace: expect.any(Array) });
    expect(await replayService(REGISTER, run)).toMatchObject({ mismatch: null, isVerified: true });
  });
}
