/** Members and clients that meet a member whose release is too old. */
import { describe, expect, test } from 'vitest';
import { PROTOCOL_NAMES, type Scenario, scenario } from './scenario.js';

/** The highest wire version of release 0.7. */
const OLD = 6;
const TOO_OLD = { code: 'peer-too-old', message: expect.stringMatching(/^"n3" runs .* too old.* to 0\.11\.10 first/) };

const warningsOf = (s: Scenario, id: string) => s.health(id).warnings.filter(({ code }) => code === 'peer-too-old');

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  test('a member does not restart while a peer is too old, and does once that peer is stopped', async () => {
    const s = await scenario(protocol);
    await s.run(s.member('n1').call.add(1));
    s.faults.maxWireVersions.n3 = OLD;
    await expect(s.run(s.start('n1'))).rejects.toMatchObject(TOO_OLD);

    await s.run(s.crash('n3'));
    const db = await s.run(s.start('n1'));
    expect(await s.run(db.call.add(1))).toBe(2);
  });

  test('a waiting start fails when a peer that is too old comes up', async () => {
    const s = await scenario(protocol, { isStarted: false });
    s.faults.maxWireVersions.n3 = OLD;
    const { started } = s.startInBackground('n1');
    await s.advance(3_000);
    s.startInBackground('n3');
    await expect(s.run(started)).rejects.toMatchObject(TOO_OLD);
  });

  test('a start does not wait for the answer of a peer', async () => {
    const s = await scenario(protocol);
    const [restarted, silent] = s.followers();
    s.faults.intercept = ({ to }, deliver) => (to === silent ? new Promise(() => undefined) : deliver());
    const sinceMs = s.clock.now();
    await s.run(s.start(restarted!));
    expect(s.clock.now() - sinceMs).toBeLessThan(500);
  });

  test('a peer that returns with an old release causes one error and a warning, until it is upgraded', async () => {
    const s = await scenario(protocol);
    await s.run(s.crash('n3'));
    await s.run(s.start('n1'));
    s.faults.maxWireVersions.n3 = OLD;
    s.startInBackground('n3');
    await s.advance(11_000);
    expect(warningsOf(s, 'n1')).toEqual([{ code: TOO_OLD.code, detail: TOO_OLD.message }]);
    expect(s.logs.filter((line) => /too old.*"node":"n1","cluster":"test"} error$/.test(line))).toHaveLength(1);
    expect(s.health('n1').ready).toBe(true);

    delete s.faults.maxWireVersions.n3;
    await s.advance(5_100);
    expect(warningsOf(s, 'n1')).toEqual([]);
  });

  test('the leader admits an empty disk only once its release is new enough', async () => {
    const s = await scenario(protocol);
    await s.run(s.member('n1').members.add('n4', 'n4'));
    s.faults.maxWireVersions.n4 = OLD;
    const joining = s.startInBackground('n4');
    await s.advance(3_000);
    expect(joining.isReady).toBe(false);
    expect(s.logs).toContainEqual(expect.stringMatching(/^waiting for .*"n4" runs a release that is too old/));

    delete s.faults.maxWireVersions.n4;
    await s.run(joining.started);
  });
});

test('the members of a healthy cluster stop asking each other', async () => {
  const s = await scenario('Raft');
  await s.advance(6_000);
  const types: string[] = [];
  s.faults.intercept = ({ type }, deliver) => {
    types.push(type);
    return deliver();
  };
  await s.run(s.member('n1').call.add(1));
  await s.advance(6_000);
  expect(types).toEqual([]);
});

test.each([1, 3])('a client does not connect to a member of wire version %i', async (version) => {
  const s = await scenario('Raft', { ids: ['n3'] });
  s.faults.maxWireVersions.n3 = version;
  await expect(s.connect()).rejects.toMatchObject(TOO_OLD);
});
