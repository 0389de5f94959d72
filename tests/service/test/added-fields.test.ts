/** A release that adds a field to `state` without a migration. `ordinary-mistakes.extended.ts` follows the printed remedy. */
import { ManualClock } from '@dsys/core/driver';
import { defineService } from '@dsys/core/service';
import { rehearseUpgrade } from '@dsys/raft/service-testing';
import { expect, test } from 'vitest';
import { deployment, MANUAL } from './deployment.ts';
import { PROTOCOL_NAMES } from './scenario.ts';
import { IDS, virtualTime } from './virtual-cluster.ts';

const before = defineService({
  state: { coupon: 5 } as Record<string, unknown>,
  commands: { remove: (shop, key: string) => delete shop[key], set: (shop, key: string, value) => (shop[key] = value) },
});
const after = defineService({
  state: { ...before.state, next: 1 },
  commands: { ...before.commands, invoice: (shop) => shop.next++ },
});
const ONE = ['n1'];

async function shop(options: object = { ids: ONE }, protocol: (typeof PROTOCOL_NAMES)[number] = 'Raft') {
  const s = await deployment(protocol, { ...before, ...options });
  const call = (via = 'n1') => s.member(via).as(after).call;
  return {
    ...s,
    call,
    invoice: () => s.run(call().invoice()),
    warnings: () => s.logs.filter((line) => line.includes('field-missing')),
    expectRefused: (changes: object, paths: string) =>
      expect(s.deploy(changes, ONE)).rejects.toMatchObject({
        name: 'StartupFailed',
        code: 'field-missing',
        message: expect.stringContaining(`lacks ${paths}, because`),
      }),
  };
}

test.each(PROTOCOL_NAMES)('on %s, a member is refused until a migration adds the field', async (protocol) => {
  const s = await shop({}, protocol);
  await s.snapshot();
  await s.expectRefused(after, 'state.next');
  await s.expectRefused(after, 'state.next');
  expect(await s.run(s.call('n2').remove('coupon'))).toBe(true);

  await s.deploy({ ...after, stateVersion: 2, previous: before, migrate: (old: object) => ({ ...old, next: 1 }) });
  expect([await s.invoice(), s.warnings()]).toEqual([1, []]);
});

test.each([
  ['state.limit', { coupon: 5, limit: 9 }],
  ['state["daily-limit"], state.sha256, state.v2Orders', { coupon: 5, 'daily-limit': 9, sha256: '', v2Orders: 0 }],
  ['the Set state.coupon', { coupon: new Set() }],
])('a member is refused for %s, which no command names, and the earlier code starts', async (paths, state) => {
  const s = await shop();
  await s.expectRefused({ state }, paths);
  await s.deploy(before, ONE);
  expect(await s.run(s.member('n1').read((all) => all))).toEqual(before.state);
});

test('a renamed field is refused if a command names it', async () => {
  await (await shop()).expectRefused({ ...after, state: { next: 1 } }, 'state.next');
});

test('a renamed field that no command names may be a generated key, so it only causes a warning', async () => {
  const s = await shop();
  await s.deploy({ state: { voucher: 5 } }, ONE);
  expect(s.warnings()).toEqual([expect.stringContaining('lacks state.voucher')]);
});

test('a field that a replayed command has turned into NaN is still missing', async () => {
  const s = await shop();
  await s.run(s.call().set('next', Number.NaN));
  await s.expectRefused(after, 'state.next (now NaN)');
});

test('a new text field that a replayed command has appended to is still missing', async () => {
  const s = await shop({ ids: ONE, checkIntervalMs: 0 });
  await s.run(s.call().remove('coupon'));
  s.storage('n1').disk.sideFiles = null; // The call's digest would refuse the edit first.
  const commands = { ...before.commands, remove: (shop) => (shop.trail += '+') };
  await s.expectRefused(
    { state: { ...before.state, trail: '' }, commands },
    'state.trail (now a text with "undefined")',
  );
});

test('the record survives a restore from a backup', async () => {
  const s = await shop();
  await s.expectRefused({ ...after, ...(await s.restore(await s.backUp('n1'), 'restored')) }, 'state.next');
});

test('a cluster that starts with a later state version has its record as soon as it is ready', async () => {
  await (await shop({ stateVersion: 2 })).expectRefused(after, 'state.next');
});

test('a rehearsal fails', async () => {
  const clock = new ManualClock();
  const rehearsal = rehearseUpgrade({ from: before, to: after, clock, oldCalls: () => undefined });
  await expect(virtualTime(clock, []).run(rehearsal)).rejects.toThrow("cluster's state lacks state.next");
});

test('a member starts with a new field that a command has created, also after its deletion', async () => {
  const s = await shop({ ids: ONE, ...MANUAL });
  await s.run(s.call().set('next', 10));
  await s.deploy(after, ONE);
  await s.run(s.call().remove('next'));
  await s.deploy(after, ONE);
  expect((await s.release()).pending).not.toBeNull();
});

test('a field that a command has deleted is not missing, even after a canary without it', async () => {
  const s = await shop(MANUAL);
  await s.run(s.call().remove('coupon'));
  await s.deploy({ state: {} }, ONE);
  await s.run(s.member('n1').activate());
  await s.deploy(before, ONE);
  expect(s.warnings()).toEqual([]);
});

test('a text with "undefined" is not reported if the log has recorded the field', async () => {
  const s = await shop({ state: { note: '' }, ids: ONE });
  await s.run(s.call().set('note', 'undefined behaviour'));
  await s.deploy({}, ONE);
  expect(s.warnings()).toEqual([]);
});

test.each([[ONE], [IDS]])('on %j, generated keys of any form neither refuse a start nor hide a field', async (ids) => {
  const withKey = (key: string) => ({ state: { [key]: 1, users: { [key]: { role: 'owner' } } } });
  const s = await shop({ ...withKey('monday'), ids });
  for (const key of ['tuesday', '2027-01-05', crypto.randomUUID(), '5']) await s.deploy(withKey(key), ids);
  await s.expectRefused({ ...after, state: { ...withKey('friday').state, next: 1 } }, 'state.next');
});

test('a release that adds a generated ID starts without a warning', async () => {
  const s = await shop();
  await s.deploy({ state: { ...before.state, '9b1deb4d-3b7d': {} } }, ONE);
  expect(s.warnings()).toEqual([]);
});

test('a generated key does not refuse the start after a restore', async () => {
  const s = await shop({ ids: ONE, state: { monday: 1 } });
  await s.deploy({ ...(await s.restore(await s.backUp('n1'), 'restored')), state: { tuesday: 1 } }, ONE);
  expect(await s.run(s.member('n1').read((all) => all))).toEqual({ monday: 1 });
});

test('a member starts although its paths exceed maxCommandBytes', async () => {
  const s = await shop({ ids: ONE, maxCommandBytes: 1_024 });
  await s.deploy({ state: Object.fromEntries(Array.from({ length: 200 }, (_, i) => [`id-${i}`, 0])) }, ONE);
  expect(s.health('n1').ready).toBe(true);
});
