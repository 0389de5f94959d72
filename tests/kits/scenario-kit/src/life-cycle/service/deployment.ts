/** Deploys the next release member by member, with rollbacks and emptied disks on the way. */
import { chance, pick, shuffle } from '@dsys/core';
import type { Operator } from '../operator.ts';
import type { Episode } from '../types.ts';
import { type Client, type Db, RELEASES } from './definition.ts';

type ServiceOperator = Operator<Db, Client>;

const CASES = {
  automatic: 'a release is activated automatically',
  manual: 'a release is activated manually',
  rolledBack: 'a member is rolled back before the activation',
  refused: 'a member that is rolled back after the activation is refused, and the others continue',
  emptied: 'a disk is emptied during a rollout',
  needsRetired: 'a member that needs a retired version for its replay is refused, and recovers',
  available: 'calls succeed while a member is down during a rollout',
} as const;
const deployed = (change: string): string => `a release is deployed that ${change}`;

/** Returns the active versions, in the notation of `RELEASES`. */
const activeVersions = (operator: ServiceOperator): Promise<string> =>
  operator.call('the active release', async (db) => {
    await db.query.get('a');
    const { stateVersion, commands } = db.status().release!.active;
    return `${stateVersion}.${commands['book']}`;
  });

async function stop(operator: ServiceOperator, id: string): Promise<void> {
  await operator.stop(id, chance(operator.random, 0.75) ? 'close' : 'kill');
  if (!chance(operator.random, 0.15)) return;
  await operator.expectAvailable(`while ${id} is down during a rollout`);
  operator.covered(CASES.available);
}

async function start(operator: ServiceOperator, id: string, release: number): Promise<void> {
  await operator.start(id, { release });
  await operator.untilReady();
}

/** Starts a member that may lack a version. Returns whether it became ready. */
async function tryStart(operator: ServiceOperator, id: string, release: number): Promise<boolean> {
  const { cluster } = operator;
  cluster.mayBeRefused.add(id);
  await operator.start(id, { release });
  await operator.until(`${id} to start or be refused`, () => cluster.member(id) !== null || cluster.stopped.has(id));
  cluster.mayBeRefused.delete(id);
  if (cluster.stopped.has(id)) operator.impaired.add(id);
  return !cluster.stopped.has(id);
}

/** Deploys a release that has a new version, and activates it. */
async function upgrade(operator: ServiceOperator, from: number, to: number): Promise<void> {
  const { cluster, random } = operator;
  const order = shuffle(random, [...cluster.members]);
  const { activation } = cluster.deployments.get(order[0]!)!;

  const redeploy = async (id: string, release: number): Promise<void> => {
    await stop(operator, id);
    await start(operator, id, release);
  };

  for (const id of order) {
    await redeploy(id, to);
    if (id === order.at(-1) && activation === 'automatic') break;
    if (chance(random, 0.15)) {
      await redeploy(id, from);
      operator.covered(CASES.rolledBack);
      await redeploy(id, to);
    }
    await maybeEmptyDisk(operator);
    const active = await activeVersions(operator);
    if (active !== RELEASES[from]!.active) throw new Error(`Version ${active} is active before its activation.`);
  }

  if (activation === 'manual') await operator.call('the activation', (db) => db.activate());
  while ((await activeVersions(operator)) !== RELEASES[to]!.active) await operator.sleep(100, 200);
  operator.covered(CASES[activation]);

  if (!chance(random, 0.3)) return;

  const id = pick(random, order);
  await stop(operator, id);
  if (await tryStart(operator, id, from)) throw new Error(`${id} serves calls without the active version.`);

  await operator.expectAvailable(`after ${id} was rolled back too late`);
  operator.covered(CASES.refused);
  await start(operator, id, to);
}

/** Deploys a release that only drops an old version. A member that is refused runs the old release once more. */
async function retire(operator: ServiceOperator, from: number, to: number): Promise<void> {
  for (const id of shuffle(operator.random, [...operator.cluster.members])) {
    await stop(operator, id);
    if (await tryStart(operator, id, to)) continue;
    await start(operator, id, from);
    await operator.expectAvailable(`after ${id} returned to the previous release`);
    await operator.stop(id, 'close');
    await start(operator, id, to);
    operator.covered(CASES.needsRetired);
  }
  await maybeEmptyDisk(operator);
}

async function maybeEmptyDisk(operator: ServiceOperator): Promise<void> {
  if (!chance(operator.random, 0.15)) return;
  const id = pick(operator.random, operator.cluster.members);
  await operator.stop(id, 'wipe');
  await operator.start(id);
  await operator.untilReady();
  operator.covered(CASES.emptied);
}

export const deployment: Episode<Db, Client> = {
  cases: [...Object.values(CASES), ...RELEASES.slice(1).map(({ change }) => deployed(change))],
  async run(operator) {
    const { cluster, random } = operator;
    let { release } = cluster.deployments.get(cluster.members[0]!)!;
    do {
      const { active, change } = RELEASES[release + 1]!;
      if (active === RELEASES[release]!.active) {
        await retire(operator, release, release + 1);
      } else {
        await upgrade(operator, release, release + 1);
      }
      operator.covered(deployed(change));
      release++;
    } while (release + 1 < RELEASES.length && chance(random, 0.45));
  },
};
