/**
 * The rules of transactions depend on the format level. At the latest release's level, the current code must follow that
 * release's rules, also for commands that depend on their details.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { describe, expect, onTestFinished, test } from 'vitest';
import { freeAddresses } from './addresses.js';
import { apis, type Version } from './apis.js';
import { frozenFile } from './archive.js';
import { NO_TIMEOUT_MS, THREE, until } from './clusters-0.0.0-beta.js';
import { PROTOCOLS } from './clusters-0.1.0.js';
import { callEdgeCases, edgeCases } from './clusters-0.12.0.js';
import { FORMAT_LEVEL } from './levels.js';
import { LATEST, RELEASED_LEVEL } from './releases.js';
import { createLog } from './rolling-upgrade.js';
import { replicateOf } from './upgrade-tests.js';

const outcomesOf = (sample: string): string[] => JSON.parse(`${frozenFile(LATEST, `${sample}/outcomes.json`)}`);

/** Whether each call failed. A member may add advice to the text of an error. */
const failuresIn = (outcomes: readonly string[]): string[] =>
  outcomes.map((text) => text.replace(/(Failed):.*/s, '$1'));

function closedLater<T extends { close(): Promise<void> }>(resource: T): T {
  onTestFinished(() => resource.close());
  return resource;
}

/** Stops a member without the snapshot that `close()` takes, so that its next start replays the whole log. */
async function stopAbruptly(member: { readonly node: { close(): Promise<void> }; close(): Promise<void> }) {
  await member.node.close();
  await member.close();
}

describe.each(PROTOCOLS)('replicate() on %s', (protocol) => {
  const expected = failuresIn(outcomesOf(`${protocol}-edge-cases-level-${RELEASED_LEVEL}`));

  async function setUp(ids: readonly string[]) {
    const [folder, members] = [newFolder('released-transactions-'), await freeAddresses(ids)];
    for (const id of ids) await createLog('released', join(folder, id));

    const common = { name: 'edges', members, create: 'if-all-empty', timeoutMs: NO_TIMEOUT_MS, log() {} } as const;
    function start(id: string, version: Version, options = {}) {
      const own = { ...edgeCases(apis[version]), id, dir: join(folder, id) };
      return replicateOf(apis[version], protocol)({ ...common, ...own, ...options }).then(closedLater);
    }
    return { folder, start };
  }

  test.each([
    ['current', 'released', 'released'],
    ['released', 'current', 'current'],
  ] as const)("founders that are %s, %s and %s serve by the release's rules, and agree", async (...versions) => {
    const { start } = await setUp(THREE);
    const members = await Promise.all(THREE.map((id, i) => start(id, versions[i]!)));
    const n1 = members[0]!;

    expect(failuresIn(await callEdgeCases(n1.call, true))).toEqual(expected);
    await n1.checkState();
    const contents = await n1.query.contents();
    expect(contents).toMatchObject({ account: { balance: 1_201 } });
    for (const member of members) {
      expect(await member.query.contents(), member.id).toEqual(contents);
      expect(member.status().formatLevel.active, member.id).toBe(RELEASED_LEVEL);
    }
  });

  test('the release replays a log that the current code has written at its level', async () => {
    const { start } = await setUp(['n1']);
    const current = await start('n1', 'current', { maxFormatLevel: RELEASED_LEVEL });
    expect(failuresIn(await callEdgeCases(current.call, true))).toEqual(expected);
    const contents = await current.query.contents();
    await current.checkState();
    await stopAbruptly(current);

    // A sole member whose replay differs from a recorded checksum refuses to start.
    expect(await (await start('n1', 'released')).query.contents()).toEqual(contents);
  });

  test.each(['log', 'snapshot'])('after the rise, the release refuses the %s, and leaves it intact', async (form) => {
    const { folder, start } = await setUp(['n1']);
    const current = await start('n1', 'current');
    await until(() => current.status().formatLevel.active === FORMAT_LEVEL);
    await current.call.deposit(1, false);
    await (form === 'log' ? stopAbruptly(current) : current.close());

    await expect(start('n1', 'released')).rejects.toThrow(`this release supports only levels up to ${RELEASED_LEVEL}`);
    // The release may reject its start before it has unlocked the directory.
    await until(() => !existsSync(join(folder, 'n1', 'lock')));
    expect(await (await start('n1', 'current')).query.contents()).toMatchObject({ account: { balance: 1 } });
  });
});
