/** The logs that `edge-case-writer.ts` has written replay by the rules of their format level. */
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { describe, expect, test } from 'vitest';
import { connectToPbft, replicateOnPbft } from './api.ts';
import { FOUR, NO_TIMEOUT_MS, THREE, until } from './clusters-0.0.0-beta.ts';
import { PROTOCOLS, REPLICATE } from './clusters-0.1.0.ts';
import { contentsOfEdgeCases, edgeCases } from './clusters-0.12.0.ts';
import { FORMAT_LEVEL, PBFT_VERSION } from './levels.ts';
import type { ReleasedData } from './released-data.ts';
import { NAMES } from './standard-clusters.ts';

/**
 * Returns code whose failing command has the effect of the other rules on instances. Its replay shows that the checksums cover
 * such a change.
 *
 * @param hasFullUndo - Whether the log's own rules undo the changes to instances.
 */
function withOtherRules(hasFullUndo: boolean): ReturnType<typeof edgeCases> {
  const definition = edgeCases();
  const { changeInstances } = definition.commands;
  definition.commands.changeInstances = (state, key, isFailing) => {
    if (isFailing && !hasFullUndo) throw new Error('on purpose');
    changeInstances(state, key, false);
    if (isFailing) state.seen.pop();
  };
  return definition;
}

/** `levels` and `versions` end the names of the samples, such as `7` or `7-to-8`. */
export function testEdgeCases(data: ReleasedData, levels: readonly string[], versions: readonly string[]): void {
  const { closedLater, dirOf, optionsOf, recorded, unpackCluster } = data;

  describe.each(PROTOCOLS.flatMap((protocol) => levels.map((level) => ({ protocol, level }))))(
    'a log of $protocol at level $level',
    ({ protocol, level }) => {
      const sample = `${protocol}-edge-cases-level-${level}`;
      const { replayData } = { raft, paxos }[protocol];

      test('replays to the recorded state and checksums, which other rules would not match', async () => {
        await unpackCluster(sample);

        const replay = await replayData({ path: dirOf('n1'), definition: edgeCases() });
        expect(contentsOfEdgeCases(replay.state)).toEqual(await recorded(`${sample}/contents`));
        expect(replay.unverifiedCommands).toBe(0);

        await expect(replayData({ path: dirOf('n1'), definition: withOtherRules(Number(level) >= 8) })).rejects.toThrow(
          'checksum',
        );
      });

      test('opens whole without n1, and keeps its state after the rise to the newest level', async () => {
        await unpackCluster(sample);
        const contents = await recorded(`${sample}/contents`);
        const start = (id: string) =>
          REPLICATE[protocol]({ ...edgeCases(), ...optionsOf(NAMES[protocol], id, THREE) }).then(closedLater);

        const members = await Promise.all([start('n2'), start('n3')]);
        for (const member of members) expect(await member.query.contents(), member.id).toEqual(contents);

        const n1 = await start('n1');
        await until(() => n1.status().formatLevel.active === FORMAT_LEVEL);
        await expect(n1.call.deposit(1, true)).rejects.toThrow('on purpose');
        await n1.checkState();
        for (const member of [n1, ...members]) expect(await member.query.contents(), member.id).toEqual(contents);
      });
    },
  );

  describe.each(versions)('a log of PBFT at version %s', (version) => {
    const sample = `pbft-edge-cases-version-${version}`;
    function own(name: string) {
      const { dir, log } = optionsOf(NAMES.pbft, name, []);
      return { cluster: dirOf('cluster.json'), dir, log };
    }
    function start(id: string, definition = edgeCases()) {
      const options = { accept: () => true, nodeOptions: { threads: 0 } };
      return replicateOnPbft({ ...definition, ...own(id), ...options }).then(closedLater);
    }

    // A member stops if its replay differs from the checksums in its directory.
    test('opens whole without n1, and keeps its state after the rise to the newest version', async () => {
      await unpackCluster(sample);
      const contents = await recorded(`${sample}/contents`);

      const members = await Promise.all(FOUR.slice(1).map((id) => start(id)));
      const bob = closedLater(
        await connectToPbft({ definition: edgeCases(), ...own('bob'), timeoutMs: NO_TIMEOUT_MS }),
      );
      expect(await bob.query.contents()).toEqual(contents);

      members.push(await start('n1'));
      await until(() => members.every(({ formatVersion }) => formatVersion === PBFT_VERSION));
      await expect(bob.call.deposit(1, true)).rejects.toThrow('on purpose');
      expect(await bob.query.contents()).toEqual(contents);
      for (const member of members) expect(member.health().live, member.id).toBe(true);
    });

    test('has checksums that other rules would not match', async () => {
      await unpackCluster(sample);
      await expect(start('n1', withOtherRules(Number(version) >= 6))).rejects.toMatchObject({
        code: 'replay-mismatch',
      });
      data.takeErrors(); // The member logs why it has stopped.
    });
  });
}
