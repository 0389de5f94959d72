/** A release that adds a field to `state` without a migration. `ordinary-mistakes.extended.ts` follows the printed remedy. */
import { ManualClock } from '@dsys/core/driver';
import { defineService } from '@dsys/core/service';
import { rehearseUpgrade } from '@dsys/raft/service-testing';
import { expect, test } from 'vitest';
import { deployment, MANUAL, unsupported } from './deployment.js';
import { PROTOCOL_NAMES } from './scenario.js';
import { IDS, virtualTime } from './virtual-cluster.js';

const before = defineService({
  state: { coupon: 5 } as { coupon?: number; next?: number },
  commands: { redeem: (shop) => delete shop.coupon, number: (shop, next: number) => (shop.next = next) },
});
const after = defineService({
  state: { ...before.state, next: 1 },
  commands: { ...before.commands, invoice: (shop) => (shop.next = (shop.next ?? 0) + 1) },
});
const migrating = (migrate: (shop: object) => object) => ({ ...after, stateVersion: 2, previous: before, migrate });
const ONE = ['n1'];

async function shop(options: object = { ids: ONE }, protocol: (typeof PROTOCOL_NAMES)[number] = 'Raft') {
  const s = await deployment(protocol, { ...before, ...options });
  const call = () => s.member('n1').as(after).call;
  const warnings = () => s.health('n1').warnings.filter(({ code }) => code === 'field-missing');
  return {
    ...s,
    call,
    invoice: () => s.run(call().invoice()),
    expectHeld: () => expect(s.run(call().invoice())).rejects.toMatchObject(unsupported('is not active yet')),
    warning: () => warnings()[0]?.detail,
  };
}

test.each(PROTOCOL_NAMES)('on %s, new commands wait for activate(), and active ones continue', async (protocol) => {
  const s = await shop({}, protocol);
  await s.snapshot();
  await s.deploy(after);
  await s.expectHeld();
  expect(await s.run(s.call().redeem())).toBe(true);
  await s.advance(200);
  expect(s.warning()).toMatch(/lacks state.next, because.*held back.*state.next \?\?= 1;.*call activate/);
  expect(s.logs.filter((line) => line.includes('lacks state.next'))).toHaveLength(3);
  const reason = expect.stringContaining('without a migration');
  expect((await s.release()).waitingFor).toEqual(IDS.map((id) => ({ id, reason })));
  await s.run(s.member('n2').activate());
  await s.advance(500);
  expect([s.warning(), (await s.release()).activation]).toEqual([undefined, 'automatic']);
  await s.deploy(after, ONE);
  expect([s.warning(), await s.invoice()]).toEqual([undefined, 1]);
});

test('the release is activated once a command has created the field', async () => {
  const s = await shop();
  await s.deploy(after, ONE);
  await s.run(s.call().number(10));
  await s.advance(300);
  expect([s.warning(), await s.invoice()]).toEqual([undefined, 11]);
});

test('activate() also accepts a field that comes without a new command', async () => {
  const s = await shop();
  await s.deploy({ state: after.state }, ONE);
  expect([s.warning(), (await s.release()).waitingFor]).toEqual([expect.stringContaining('state.next'), []]);
  await s.run(s.member('n1').activate());
  await s.advance(200);
  expect(s.warning()).toBeUndefined();
});

test('a field that a command has deleted is not missing, even after a canary without it', async () => {
  const s = await shop(MANUAL);
  await s.run(s.call().redeem());
  await s.deploy({ state: {} }, ONE);
  await s.run(s.member('n1').activate());
  await s.deploy(before, ONE);
  expect(s.warning()).toBeUndefined();
});

test('a canary cannot record its field', async () => {
  const s = await shop({});
  await s.deploy({ state: after.state }, ONE);
  await s.run(s.member('n1').activate());
  await s.deploy(after, ONE);
  expect(s.health('n1').warnings).toMatchObject([{ code: 'field-missing' }]);
  await s.deploy(after, ['n2', 'n3']);
  await s.expectHeld();
});

test('the record survives a restore from a backup', async () => {
  const s = await shop();
  const restored = await s.restore(await s.backUp('n1'), 'restored');
  await s.deploy({ ...after, ...restored }, ONE);
  await s.expectHeld();
});

test('a cluster that starts at a higher format level has its record as soon as it is ready', async () => {
  const s = await shop({ stateVersion: 2 });
  await s.run(Promise.all(IDS.map((id) => s.start(id, after))));
  await s.expectHeld();
});

test('a migration that forgets a new field is held until activate()', async () => {
  const s = await shop({});
  await s.run(s.call().redeem());
  await s.deploy(migrating((state) => state));
  await s.expectHeld();
  expect(s.warning()).toMatch(/migrate lacks state.next, which.*held back.*db.read rejects/);
  expect((await s.release()).waitingFor.map(({ id }) => id)).toEqual(IDS);
  await expect(s.run(s.member('n1').read(() => 1))).rejects.toThrow('migrate lacks state.next');
  await s.run(s.member('n2').activate());
  await s.advance(500);
  expect([s.warning(), (await s.release()).activation, await s.invoice()]).toEqual([undefined, 'automatic', 1]);
});

test('a field that a replayed command has turned into NaN is still missing', async () => {
  const s = await shop();
  await s.run(s.call().number(Number.NaN));
  await s.deploy(after, ONE);
  expect(s.logs.join()).toContain('lacks state.next (now NaN)');
  await s.expectHeld();
});

test('keys that differ between the members neither hold a release nor hide a missing field', async () => {
  const s = await shop({});
  for (const id of IDS) await s.deploy({ ...after, state: { ...after.state, [id]: 1 } }, [id]);
  await s.advance(300);
  expect(s.warning()).toContain('lacks state.next, because');
  await s.expectHeld();
  await s.run(s.call().number(10));
  await s.advance(500);
  expect([s.warning(), await s.invoice()]).toEqual([undefined, 11]);
});

test('a release stays held while a deployment renames its missing field', async () => {
  const s = await shop({});
  await s.deploy(after);
  for (const id of IDS) {
    await s.advance(500);
    await s.deploy({ ...after, state: { ...before.state, following: 1 } }, [id]);
  }
  await s.expectHeld();
});

test('a release stays held if a member restarts with its old code while a missing field is renamed', async () => {
  const s = await shop({});
  await s.deploy(after);
  await s.deploy({ ...after, state: { ...before.state, following: 1 } }, ['n1', 'n2']);
  await s.deploy(after, ['n3']);
  await s.expectHeld();
});

test('a renamed field is reported on a canary without new commands', async () => {
  const s = await shop({});
  await s.deploy({ state: { voucher: 5 } }, ONE);
  expect(s.warning()).toContain('lacks state.voucher');
});

test('a field that replaces another is reported on a canary with new commands', async () => {
  const s = await shop({});
  await s.deploy({ ...after, state: { next: 1 } }, ONE);
  expect(s.warning()).toContain('held back');
});

test('the result of an intermediate migration is not compared with the newest state', async () => {
  const s = await shop(MANUAL);
  const second = { ...migrating((state) => state), state: before.state };
  await s.deploy(second);
  await s.deploy({ ...after, stateVersion: 3, previous: second, migrate: () => ({ ...after.state }) }, ONE);
  await s.run(s.member(s.leader()).node.transferLeadership('n1'));
  expect(await s.run(s.member('n1').activate())).toMatchObject({ stateVersion: 2 });
  expect(s.warning()).toBeUndefined();
});

test('a member starts although its paths exceed maxCommandBytes', async () => {
  const s = await shop({ ids: ONE, maxCommandBytes: 1_024 });
  await s.deploy({ ...after, state: Object.fromEntries(Array.from({ length: 200 }, (_, i) => [`k${i}`, 0])) }, ONE);
  expect(s.warning()).toContain('state.k9 and 190 more');
  await s.expectHeld();
});

test.each([
  ["cluster's state lacks state.next", after],
  ['migrate lacks state.coupon', migrating(() => ({ next: 1 }))],
])('a rehearsal fails if the %s', async (message, to) => {
  const clock = new ManualClock();
  const rehearsal = rehearseUpgrade({ from: before, to, clock, oldCalls: () => undefined });
  await expect(virtualTime(clock, []).run(rehearsal)).rejects.toThrow(message);
});

test('a new text field that an edited command has appended to is reported, and the printed statement repairs it', async () => {
  const s = await shop({ ids: ONE, checkIntervalMs: 0 });
  await s.run(s.call().redeem());
  const commands = { ...before.commands, redeem: (shop) => (shop.trail += '+') };
  await s.deploy({ state: { ...before.state, trail: '' }, commands }, ONE);
  expect(s.warning()).toContain('lacks state.trail (now a text with "undefined")');

  const repair = new Function('state', /migrate\(state\) \{(.*)\}`/.exec(s.warning())[1]);
  expect(repair({ trail: 'undefined+' })).toEqual({ trail: '+' });
});

test('a text with "undefined" is not reported if the log has recorded the field', async () => {
  const notes = { state: { note: '' }, commands: { number: (shop, note) => (shop.note = note) } };
  const s = await shop({ ...notes, ids: ONE });
  await s.run(s.call().number('undefined behaviour'));
  await s.deploy(notes, ONE);
  expect(s.warning()).toBeUndefined();
});

test('once a held release gets its migration, only the members without the migration are obstacles', async () => {
  const s = await shop({ ids: ['n1', 'n2'] });
  await s.deploy(after, ['n1', 'n2']);
  await s.deploy(
    migrating((shop) => ({ ...shop, next: 1 })),
    ONE,
  );
  expect((await s.release()).waitingFor).toEqual([{ id: 'n2', reason: 'lacks state version 2' }]);
});
