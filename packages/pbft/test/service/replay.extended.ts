import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FormatRange } from '@dsys/core/service/internal';
import { describeWith, OPENSSL } from '@dsys/machine-kit';
import { expect, test } from 'vitest';
import type { PbftMember } from '../../src/entry-points/service.ts';
import { endOf } from '../../src/ordering/slots.ts';
import { MEMBERS } from './directories.ts';
import { setUp } from './tcp-cluster.ts';

const EVENTUALLY = { timeout: 20_000 };
const EDITED = { commands: { add: (state: { count: number }) => (state.count += 10) } };
const closeAll = (members: PbftMember[]) => Promise.all(members.map((member) => member.close()));

async function afterTwoCalls(code = {}) {
  const { root, cluster: file, start, open } = await setUp();
  const cluster = { ...file, checkpointSlots: 8 };
  const startAll = (more = {}) => Promise.all(MEMBERS.map((id) => start(id, { cluster, ...more })));
  const members = await startAll(code);
  const db = await open('alice', { cluster });
  const path = join(root, 'n1/state-checksums.json');
  await db.call.add();
  const slot = Math.max(...members.map(({ node }) => node.status().executed));
  const savedIndex = () => JSON.parse(readFileSync(path, 'utf8')).checksums.at(-1).index;
  await expect.poll(savedIndex, EVENTUALLY).toBeGreaterThan(endOf(slot - 1));
  await db.call.add();
  const executed = () => new Set(members.map(({ node }) => node.status().executed));
  await expect.poll(() => executed().size, EVENTUALLY).toBe(1);
  await expect.poll(() => members.every(({ node }) => node.status().lag.entries === 0), EVENTUALLY).toBe(true);
  return { members, db, startAll, path, startOne: (more: object, id = 'n1') => start(id, { cluster, ...more }) };
}

describeWith([OPENSSL], 'a restart of all members', () => {
  test('with an edited command, accept or state is refused, and the old code starts again', async () => {
    const { members, db, startAll, startOne } = await afterTwoCalls();
    await closeAll(members);
    for (const edit of [EDITED, { accept: () => false }, { state: { count: 5 } }])
      await expect(startOne(edit)).rejects.toMatchObject({ name: 'StartupFailed', code: 'replay-mismatch' });
    // This edit changes only the last call, which a member executes once a quorum is back.
    const add = (state: { count: number }) => (state.count = 2 * state.count + 1);
    const starts = MEMBERS.map((id) => startOne({ commands: { add } }, id));
    // A member fails during its start if the others are back already, and otherwise afterwards.
    const error = await new Promise((resolve) => {
      for (const start of starts)
        start.then((member) => member.on('closed', (event) => resolve(event.error?.cause)), resolve);
    });
    expect(error).toMatchObject({ code: 'replay-mismatch' });
    await Promise.allSettled(starts.map(async (start) => (await start).close()));
    await startAll();
    expect(await db.call.add()).toBe(3);
  });

  test('with edited code succeeds after a backup', async () => {
    const { members, db, startAll } = await afterTwoCalls();
    await members[0]!.node.backup();
    await expect.poll(() => members.every(({ node }) => node.status().stable > 0), EVENTUALLY).toBe(true);
    await closeAll(members);
    await startAll(EDITED);
    expect(await db.call.add()).toBe(12);
  });

  test('with a new field in state is refused until a checkpoint has that field', async () => {
    const { members, db, startAll, startOne } = await afterTwoCalls();
    const checkpointAndClose = async (running: PbftMember[]) => {
      const { executed } = running[0]!.node.status();
      await running[0]!.node.backup();
      await expect.poll(() => running.every(({ node }) => node.status().stable >= executed), EVENTUALLY).toBe(true);
      await closeAll(running);
    };
    await checkpointAndClose(members);

    const withField = { state: { count: 0, next: 1 }, commands: { add: (state: { next: number }) => state.next++ } };
    const message = expect.stringContaining('`state.next ??= 1;`');
    for (let start = 0; start < 2; start++) {
      await expect(startOne(withField)).rejects.toMatchObject({
        name: 'StartupFailed',
        code: 'field-missing',
        message,
      });
    }

    const adding = await startAll({ commands: { add: (state: { next?: number }) => (state.next ??= 1) } });
    await db.call.add();
    await expect.poll(() => new Set(adding.map(({ node }) => node.status().executed)).size, EVENTUALLY).toBe(1);
    await checkpointAndClose(adding);
    await startAll(withField);
    expect(await db.call.add()).toBe(1);
  });

  test('repairs a command that made the state unserializable before transactions', async () => {
    const add = (state: { count: number }) => Object.assign(state, ++state.count === 2 && { add }).count;
    const { members, db, startAll } = await afterTwoCalls({ commands: { add }, maxFormatVersion: new FormatRange(4) });
    await closeAll(members);
    await startAll();
    expect(await db.call.add()).toBe(3);
  });

  test('ignores a torn checksum file', async () => {
    const { members, db, startAll, path } = await afterTwoCalls();
    await closeAll(members);
    writeFileSync(path, readFileSync(path).subarray(0, -30));
    await startAll();
    expect(await db.call.add()).toBe(3);
  });
});
