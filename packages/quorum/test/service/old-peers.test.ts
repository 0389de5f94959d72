/** Members that meet a member whose release is too old. */
import { expect, test } from 'vitest';
import { failure } from './cluster.js';
import { scenario } from './scenario.js';

/** The highest wire version of release 0.7. */
const OLD = 6;
const TOO_OLD = failure('StartupFailed', 'peer-too-old', '"n3" runs a release that is too old');

test('a member does not restart while a peer is too old, and does once that peer is stopped', async () => {
  const s = scenario();
  await s.startAll();
  await s.run(s.db('n1').put('key', 'value'));
  s.maxWireVersions.n3 = OLD;
  await expect(s.run(s.start('n1'))).rejects.toMatchObject(TOO_OLD);

  await s.run(s.crash('n3'));
  const db = await s.run(s.start('n1'));
  expect(await s.run(db.get('key'))).toBe('value');
});

test.each([
  ['creates no store with', false],
  ['does not join', true],
])('a node on an empty disk %s a peer that is too old, and writes nothing', async (_, isRunning) => {
  const s = scenario();
  if (isRunning) await s.startAll();
  await s.wipe('n1');
  s.maxWireVersions.n3 = OLD;
  if (!isRunning) s.start('n3').catch(() => undefined);
  await expect(s.run(s.start('n1'))).rejects.toMatchObject(TOO_OLD);
  expect(s.disks.get('n1')!.load().records).toEqual([]);
});

test('a peer that returns with an old release causes a warning, until it is upgraded', async () => {
  const s = scenario();
  const warnings = () =>
    s
      .member('n1')
      .health()
      .warnings.filter(({ code }) => code === 'peer-too-old');
  await s.startAll();
  await s.run(s.crash('n3'));
  await s.until(() => s.member('n1').list()[2]!.isDown);
  await s.advance(1_000);

  s.maxWireVersions.n3 = OLD;
  await s.run(s.start('n3'));
  await s.until(() => warnings().length > 0);
  expect(warnings()).toEqual([{ code: 'peer-too-old', detail: expect.stringContaining('0.11.10 first') }]);
  expect(s.member('n1').health().ready).toBe(true);

  delete s.maxWireVersions.n3;
  await s.until(() => warnings().length === 0);
});
