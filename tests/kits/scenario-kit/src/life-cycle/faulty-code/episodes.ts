/** Each episode deploys a mistake, corrects it as the members' messages advise, and waits until all members serve the same state. */

import { chance, pick, shuffle } from '@dsys/core';
import { FORMAT_LEVEL } from '@dsys/core/service/internal';
import type { Operator } from '../operator.ts';
import { hasCode } from '../process.ts';
import type { Episode } from '../types.ts';
import { type Client, type Db, RELEASE } from './definition.ts';
import { observerOf } from './observer.ts';

type ServiceOperator = Operator<Db, Client>;

/** After this time, a canary is rolled back as soon as any member complains. */
const MAX_TRIAL_MS = 6_000;
/** If no repair has ended a refusal by a digest within this time, the operator accepts that member's replay. */
const MAX_REFUSAL_MS = 30_000;
const THREE_STATES = 'all members have different states';
const EDIT_CASES = {
  refused: 'a member is refused because its replay differs',
  rolledBack: 'an outvoted member is rolled back, and serves the state of the majority',
} as const;
const MIGRATION_CASES = {
  [RELEASE.editedMigration]: 'a migration that differs on one member is refused',
  [RELEASE.randomMigration]: 'a random migration is refused',
  [RELEASE.throwsOnLateData]: 'a migration that throws on late data is refused',
  replayed: 'a member that replays an edited migration is excluded',
  activated: 'a corrected migration is activated',
} as const;

const untilFormatLevel = (operator: ServiceOperator): Promise<void> =>
  operator.until(`format level ${FORMAT_LEVEL}`, () =>
    operator.cluster.members.every((id) => operator.cluster.member(id)?.status().formatLevel.active === FORMAT_LEVEL),
  );

async function deploy(operator: ServiceOperator, id: string, release: number, closeShare = 0.7): Promise<void> {
  await operator.stop(id, chance(operator.random, closeShare) ? 'close' : 'kill');
  await operator.start(id, { release });
}

/** Call it once all members have the correct code. The operator requests a repair only if a member asks for one. */
async function untilRecovered(operator: ServiceOperator): Promise<void> {
  const { cluster, random } = operator;
  const observer = observerOf(cluster.run);
  const { repairs } = observer;
  const timeoutMs = pick(random, [0, 1_000, 4_000]);
  let nextRequestMs = cluster.nowMs() + timeoutMs;
  const acceptFromMs = cluster.nowMs() + MAX_REFUSAL_MS;
  observer.remainingCrashes = Math.max(observer.remainingCrashes, 2);

  while (!repairs.hasRecovered(cluster.members)) {
    const refused = cluster.members.find((id) => cluster.stopped.has(id));
    const edited = repairs.refusedForDigests().filter((id) => cluster.stopped.has(id));
    if (edited.length > 0 && !repairs.isRepairOpen && cluster.nowMs() > acceptFromMs) {
      // A repair needs a majority, which the other members cannot form. The refusal names this remedy too.
      for (const id of edited) await operator.start(id, { allowReplayMismatch: true });
    } else if (repairs.isRepairOpen) {
      nextRequestMs = cluster.nowMs() + 2_000;
      if (refused !== undefined) await operator.start(refused);
    } else if (repairs.isRequested && cluster.nowMs() >= nextRequestMs) {
      await operator.attempt(pick(random, cluster.members), ({ env }) => repairs.request(env));
    }
    await operator.sleep(100, 300);
  }

  observer.remainingCrashes = 0;
}

function chooseCanary({ cluster }: ServiceOperator, id: string): void {
  observerOf(cluster.run).canaries.add(id);
  cluster.mayBeRefused.add(id);
}

async function offerLeadership(operator: ServiceOperator, to: string): Promise<void> {
  const leader = operator.cluster.members.find((id) => operator.isLeader(id));
  if (leader === undefined) return;
  const { node } = operator.cluster.member(leader)!;
  await operator.attempt(leader, () => node.transferLeadership(to, {}).catch(() => undefined));
}

export const editedCommand: Episode<Db, Client> = {
  cases: Object.values(EDIT_CASES),
  async run(operator) {
    const { cluster, random } = operator;
    const observer = observerOf(cluster.run);
    const canary = pick(random, cluster.members);
    const isRefused = (): boolean => cluster.stopped.has(canary);
    await untilFormatLevel(operator);
    chooseCanary(operator, canary);
    await deploy(operator, canary, RELEASE.editedCommand, 0.9);
    await operator.until(
      `${canary} to start`,
      () => cluster.member(canary) !== null || isRefused() || observer.exclusions > 0,
    );
    if (chance(random, 0.4)) await offerLeadership(operator, canary);

    const exclusions = pick(random, [0, 1, 1, 1, 2]);
    const endMs = cluster.nowMs() + MAX_TRIAL_MS;
    await operator.until(
      `${exclusions} exclusions`,
      () =>
        observer.exclusions >= exclusions ||
        isRefused() ||
        (cluster.nowMs() > endMs && observer.repairs.isRequested) ||
        observer.repairs.hasSupport(),
    );

    if (isRefused()) operator.covered(EDIT_CASES.refused);
    await operator.sleep(1, 1_200);
    await deploy(operator, canary, RELEASE.original);
    await untilRecovered(operator);
    if (observer.exclusions > 0) operator.covered(EDIT_CASES.rolledBack);
  },
};

/** An edit runs while a member is down, so no majority stops it. That member then copies the canary, or runs the edit too. */
export const uncheckedEdit: Episode<Db, Client> = {
  cases: [THREE_STATES],
  async run(operator) {
    const { cluster, random } = operator;
    const { canaries, repairs } = observerOf(cluster.run);
    const [canary, absent] = shuffle(random, [...cluster.members]) as [string, string];

    const briefly = (step: string, condition: () => boolean): Promise<void> => {
      const endMs = cluster.nowMs() + MAX_TRIAL_MS / 2;
      return operator.until(step, () => condition() || cluster.nowMs() > endMs);
    };

    const isSecondCanary = chance(random, 0.3);
    await untilFormatLevel(operator);
    chooseCanary(operator, canary);
    await operator.stop(canary, 'close');
    await operator.stop(absent, isSecondCanary ? 'close' : pick(random, ['kill', 'kill', 'wipe'] as const));
    await operator.start(canary, { release: RELEASE.editedCommand });
    await briefly('the edit to run', () => !!repairs.faultOn(canary) && cluster.member(canary) !== null);

    if (isSecondCanary) {
      chooseCanary(operator, absent);
    } else {
      await operator.attempt(canary, async () =>
        cluster
          .member(canary)
          ?.snapshot()
          .catch(() => undefined),
      );
      await offerLeadership(operator, canary);
    }

    await operator.start(absent, { release: isSecondCanary ? RELEASE.editedCommand : RELEASE.original });
    await briefly(`${absent} to catch up`, () => !!repairs.faultOn(absent));
    await operator.sleep(1, 2_000);
    if (new Set(cluster.members.map((id) => repairs.faultOn(id) ?? '')).size === 3) operator.covered(THREE_STATES);
    for (const id of canaries) await deploy(operator, id, RELEASE.original);
    await untilRecovered(operator);
  },
};

/** Requests the activation until it is refused because of the migration, and not because of a crash. */
const expectRefusal = (operator: ServiceOperator): Promise<void> =>
  operator.call('the refusal of the migration', (db) =>
    db.activate().then(
      () => Promise.reject(new Error('A faulty migration was activated.')),
      (error: Error) => {
        if (!hasCode(error, 'rejected') || !/different results|late data/.test(error.message)) throw error;
      },
    ),
  );

export const faultyMigration: Episode<Db, Client> = {
  cases: Object.values(MIGRATION_CASES),
  async run(operator) {
    const { cluster, random } = operator;
    const observer = observerOf(cluster.run);
    const fault = pick(random, [RELEASE.editedMigration, RELEASE.randomMigration, RELEASE.throwsOnLateData]);
    const order = shuffle(random, [...cluster.members]);
    const faulty = fault === RELEASE.throwsOnLateData ? order : [pick(random, order)];
    const setLateData = (isPresent: boolean) => operator.call('a write', (db) => db.call.setLateData(isPresent));
    await untilFormatLevel(operator);

    for (const id of order) {
      if (id === order.at(-1)) await setLateData(true);
      await deploy(operator, id, faulty.includes(id) ? fault : RELEASE.migration);
      await operator.untilReady();
    }

    await expectRefusal(operator);
    operator.covered(MIGRATION_CASES[fault]);

    if (fault === RELEASE.throwsOnLateData) {
      await setLateData(false);
    } else {
      await deploy(operator, faulty[0]!, RELEASE.migration);
    }

    await operator.untilReady();
    await operator.call('the activation', (db) => db.activate());
    await operator.until('the new state version', () =>
      order.every((id) => cluster.member(id)?.status().release?.active.stateVersion === 2),
    );
    operator.covered(MIGRATION_CASES.activated);

    if (chance(random, 0.4)) {
      observer.canaries.add(order[0]!);
      await deploy(operator, order[0]!, RELEASE.editedMigration, 0);
    }

    await untilRecovered(operator);
    if (observer.exclusions > 0) operator.covered(MIGRATION_CASES.replayed);
  },
};
