/** Digests in real data directories, after `kill -9`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { defineService } from '@dsys/core/service';
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { describe, expect, test } from 'vitest';
import { setup } from './tcp-cluster.ts';

const PROGRAM = `
  const { protocol, isShard, dir, members, isWriting } = JSON.parse(process.argv[1]);
  const options = { name: 'billing', id: 'n1', dir, create: 'if-all-empty', checkIntervalMs: 0, log() {} };
  const stamp = (value) => void (value.hour = new Date(0).getHours());

  async function run() {
    if (isShard) {
      const { defineSharded, replicateShard, connectSharded } = await import('@dsys/' + protocol + '/shards');
      const queries = { hour: ([value]) => value.hour };
      const definition = defineSharded({ initial: () => ({ hour: -1 }), commands: { stamp: ([value]) => stamp(value) }, queries });
      await replicateShard(definition, { ...options, shards: [members], shard: 0 });
      const db = await connectSharded(definition, { name: 'billing', shards: [members], log() {} });
      return isWriting ? db.at('key').stamp() : db.at('key').hour();
    }
    const { replicate } = await import('@dsys/' + protocol + '/service');
    const db = await replicate({ ...options, members, state: { hour: -1 }, commands: { stamp } });
    return isWriting ? db.call.stamp() : db.read((state) => state.hour);
  }

  const outcome = await run().catch((error) => error.message);
  process.stdout.write(String(outcome), () => process.kill(process.pid, 'SIGKILL'));
`;

describe.each([
  ['raft', raft],
  ['paxos', paxos],
])('%s', (protocol, { replayData }) => {
  /** Acknowledges a call in Tokyo. `run` starts the member again, and kills it as soon as it has an outcome. */
  async function afterCall(isShard: boolean) {
    const { root, members } = await setup({});
    const dir = join(root, 'n1');
    async function run(TZ: string, isWriting = false): Promise<string> {
      const job = JSON.stringify({ protocol, isShard, dir, members: { n1: members.n1 }, isWriting });
      const child = spawn(process.execPath, ['--input-type=module', '--eval', PROGRAM, job], {
        cwd: import.meta.dirname,
        env: { ...process.env, TZ },
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      const [output] = await Promise.all([text(child.stdout), once(child, 'exit')]);
      return output;
    }
    expect(await run('Asia/Tokyo', true)).toBe('undefined');
    return { dir, run };
  }

  test.each([false, true])('another time zone is refused, and the first still starts (shard: %s)', async (isShard) => {
    const { run } = await afterCall(isShard);
    expect(await run('UTC')).toMatch(/A call of "stamp".*time zone.*"Divergence and repair"\.$/);
    expect(await run('Asia/Tokyo')).toBe('9');
  });

  test('a file that can be neither read nor written fails no start and no call', async () => {
    const { dir, run } = await afterCall(false);
    rmSync(join(dir, 'digests'));
    mkdirSync(join(dir, 'digests'));
    expect(await run('Asia/Tokyo', true)).toBe('undefined');
    expect(await run('Asia/Tokyo')).toBe('9');
  });

  test('replayData verifies the calls after the latest check by their digests', async () => {
    const { dir } = await afterCall(false);
    const replay = (hour: number) => {
      const definition = defineService({ state: { hour: -1 }, commands: { stamp: (state) => (state.hour = hour) } });
      return replayData({ path: dir, definition });
    };
    expect(await replay(9)).toMatchObject({ commands: 1, unverifiedCommands: 0 });
    await expect(replay(0)).rejects.toMatchObject({
      code: 'replay-mismatch',
      message: expect.stringMatching('"stamp"'),
    });
  });
});
