/** `replayData` on the directories and backups of release 0.1.0. */
import { mkdtempDisposableSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { describe, expect, onTestFinished, test } from 'vitest';
import { extractCluster, frozenFile } from './archive.ts';
import { ledgerWith, PROTOCOLS, toJson } from './clusters-0.1.0.ts';

const contentsOf = (name: string) => frozenFile('0.1.0', name);
const recorded = (name: string) => JSON.parse(contentsOf(`${name}.json`).toString());
const timesIn = (folder: string) =>
  readdirSync(folder, { recursive: true }).map((name) => [name, statSync(join(folder, String(name))).mtimeMs]);

/** Returns the path of a copy of a backup, or of the directory of n1. */
async function copyOf(name: string): Promise<string> {
  const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'replay-data-'));
  onTestFinished(remove);
  if (name.endsWith('.backup')) writeFileSync(join(folder, 'n1'), contentsOf(name));
  else await extractCluster('0.1.0', name, folder);
  return join(folder, 'n1');
}

describe.each(PROTOCOLS)('replayData on %s', (protocol) => {
  const { replayData } = { raft, paxos }[protocol];
  const deployed = ledgerWith(1, 2, 3);

  test.each([
    ['versions', 3],
    ['rollback', 1],
  ])('the directory "%s" gives the recorded state, and does not change', async (name, deposit) => {
    const path = await copyOf(`${protocol}-${name}`);
    const before = timesIn(path);
    const replay = await replayData({ path, definition: deployed, deployed });
    expect(toJson(replay.state)).toEqual(recorded(`${protocol}-${name}`));
    expect(replay).toMatchObject({ release: { commands: { deposit } }, unverifiedCommands: 0 });
    expect(timesIn(path)).toEqual(before);
  });

  test('an edited or missing version is reported', async () => {
    const path = await copyOf(`${protocol}-versions`);
    await expect(replayData({ path, definition: ledgerWith(1, 2, 4) })).rejects.toThrow(/checksums.*ran: .*deposit/);
    await expect(replayData({ path, definition: ledgerWith(1, 2) })).rejects.toThrow('version 3 of the command');
  });

  test('a backup is migrated, unless the code lacks its version or the migration throws', async () => {
    const name = `${protocol}-versions.backup`;
    const path = await copyOf(name);
    const definition = raft.defineService({
      stateVersion: 2,
      previous: deployed,
      migrate: ({ balance }) => [balance],
      discards: { 2: ['state'] },
      state: [0],
      commands: {},
    });
    expect((await replayData({ path, definition })).state).toEqual([recorded(name).balance]);
    await expect(replayData({ path, definition: ledgerWith(1) })).rejects.toMatchObject({
      code: 'unsupported-version',
    });
    const broken = { ...definition, migrate: () => JSON.parse('') };
    await expect(replayData({ path, definition: broken })).rejects.toThrow('cannot be migrated to version 2');
  });

  test('the data of the other protocol is rejected', async () => {
    const other = protocol === 'raft' ? 'paxos' : 'raft';
    for (const name of [`${other}-versions`, `${other}-versions.backup`])
      await expect(replayData({ path: await copyOf(name), definition: deployed })).rejects.toThrow(
        /raft|paxos|backup/i,
      );
  });
});
