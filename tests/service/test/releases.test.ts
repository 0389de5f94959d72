import { defineService } from '@dsys/core/service';
import { describe, expect, test } from 'vitest';
import { deployment, MANUAL, refusal, unsupported } from './deployment.ts';
import { depositV1, depositV2, first, withFee } from './ledger.ts';
import { PROTOCOL_NAMES } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

const atVersion = (deposit: number) => ({ stateVersion: 1, commands: { deposit } });
const VERSION_2 = 'version 2 of the command "deposit"';
const inEuros = { signature: 2, run: (state: { cents: number }, euros: number) => depositV1(state, 100 * euros) };
const euros = defineService({
  ...first,
  commands: { deposit: [depositV1, { ...inEuros, olderSignatures: { 1: depositV1 } }] },
});

describe.each(PROTOCOL_NAMES)('releases on %s', (protocol) => {
  test('a member without the active version is refused', async () => {
    const s = await deployment(protocol);
    await s.deploy(withFee);
    expect(await s.deposit(100)).toBe(99);
    await s.snapshot();
    await expect(s.deploy(first, ['n3'])).rejects.toMatchObject(refusal(VERSION_2));
    const renumbered = { commands: { deposit: [depositV2] } };
    await expect(s.deploy(renumbered, ['n3'])).rejects.toMatchObject(refusal("write 'retired'"));
    expect(await s.deposit(100)).toBe(198);
    await s.deploy(withFee, ['n3']);
    expect(await s.deposit(100, 'n3')).toBe(297);
  });

  test('an emptied disk during a rollout keeps the old version active', async () => {
    const s = await deployment(protocol, { isStarted: false });
    await s.run(Promise.all([s.start('n1', withFee), s.start('n2', withFee), s.start('n3')]));
    await s.wipe('n3');
    const n3 = s.startInBackground('n3');
    while (!n3.isReady) {
      expect(await s.deposit(0)).toBe(0);
      await s.advance(60);
    }
    expect(await s.release('n3')).toMatchObject({
      active: atVersion(1),
      waitingFor: [{ id: 'n3', reason: `lacks ${VERSION_2}` }],
    });
  });

  test('a new query has the same outcome through every member and client', async () => {
    const s = await deployment(protocol);
    const next = defineService({ ...first, queries: { isEmpty: (state) => state.cents === 0 } });
    const client = await s.connect();
    const callers = () => [client, ...IDS.map(s.member)].map((caller) => caller.as(next));
    await s.deploy(next, ['n3']);
    for (const { query } of callers())
      await expect(s.run(query.isEmpty())).rejects.toMatchObject(unsupported('not implemented by n1, n2.'));
    await s.deploy(next, ['n1', 'n2']);
    for (const { query } of callers()) expect(await s.run(query.isEmpty())).toBe(true);
  });

  test('with manual activation, every member can be rolled back until activate()', async () => {
    const s = await deployment(protocol, MANUAL);
    expect(await s.run(s.member('n2').activate())).toEqual(atVersion(1));
    await s.deploy(withFee);
    expect(await s.release()).toEqual({ ...MANUAL, active: atVersion(1), pending: atVersion(2), waitingFor: [] });
    expect(await s.deposit(100)).toBe(100);
    await s.deploy(first, ['n3']);
    await expect(s.run(s.member('n2').activate())).rejects.toThrow(`n3 lacks ${VERSION_2}`);
    await s.deploy({ ...withFee, activation: 'automatic' }, ['n3']);
    expect(await s.deposit(100)).toBe(200);
    const results = await s.run(Promise.all(IDS.map((id) => s.member(id).activate())));
    expect(results).toEqual(IDS.map(() => atVersion(2)));
    expect(await s.deposit(100)).toBe(299);
  });

  test('a version can be retired once a snapshot covers its last call', async () => {
    const s = await deployment(protocol);
    const retired = { commands: { deposit: ['retired', depositV2] } };
    await s.deposit(100);
    await s.deploy(withFee);
    await expect(s.deploy(retired, ['n3'])).rejects.toMatchObject({ cause: refusal('version 1 of the command') });
    await s.deploy(withFee, ['n3']);
    await s.snapshot();
    await s.deploy(retired);
    await s.wipe('n3');
    await s.deploy(retired, ['n3']);
    expect(await s.deposit(100, 'n3')).toBe(199);
  });

  test('the active versions survive the restore of a backup', async () => {
    const s = await deployment(protocol, withFee);
    await s.deposit(100);
    const restored = await s.restore(await s.backUp('n1'), 'second');
    await expect(s.deploy({ ...restored, ...first }, ['n1'])).rejects.toMatchObject(refusal(VERSION_2));
    await s.deploy({ ...restored, ...MANUAL }, ['n1']);
    expect(await s.deposit(100)).toBe(198);
  });
});

test('a call with new arguments is rejected until its version is active, and old callers keep working', async () => {
  const s = await deployment('Raft', MANUAL);
  const client = await s.connect();
  const depositEuros = () => s.run(client.as(euros).call.deposit(5));
  await s.deploy(euros, ['n1', 'n2']);
  await expect(depositEuros()).rejects.toMatchObject(unsupported('with signature 2 is not implemented by n3.'));
  await s.deploy(euros, ['n3']);
  await expect(depositEuros()).rejects.toMatchObject(unsupported('is not active yet'));
  expect(await s.deposit(5)).toBe(5);
  await s.run(s.member('n1').activate());
  expect([await depositEuros(), await s.deposit(5)]).toEqual([505, 510]);
  await s.snapshot();
  const unsigned = { commands: { deposit: ['retired', inEuros.run] } };
  await expect(s.deploy(unsigned, ['n3'])).rejects.toMatchObject(refusal('with signature 2'));
  await s.deploy({ commands: { deposit: ['retired', inEuros] } }, ['n3']);
  await expect(s.deposit(5)).rejects.toMatchObject(unsupported('no longer accepts signature 1'));
  expect(await depositEuros()).toBe(1010);
});

test('an activation is logged once', async () => {
  const s = await deployment('Raft', { ids: ['n1'] });
  await s.deploy(withFee, ['n1']);
  await s.advance(400);
  expect(s.logs.filter((line) => line.startsWith('activated a release'))).toHaveLength(1);
});

test('a deleted command is rejected, and cannot return with an older version', async () => {
  const s = await deployment('Raft', withFee);
  await s.deploy({ commands: {} }, ['n3']);
  await expect(s.deposit(1)).rejects.toMatchObject(unsupported('not implemented by n3.'));
  await expect(s.deploy(first, ['n3'])).rejects.toMatchObject(refusal(VERSION_2));
});

test('removing the member that held a release back activates it, and commands see the release', async () => {
  const s = await deployment('Raft');
  const next = defineService({
    ...first,
    commands: {
      ...withFee.commands,
      release() {
        return this.release;
      },
    },
  });
  await s.deploy(next, ['n1', 'n2']);
  await s.run(s.member('n1').members.add('n4', 'n4'));
  await s.run(s.member('n1').members.remove('n3'));
  const release = await s.run(s.member('n1').as(next).call.release());
  expect(release).toEqual({ stateVersion: 1, commands: { deposit: 2, release: 1 } });
});

test('a cluster can be created with a signature, which needs no activation', async () => {
  const s = await deployment('Raft', { ...euros, ...MANUAL, ids: ['n1'] });
  expect(await s.run(s.member('n1').as(euros).call.deposit(5))).toBe(500);
});
