import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { Bundles } from '@dsys/machine-kit';
import { expect, onTestFinished, test } from 'vitest';
import { startBank } from './shard-cluster.ts';
import type { ImporterOptions } from './shard-importer.ts';

const KEYS = 200_000;
const TIMEOUT_MS = 120_000;
const keysFrom = (first: number) => Array.from({ length: 100 }, (_, i) => `account-${first + i}`);

test.skipIf(process.platform !== 'linux')(
  '200,000 keys move from two shards to three, although the importer and a whole shard are killed (needs Linux)',
  { timeout: 900_000 },
  async () => {
    const from = await startBank([], 'bank', ['a', 'b']);
    const small = from.db.with({ timeoutMs: TIMEOUT_MS });
    const issued: number[] = [];
    for (let first = 0; first < KEYS; first += 2_000) {
      const calls = Array.from({ length: 20 }, (_, i) => small.at(...keysFrom(first + 100 * i)).stamp());
      issued.push(...(await Promise.all(calls)));
    }
    const to = await startBank([], 'bank2');
    const large = to.db.with({ timeoutMs: TIMEOUT_MS });
    const options: ImporterOptions = {
      from: { ...from.service, timeoutMs: TIMEOUT_MS },
      to: { ...to.service, timeoutMs: TIMEOUT_MS },
    };
    const argv = new Bundles(import.meta.dirname, ['shard-importer.ts']).argv('shard-importer.ts');
    async function runImporter(killAtKeys = Number.POSITIVE_INFINITY) {
      const child = spawn(process.execPath, [...argv, JSON.stringify(options)], {
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      onTestFinished(() => void child.kill('SIGKILL'));
      let last = { keys: 0, skippedKeys: 0 };
      for await (const line of createInterface(child.stdout)) {
        last = JSON.parse(line);
        if (last.keys >= killAtKeys) child.kill('SIGKILL');
      }
      return last;
    }

    await runImporter(KEYS / 2);
    await expect(small.at('account-0').stamp()).rejects.toThrow('frozen');
    await expect(large.at('account-0').lists()).rejects.toThrow('import has not ended');
    await Promise.all(to.layout[1]!.map((id) => to.system.kill(id)));
    await to.system.recover();
    const startMs = performance.now();
    const { keys, skippedKeys } = await runImporter();
    console.log(
      `The second attempt skipped ${skippedKeys} keys, and took ${Math.round(performance.now() - startMs)} ms.`,
    );
    expect(keys).toBe(KEYS);
    expect(skippedKeys).toBeGreaterThan(KEYS / 4);

    const correct = new Set<string>();
    for await (const page of large.export())
      for (const [key, { list }] of page)
        if (String(list) === String(issued[Math.floor(Number(key.split('-')[1]) / 100)])) correct.add(key);
    expect(correct.size).toBe(KEYS);
    const later = await Promise.all(keysFrom(0).map((key) => large.at(key).stamp()));
    expect(Math.min(...later)).toBeGreaterThan(Math.max(...issued));
  },
);
