/** Runs the ticket example as three processes, with a local receiver for its confirmations. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { ManualClock } from '@dsys/core/driver';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { connect, defineService } from '@dsys/raft/service';
import { testCluster } from '@dsys/raft/service-testing';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sendConfirmations } from '../services/tickets/outbox.ts';
import { type Order, tickets } from '../services/tickets/tickets.ts';
import { ended, type Running, run, start } from './example.ts';
import { dsys } from './sqlite-cluster.ts';

const IDS = ['n1', 'n2', 'n3'];
const HOLDS = 1_000;
const TIMEOUT_MS = 120_000;
const until = <T>(condition: () => T | Promise<T>) => vi.waitUntil(condition, { timeout: TIMEOUT_MS, interval: 50 });

test('tickets: a hold expires under a new leader, and a repeated purchase is confirmed once', async () => {
  expect(await run('services/tickets/main.ts')).toEqual([
    'cy asks for A2: {"ok":false,"reason":"held"}',
    'e-mail to ada: you have seat A1',
    'ada submits her form again, and gets the same order: true',
    'a minute later, under a new leader: {"held":[],"sold":["A1"]}',
  ]);
});

function spyOnErrors() {
  const errors = vi.spyOn(console, 'error').mockReturnValue();
  onTestFinished(() => errors.mockRestore());
  return errors;
}

/** Starts one member with this many confirmations in its outbox. */
async function withOrders(count: number) {
  const cluster = await testCluster({ ...tickets, members: ['n1'] });
  onTestFinished(() => cluster.close());
  const db = cluster.member('n1');
  const seats = Array.from({ length: count }, (_, i) => `${i}`);
  await Promise.all(seats.map((seat) => db.call.hold(seat, 'ada').then(() => db.call.buy(seat, seat, 'ada'))));
  return db;
}

test('tickets: confirmations that always fail block no others', async () => {
  const errors = spyOnErrors();
  const db = await withOrders(150);
  sendConfirmations(db, async ({ seat }) => {
    if (Number(seat) < 120) throw new Error('no such mailbox');
  });
  await until(() => db.read(({ outbox }) => outbox.size === 120));
  expect(errors).toHaveBeenCalledWith(expect.stringContaining('no such mailbox'));
});

test('tickets: a batch with failures is logged, and followed by a pause in proportion to them', async () => {
  const errors = spyOnErrors();
  const db = await withOrders(101);
  const sentAtMs: number[] = [];
  sendConfirmations(db, async () => {
    const number = sentAtMs.push(performance.now());
    if (number > 50 && number <= 100) throw new Error('status 429');
  });
  await until(() => db.read(({ outbox }) => outbox.size === 0));

  expect(errors.mock.calls).toEqual([['Confirmations are delayed: 50 of 100 have failed: Error: status 429']]);
  expect(sentAtMs).toHaveLength(151);
  expect(sentAtMs[100] - sentAtMs[99]).toBeGreaterThan(490);
});

/** Answers 429 beyond 100 requests per second. */
async function startLimitedReceiver() {
  const receiver = { url: '', requests: 0, received: new Set<string>() };
  let credit = 0;
  let lastMs = performance.now();
  const server = createServer((request, response) => {
    const nowMs = performance.now();
    credit = Math.min(100, credit + (nowMs - lastMs) / 10);
    lastMs = nowMs;
    receiver.requests++;
    if (credit < 1) return void response.writeHead(429).end();

    credit--;
    receiver.received.add(`${request.headers['idempotency-key']}`);
    response.writeHead(204).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  receiver.url = `http://127.0.0.1:${(server.address() as { port: number }).port}`;
  return receiver;
}

test('tickets: 100,000 holds expire after a migration, while the receiver limits its rate', async () => {
  const errors = spyOnErrors();
  const receiver = await startLimitedReceiver();
  const clock = new ManualClock(Date.now());
  const cluster = await testCluster({ ...tickets, clock });
  onTestFinished(() => cluster.close());
  const { call } = await cluster.connect();

  // Half of the holds end at the same time, and the others in a random order.
  const forMs = (number: number) => (number % 2 === 0 ? 600_000 : 300_000 + ((number * 7_919) % 20_000));
  for (let next = 0; next < 100_000; next += 1_000) {
    await Promise.all(Array.from({ length: 1_000 }, (_, i) => call.hold(`${next + i}`, 'ada', forMs(next + i))));
  }
  const purchases = await Promise.all(Array.from({ length: 600 }, (_, i) => call.buy(`${i}`, `${i}`, 'ada')));

  const withRefunds = defineService({
    ...tickets,
    stateVersion: 2,
    previous: tickets,
    migrate: (state) => ({ ...state, refunds: new Set<number>() }),
    state: { ...tickets.state, refunds: new Set<number>() },
  });
  for (const id of IDS) {
    sendConfirmations(await cluster.restart(id, withRefunds), async (order, signal) => {
      const headers = { 'idempotency-key': `${order.id}` };
      const response = await fetch(receiver.url, { method: 'POST', headers, signal });
      if (!response.ok) throw new Error(`status ${response.status}`);
    });
  }

  const db = cluster.member('n1');
  const holds = () => db.read((state) => state.holds.size);
  const advanceUntil = (condition: () => boolean | Promise<boolean>) =>
    until(() => clock.advanceAsync(100).then(condition));
  await advanceUntil(() => db.status().release?.active.stateVersion === 2);
  await advanceUntil(() => db.read(({ outbox }) => outbox.size === 0));
  expect(await holds()).toBe(99_400);
  expect(receiver.received).toEqual(new Set(purchases.map(({ order }) => `${order.id}`)));
  expect(receiver.requests).toBeLessThan(3 * purchases.length);
  expect(errors).toHaveBeenCalledWith(expect.stringContaining('status 429'));

  await clock.advanceAsync(600_000);
  expect(await holds()).toBe(0);
  expect(IDS.flatMap((id) => cluster.member(id).health().warnings)).toEqual([]);
});

/** It fails every seventh request, half of them after it has stored the order. */
async function startReceiver() {
  const received = new Map<string, Order>();
  let requests = 0;
  const server = createServer(async (request, response) => {
    const number = ++requests;
    const order = (await json(request).catch(() => null)) as Order | null;
    if (order !== null && number % 14 !== 0) received.set(`${request.headers['idempotency-key']}`, order);
    response.writeHead(number % 7 === 0 ? 503 : 204).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { received, url: `http://127.0.0.1:${(server.address() as { port: number }).port}` };
}

async function deploy(receiverUrl: string) {
  const folder = newFolder('tickets-');
  const [members, admins]: Record<string, string>[] = [{}, {}];
  for (const id of IDS) [members[id], admins[id]] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const urls = IDS.map((id) => `http://${admins[id]}`).join();
  const processes = new Map<string, { child: Running; end: ReturnType<typeof ended> }>();

  async function startMember(id: string, cluster: string, more: Record<string, string> = {}) {
    const env = {
      ...{ NODE_ID: id, CLUSTER: cluster, DATA_DIR: join(folder, cluster, id), ADMIN: admins[id] },
      ...{ MEMBERS: IDS.map((each) => `${each}=${members[each]}`).join(), RECEIVER_URL: receiverUrl, ...more },
    };
    for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
    const child = start('services/tickets/node.ts');
    vi.unstubAllEnvs();

    const end = ended(child);
    processes.set(id, { child, end });
    const failure = await Promise.race([once(child.stdout, 'data').then(() => null), end]);
    expect(failure).toBeNull();
  }

  async function kill(id: string) {
    processes.get(id)!.child.kill('SIGKILL');
    await processes.get(id)!.end;
  }

  async function operate(command: string) {
    await dsys('raft', ...command.split(' '));
  }

  async function isLeader(id: string) {
    const status = (await (await fetch(`http://${admins[id]}/status`)).json()) as { leader?: string };
    return status.leader === id && id;
  }

  const leader = () => until(async () => (await Promise.all(IDS.map(isLeader))).find(Boolean)) as Promise<string>;
  onTestFinished(async () => void (await Promise.all([...processes.keys()].map(kill))));
  return { folder, members, urls, startMember, kill, operate, leader };
}

test('tickets: 1,000 holds under kill -9 of leaders and a restore', { timeout: 4 * TIMEOUT_MS }, async () => {
  const { received, url } = await startReceiver();
  const { folder, members, urls, startMember, kill, operate, leader } = await deploy(url);
  await Promise.all(IDS.map((id) => startMember(id, 'first')));
  const connectTo = (name: string) => connect<typeof tickets>({ name, members, timeoutMs: TIMEOUT_MS, log() {} });
  let client = await connectTo('first');
  onTestFinished(() => client.close());

  /** The ends of the acknowledged holds that nobody buys. */
  const abandoned = new Map<string, number>();
  const orders: Order[] = [];
  const early: string[] = [];

  /** Two buyers compete for each seat, and submit every purchase twice. A third of the seats are bought. */
  async function sell(number: number) {
    const seat = `seat-${number}`;
    const isBought = number % 3 === 0;
    const forMs = isBought ? 600_000 : 200 + ((number * 37) % 8_000);
    const hold = await client.call.hold(seat, 'ada', forMs);
    expect(hold.ok).toBe(true);
    if (!isBought) return void abandoned.set(seat, hold.until!);

    const buy = (buyer: string) => client.call.buy(`${buyer}-${seat}`, seat, buyer);
    const [first, second, rival] = await Promise.all([
      buy('ada'),
      buy('ada'),
      client.call.hold(seat, 'bob').then(() => buy('bob')),
    ]);
    expect([first.ok, second, rival.ok]).toEqual([true, first, false]);
    orders.push(first.order!);
  }

  /** Returns the number of holds. One that has gone before its time is early, however slow the query was. */
  async function observe(): Promise<number> {
    const expected = [...abandoned];
    const held = new Set((await client.query.unavailable()).held);
    const now = Date.now();
    for (const [seat, untilMs] of expected) if (untilMs > now && !held.has(seat)) early.push(seat);
    return held.size;
  }

  async function sellUnderKill(from: number, to: number, cluster: string) {
    const victim = await leader();
    const restarted = (async () => {
      await until(() => abandoned.size + orders.length >= from + 30);
      await kill(victim);
      await startMember(victim, cluster);
    })();
    for (let next = from; next < to; next += 10) {
      await Promise.all([observe(), ...Array.from({ length: 10 }, (_, i) => sell(next + i))]);
    }
    await restarted;
  }

  for (const from of [0, 250, 500]) await sellUnderKill(from, from + 250, 'first');

  // The callers have stopped, so the backup has every purchase. The alarm and the outbox keep running.
  const backup = join(folder, 'backup');
  await operate(`backup ${backup} --url ${urls}`);
  await Promise.all([client.close(), ...IDS.map(kill)]);
  await operate(`restore ${backup} ${join(folder, 'second', 'n1')} --cluster second --id n1 --address ${members.n1}`);
  await Promise.all(
    IDS.map((id) => startMember(id, 'second', { CREATE: 'never', ...(id === 'n1' && { ADD_MEMBERS: 'n2,n3' }) })),
  );
  client = await connectTo('second');
  for (const { seat } of orders.slice(-20))
    expect(await client.call.hold(seat, 'bob')).toMatchObject({ reason: 'sold' });
  await sellUnderKill(750, HOLDS, 'second');

  await until(async () => (await observe()) === 0);
  await until(async () => (await client.query.unsent()).length === 0);
  expect([early, abandoned.size + orders.length]).toEqual([[], HOLDS]);
  expect((await client.query.unavailable()).sold.sort()).toEqual(orders.map(({ seat }) => seat).sort());
  expect(received).toEqual(new Map(orders.map((order) => [`${order.id}`, order])));
  expect(received.size).toBe(orders.length);
});
