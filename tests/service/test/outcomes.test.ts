/** A call is applied at most once. `NotApplied` promises that it never will be, and `OutcomeUnknown` promises nothing. */
import { describe, expect, test } from 'vitest';
import { NO_MAJORITY } from '../../../packages/core/src/replicated/wire-format.ts';
import { gate, type Interceptor, PROTOCOL_NAMES, RequestFailed, refusal, type Scenario, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

const QUICK = { timeoutMs: 200 };
const TWO_HOURS_MS = 7_200_000;

/** Returns the result of a call, or the name and code of its error. */
const outcomeOf = (s: Scenario, call: Promise<unknown>) => s.run(call.catch(({ name, code }) => `${name} ${code}`));

describe.each(PROTOCOL_NAMES)("a member's call on %s", (protocol) => {
  test('an entry that a deposed leader has appended is unknown, because it can still commit', async () => {
    const s = await scenario(protocol);
    const db = s.member(s.leader());
    const [crashed] = s.followers();
    await s.run(db.call.add(1));
    s.isolate(...IDS);
    expect(await outcomeOf(s, db.with({ timeoutMs: 3_000 }).call.add(10))).toBe('OutcomeUnknown timeout');
    await s.run(s.crash(crashed!));
    s.heal();
    expect(await s.run(db.query.count())).toBe(11);
  });

  test('a forwarded entry is unknown if the follower hears nothing more', async () => {
    const s = await scenario(protocol);
    const [via, other] = s.followers() as [string, string];
    await s.run(s.member(via).call.add(1));
    s.faults.isLost = ({ to }) => to === via;
    expect(await outcomeOf(s, s.member(via).with(QUICK).call.add(10))).toBe('OutcomeUnknown timeout');
    expect(await s.run(s.member(other).query.count())).toBe(11);
  });

  test('a forwarded entry that is lost is sent again', async () => {
    const s = await scenario(protocol);
    const db = s.member(s.followers()[0]!);
    await s.run(db.call.add(1));
    let sent = 0;
    s.faults.isLost = ({ channel }) => channel === 'forward' && ++sent < 3;
    expect([await s.run(db.call.add(10)), sent]).toEqual([11, 3]);
  });

  test('concurrent calls through all members each get their own result', async () => {
    const s = await scenario(protocol);
    for (let round = 0; round < 4; round++) {
      const calls = IDS.map(async (id) => (await s.member(id).call.keep(id)).at(-1));
      expect(await s.run(Promise.all(calls))).toEqual(IDS);
    }
  });

  test('close() makes a call that was sent unknown', async () => {
    const s = await scenario(protocol);
    const db = s.member(s.followers()[0]!);
    await s.run(db.call.add(1));
    s.faults.isLost = ({ to }) => to === db.id;
    const outcome = db.call.add(10).catch(({ name, code }) => `${name} ${code}`);
    await s.advance(20);
    await s.run(db.close());
    expect(await outcome).toBe('OutcomeUnknown closed');
  });
});

describe.each(PROTOCOL_NAMES)("a client's call on %s", (protocol) => {
  /** Connects a client with an open session, whose following submissions meet these faults, one each. */
  async function clientWith(faults: (s: Scenario) => Interceptor[], otherwise?: Interceptor, ids = IDS) {
    const s = await scenario(protocol, { ids });
    const client = await s.connect();
    await s.run(client.call.add(1));
    const script = faults(s);
    const targets: string[] = [];
    s.faults.intercept = (request, deliver) => {
      if (request.type !== 'submit') return deliver();
      targets.push(request.to);
      return (script.shift() ?? otherwise)?.(request, deliver) ?? deliver();
    };
    const count = () => s.run(s.member('n1').query.count());
    return { s, client, targets, count };
  }
  const loseReply: Interceptor = async (_, deliver) => {
    await deliver();
    throw new RequestFailed('lost', 'connection reset');
  };
  const unreachable: Interceptor = () => Promise.reject(new RequestFailed('unreachable', 'connection refused'));

  test('if replies are lost, the retries on the other members return the first result', async () => {
    const { s, client, targets, count } = await clientWith(() => [loseReply, loseReply]);
    expect([await s.run(client.call.add(10)), await count()]).toEqual([11, 11]);
    expect(targets.toSorted()).toEqual(IDS);
  });

  test('a retry is recognized after all members have restarted from snapshots', async () => {
    const restarted = gate();
    const { s, client, count } = await clientWith(
      () => [loseReply],
      (_, deliver) => restarted.opened.then(deliver),
    );
    const call = client.call.add(10);
    await s.advance(100);
    for (const id of IDS) s.member(id).node.takeSnapshot();
    await s.advance(100);
    await s.run(Promise.all(IDS.map((id) => s.start(id))));
    restarted.open();
    expect([await s.run(call), await count()]).toEqual([11, 11]);
  });

  test('a copy that arrives after later calls is not applied', async () => {
    let late!: () => Promise<unknown>;
    const delay: Interceptor = (_, deliver) => {
      late = deliver;
      throw new RequestFailed('lost', 'connection reset');
    };
    const { s, client, count } = await clientWith(() => [delay]);
    expect([await s.run(client.call.add(10)), await s.run(client.call.add(100))]).toEqual([11, 111]);
    await s.run(late());
    expect(await count()).toBe(111);
  });

  test.each<[string, Interceptor]>([
    ['unreachable', unreachable],
    ['unavailable', () => refusal('unavailable')],
    ['unauthorized', () => Promise.reject(new RequestFailed('unauthorized', 'wrong secret'))],
  ])('if every member is %s, the call is not applied', async (_, fault) => {
    const { s, client, count } = await clientWith(() => [], fault, ['n1']);
    expect([await outcomeOf(s, client.with(QUICK).call.add(10)), await count()]).toEqual(['NotApplied timeout', 1]);
  });

  test.each<[string, Interceptor]>([
    ['unreachable', unreachable],
    ['unavailable', () => refusal('unavailable')],
    ['too-large', () => refusal('too-large')],
    ['bad-request', () => refusal('bad-request')],
  ])('after a lost reply, the call stays unknown although every retry is %s', async (_, fault) => {
    const { s, client, count } = await clientWith(() => [loseReply], fault, ['n1']);
    const outcome = await outcomeOf(s, client.with({ timeoutMs: 500 }).call.add(10));
    expect([outcome, await count()]).toEqual(['OutcomeUnknown timeout', 11]);
  });

  test("a member's own timeout makes the call unknown, and the entry can still commit", async () => {
    const { s, client, count } = await clientWith(() => []);
    const leader = s.leader();
    s.faults.isLost = ({ to, channel }) => to === leader && channel === 'log';
    expect(await outcomeOf(s, client.with({ timeoutMs: 100 }).call.add(10))).toBe('OutcomeUnknown timeout');
    s.heal();
    await s.advance(1_000);
    expect(await count()).toBe(11);
  });

  test('if the session expires between a lost reply and the retry, the call is unknown and is not repeated', async () => {
    const expire =
      (s: Scenario): Interceptor =>
      async (_, deliver) => {
        await deliver();
        s.clock.stall(TWO_HOURS_MS);
        throw new RequestFailed('lost', 'connection reset');
      };
    const { s, client, count } = await clientWith((each) => [expire(each)], undefined, ['n1']);
    const outcome = await outcomeOf(s, client.with({ timeoutMs: 2 * TWO_HOURS_MS }).call.add(10));
    expect([outcome, await count()]).toEqual(['OutcomeUnknown session-expired', 11]);
    expect(await s.run(client.call.add(100))).toBe(111);
  });

  test('a lost reply to the opening of a session leaves the call not applied', async () => {
    const s = await scenario(protocol, { ids: ['n1'] });
    const client = await s.connect();
    s.faults.intercept = (request, deliver) => (request.type === 'submit' ? loseReply(request, deliver) : deliver());
    expect(await outcomeOf(s, client.with(QUICK).call.add(1))).toBe('NotApplied timeout');
    expect(await s.run(s.member('n1').query.count())).toBe(0);
  });

  test('a divergence after a lost reply to the opening of a session leaves the call not applied', async () => {
    const s = await scenario(protocol);
    const client = await s.connect();
    let submits = 0;
    s.faults.intercept = (request, deliver) => {
      if (request.type !== 'submit') return deliver();
      return submits++ === 0 ? loseReply(request, deliver) : refusal('unavailable', `${NO_MAJORITY} Repair them.`);
    };
    const error = await s.run(client.call.add(1).catch((thrown) => thrown));
    expect(error).toMatchObject({ name: 'NotApplied', code: 'diverged', message: `${NO_MAJORITY} Repair them.` });
  });

  test('a query whose replies are lost is not applied, rather than unknown', async () => {
    const s = await scenario(protocol, { ids: ['n1'] });
    const client = await s.connect();
    s.faults.intercept = loseReply;
    expect(await outcomeOf(s, client.with(QUICK).query.count())).toBe('NotApplied timeout');
  });
});
