/** The events in the life of any replicated service. Random faults continue until an episode checks liveness. */
import { chance, pick, shuffle } from '@dsys/core';
import type { MemoryStorage } from '@dsys/wal';
import { CLIENT, SPARE } from './cluster.ts';
import type { Operator } from './operator.ts';
import type { Episode, Member } from './types.ts';

const ROLES = ['leader', 'follower'] as const;
const roleOf = (operator: Operator, id: string): string => (operator.isLeader(id) ? 'leader' : 'follower');

const randomFaults: Episode = { cases: [], run: (operator) => operator.sleep(2_000, 6_000) };

const restarted = (role: string): string => `a ${role} restarts gracefully`;

const rollingRestart: Episode = {
  cases: ROLES.map(restarted),
  async run(operator) {
    const { cluster, random } = operator;
    for (const id of shuffle(random, [...cluster.members])) {
      operator.covered(restarted(roleOf(operator, id)));
      await operator.stop(id, 'close');
      if (chance(random, 0.15)) await operator.expectAvailable(`after ${id} has closed`);
      await operator.start(id);
      await operator.untilReady();
      await operator.sleep(0, 600);
    }
  },
};

const emptied = (role: string): string => `a ${role} rejoins with an emptied disk`;

const LOST_LOG = 'a member rejoins with its snapshots and identity, but without its log';

const emptiedDisk: Episode = {
  cases: [...ROLES.map(emptied), LOST_LOG],
  async run(operator) {
    const id = pick(operator.random, operator.cluster.members);
    const role = roleOf(operator, id);
    const keepsSnapshots = chance(operator.random, 0.5);
    if (keepsSnapshots) {
      await operator.deleteLog(id);
    } else {
      await operator.stop(id, 'wipe');
    }

    await operator.start(id);
    await operator.untilReady();
    operator.covered(emptied(role));
    if (keepsSnapshots) operator.covered(LOST_LOG);
  },
};

const DISK_FAULTS = ['full', 'hung'] as const;
const stalled = (role: string, fault: string): string => `calls succeed while the disk of a ${role} stays ${fault}`;

const stalledDisk: Episode = {
  cases: ROLES.flatMap((role) => DISK_FAULTS.map((fault) => stalled(role, fault))),
  async run(operator) {
    const { cluster, random } = operator;
    await operator.endFaults();
    await operator.untilReady();

    const id = pick(random, cluster.members);
    const fault = pick(random, DISK_FAULTS);
    const role = roleOf(operator, id);
    const storage = cluster.process(id)!.env.storage as MemoryStorage;
    operator.impaired.add(id);

    if (fault === 'full') {
      cluster.run.inject(`full ${id}`);
    } else {
      storage.hang();
    }

    // A member reports that it is stalled after three seconds.
    await operator.sleep(0, pick(random, [500, 4_000]));
    await operator.expectAvailable(`while the disk of the ${role} ${id} is ${fault}`);
    operator.covered(stalled(role, fault));

    if (fault === 'full') {
      cluster.run.inject(`roomy ${id}`);
    } else {
      await operator.attempt(id, async () => storage.unhang());
    }
    operator.impaired.delete(id);
  },
};

const ABSENCES = ['down', 'paused', 'cut off'] as const;
const missed = (absence: string): string => `a member that was ${absence} during a replacement follows the new member`;

/** Takes a member away, and returns a function that brings it back. */
async function makeUnavailable(operator: Operator, id: string, absence: (typeof ABSENCES)[number]) {
  if (absence === 'down') {
    await operator.stop(id, 'kill');
    return () => operator.start(id);
  }

  const { run } = operator.cluster;
  const links = [...run.nodes.keys()].flatMap((other) => (other === id ? [] : [`${id}>${other}`, `${other}>${id}`]));
  await operator.endFaults();
  operator.impaired.add(id);
  for (const action of absence === 'paused' ? [`pause ${id}`] : links.map((link) => `cut ${link}`)) run.inject(action);

  return async () => {
    for (const action of absence === 'paused' ? [`resume ${id}`] : links.map((link) => `heal ${link}`)) {
      run.inject(action);
    }
    operator.impaired.delete(id);
  };
}

/** Adds a member, and starts it with the configuration of another. */
export async function add(operator: Operator, id: string, templateId: string): Promise<void> {
  const { cluster } = operator;
  await operator.call(`members.add(${id})`, (member) => member.members.add(id, id));
  cluster.members = [...cluster.members, id];
  await operator.start(id, { ...cluster.deployments.get(templateId), members: cluster.members });
}

async function remove(operator: Operator, id: string): Promise<void> {
  const { cluster } = operator;
  cluster.members = cluster.members.filter((other) => other !== id);
  await operator.call(`members.remove(${id})`, async ({ members }) => {
    if ((await members.list()).some((member) => member.id === id)) await members.remove(id);
  });
}

/** One member is replaced while another is away. Then the third fails, so that the majority needs both. */
const missedReplacement: Episode = {
  cases: ABSENCES.map(missed),
  async run(operator) {
    const { cluster, random } = operator;
    const [absent, replaced, third] = shuffle(random, [...cluster.members]) as [string, string, string];
    const absence = pick(random, ABSENCES);
    const makeAvailable = await makeUnavailable(operator, absent, absence);
    await add(operator, SPARE, third);
    await operator.untilReady();
    await remove(operator, replaced);
    if (chance(random, 0.5)) await operator.stop(replaced, 'kill');
    if (chance(random, 0.5)) await operator.transferLeadership(SPARE);
    await operator.stop(third, 'kill');
    await makeAvailable();
    await operator.expectAvailable(`after ${absent} was ${absence} while ${SPARE} replaced ${replaced}`);
    operator.covered(missed(absence));
    await operator.start(third);
  },
};

const RESTORED = 'a cluster is restored from a backup and grows to three members';

const restore: Episode = {
  cases: [RESTORED],
  async run(operator) {
    const { cluster, random } = operator;
    const { application, members } = cluster;
    cluster.mayLoseWrites = true;

    const chunks = await operator.call('a backup', async (member) => {
      const read: Uint8Array[] = [];
      for await (const chunk of await application.backUp!(member)) read.push(chunk.slice());
      return read;
    });
    await operator.sleep(0, 800);
    await Promise.all([...cluster.run.nodes.keys()].map((id) => operator.stop(id, 'wipe')));
    cluster.mayLoseWrites = false;
    cluster.restores++;

    const [first, ...others] = shuffle(random, [...members]) as [string, ...string[]];
    const name = `restored-${cluster.restores}`;
    const target = { cluster: name, member: { id: first, incarnation: 1, address: first } };

    const backup = async function* () {
      yield* chunks;
    };

    while (!(await operator.attempt(first, ({ env }) => application.restore!(env.storage, backup(), target)))) {
      await operator.stop(first, 'wipe');
    }

    cluster.members = [first];
    await operator.start(first, { name, members: [first] });
    if (application.connect !== undefined) await operator.start(CLIENT, { name, members });
    for (const id of others) await add(operator, id, first);
    await operator.untilReady();
    for (const id of members) operator.configure(id, { members });
    operator.covered(RESTORED);
  },
};

/** Returns the episodes that apply to every service. */
export const commonEpisodes = <M extends Member, C>(): Episode<M, C>[] => [
  randomFaults,
  rollingRestart,
  emptiedDisk,
  stalledDisk,
  missedReplacement,
  restore,
];
