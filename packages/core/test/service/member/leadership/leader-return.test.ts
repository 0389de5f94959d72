import { expect, test } from 'vitest';
import { LeaderReturn } from '../../../../src/service/member/leadership/leader-return.ts';

/** n3 leads, and all but n1 set `avoidLeadership`. n4 is a learner. Frames arrive at once, and transfers fail. */
function cluster() {
  const ids = ['n1', 'n2', 'n3', 'n4'];
  const [members, receivers, transfers, steps] = [{}, {}, [], []];
  const network = { sent: [], isLost: (_from, _to) => false };
  let seconds = 0;

  for (const id of ids) {
    const member = {
      id,
      leader: 'n3',
      state: 'active',
      ready: true,
      appliedIndex: 0,
      silenceMs: 2_000,
      members: { voters: ['n1', 'n2', 'n3'].map((voter) => ({ id: voter })) },
      followers: ids.filter((other) => other !== id).map((other) => ({ id: other, silentMs: 0 })),
      clock: { now: () => seconds * 1_000 },
      settings: { avoidLeadership: id !== 'n1', log() {} },
      registry: () => ({ members: member.state === 'forgotten' ? [] : [member] }),
      health: () => member,
      prepareHandover: () => Promise.resolve().then(() => void steps.push('prepared')),
      node: {
        status: () => member,
        async transferLeadership(to) {
          steps.push(`to ${to}`);
          transfers.push(seconds);
          throw new Error('The node has stopped.');
        },
      },
    };
    member.task = new LeaderReturn(member, member, {
      receive: (receiver) => (receivers[id] = receiver),
      send(to, frame) {
        network.sent.push({ from: id, to, frame });
        if (!network.isLost(id, to)) receivers[to](id, frame);
      },
    });
    members[id] = member;
  }

  /** Resolves with the times of all attempts so far, in seconds. */
  async function pass(count: number, beforeTick = () => {}): Promise<number[]> {
    for (let i = 0; i < count; i++) {
      seconds++;
      beforeTick();
      await members.n3.task.tick();
    }
    return transfers;
  }
  const skip = (count: number) => void (seconds += count);
  return { ...members, network, receivers, steps, pass, skip };
}

const cut = (sender, receiver) => (c) => (c.network.isLost = (from, to) => from === sender && to === receiver);

test('after 15 acceptances in a row, the leader prepares the handover and then transfers once', async () => {
  const { pass, steps } = cluster();
  expect(await pass(20)).toEqual([16]);
  expect(steps).toEqual(['prepared', 'to n1']);
});

test('the tick lasts as long as its transfer, so that no offer is made meanwhile', async () => {
  const { n3, pass, steps } = cluster();
  n3.node.transferLeadership = async () => {
    for (let turn = 0; turn < 20; turn++) await undefined;
    steps.push('transferred');
  };
  await pass(16);
  expect(steps).toEqual(['prepared', 'transferred']);
});

test('offers go to the other voters, and only one without the option pings the followers and accepts', async () => {
  const { pass, network } = cluster();
  await pass(1);
  const links = network.sent.map(({ from, to }) => `${from}>${to}`);
  expect(links).toEqual(['n3>n1', 'n1>n3', 'n1>n2', 'n2>n1', 'n1>n4', 'n4>n1', 'n3>n2']);
});

test('a member that does not lead sends nothing, and lets its task sleep', async () => {
  const { n3, pass, network } = cluster();
  expect(n3.task.isPending()).toBe(true);
  n3.leader = 'n2';
  await pass(20);
  expect([network.sent, n3.task.isPending()]).toEqual([[], false]);
});

test.each([
  ['has the option too', ({ n1 }) => (n1.settings.avoidLeadership = true)],
  ['is not ready', ({ n1 }) => (n1.ready = false)],
  ['is leaving', ({ n1 }) => (n1.state = 'leaving')],
  ['is not registered', ({ n1 }) => (n1.state = 'forgotten')],
  ['follows another leader', ({ n1 }) => (n1.leader = 'n2')],
  ['lacks an entry that the leader has applied', ({ n3 }) => (n3.appliedIndex = 1)],
  ['cannot send to the leader', cut('n1', 'n3')],
  ['cannot send to another voter', cut('n1', 'n2')],
  ['receives nothing from a learner', cut('n4', 'n1')],
])('there is no transfer to a voter that %s', async (_, arrange) => {
  const members = cluster();
  arrange(members);
  expect(await members.pass(60)).toEqual([]);
});

test.each([
  [1, [16]],
  [2, []],
])('under load, a voter that is %i offers behind gets transfers at %j', async (behind, expected) => {
  const { n1, n3, pass } = cluster();
  expect(await pass(20, () => (n1.appliedIndex = Math.max(0, ++n3.appliedIndex - behind)))).toEqual(expected);
});

test.each([
  [499, []],
  [500, [16]],
])('an unreachable follower that the leader heard %i ms ago leaves transfers at %j', async (silentMs, expected) => {
  const members = cluster();
  cut('n1', 'n2')(members);
  members.n3.followers[1].silentMs = silentMs;
  expect(await members.pass(20)).toEqual(expected);
});

test('a follower that crashes and returns does not interrupt the count', async () => {
  const members = cluster();
  await members.pass(5);
  cut('n1', 'n2')(members);
  await members.pass(1);
  members.n3.followers[1].silentMs = 1_000;
  await members.pass(3);
  members.network.isLost = () => false;
  members.n3.followers[1].silentMs = 0;
  expect(await members.pass(10)).toEqual([16]);
});

test.each([
  ['a missing acceptance', ({ n1 }, isOn) => (n1.ready = !isOn)],
  ['a loss of leadership', ({ n3 }, isOn) => (n3.leader = isOn ? null : 'n3')],
])('%s starts the count again', async (_, interrupt) => {
  const members = cluster();
  await members.pass(14);
  interrupt(members, true);
  await members.pass(1);
  interrupt(members, false);
  expect(await members.pass(20)).toEqual([31]);
});

test('an acceptance counts only for its own offer, and only once', async () => {
  const { n1, pass, network, receivers } = cluster();
  await pass(1);
  const { frame } = network.sent[1];
  for (let i = 0; i < 20; i++) receivers.n3('n1', frame);
  n1.ready = false;
  expect(await pass(20, () => receivers.n3('n1', frame))).toEqual([]);
});

test('each attempt doubles the number of acceptances, up to 960', async () => {
  const { n3, pass } = cluster();
  n3.followers = []; // Pings would only slow the test down.
  const times = await pass(2_880);
  expect(times.map((time, i) => time - (times[i - 1] ?? 0) - 1)).toEqual([15, 30, 60, 120, 240, 480, 960, 960]);
});

test.each([
  [3_583, 3_600],
  [3_584, 3_600],
  [3_590, 3_606],
])('after a pause of %i s, an hour without an attempt has ended the backoff at %i s', async (pause, expected) => {
  const { pass, skip } = cluster();
  skip(5_000);
  await pass(16);
  skip(pause);
  const [first, second] = await pass(40);
  expect(second - first).toBe(expected);
});

test('frames of another version or kind, and truncated ones, are ignored', async () => {
  const { pass, network, receivers } = cluster();
  await pass(1);
  const { frame } = network.sent.splice(0)[0];
  for (const bytes of [frame.with(0, 2), frame.with(1, 9), frame.subarray(0, -1), new Uint8Array()]) {
    receivers.n1('n3', bytes);
  }
  expect(network.sent).toEqual([]);
});

test('the frames of version 1 keep their bytes', async () => {
  const { n3, pass, network } = cluster();
  n3.appliedIndex = 7;
  await pass(1);
  const first = network.sent.slice(0, 4).map(({ frame }) => frame.toHex());
  expect(first).toEqual(['0101010003026e31026e32026e34', '010201', '0103', '0104']);
});
