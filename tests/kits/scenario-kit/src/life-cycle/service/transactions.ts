/** Commands that change the state and then throw, before, during and after a rise of the format level. */
import { chance, shuffle } from '@dsys/core';
import { CommandFailed } from '@dsys/core/service';
import type { Process } from '../process.ts';
import type { Episode, Workload } from '../types.ts';
import { ATTEMPTS, type Client, type Db } from './definition.ts';

/** The level of the previous release. */
export const HELD_LEVEL = 7;

const WHILE_HELD = 'a command throws while maxFormatLevel holds the level';
const AFTER_RISE = 'a command throws at the newest level';

const levelOf = (db: Db): number => db.status().formatLevel.active;

export const failedCommands: Workload<Db, Client> = {
  invariant: 'a command that throws changes nothing',
  cases: [WHILE_HELD, AFTER_RISE],
  create({ violated, covered }) {
    let started = 0;

    async function attempt(db: Db | Client, options = {}): Promise<void> {
      const id = `${++started}`;
      try {
        await db.with(options).call.attempt(id);
        violated(`Attempt ${id} did not throw.`);
      } catch (error) {
        if (!(error instanceof CommandFailed)) throw error;
        if ('node' in db) covered(levelOf(db) > HELD_LEVEL ? AFTER_RISE : WHILE_HELD);
      }
    }

    async function verify(db: Db | Client, options = {}): Promise<void> {
      const ids = await db.with(options).query.get(ATTEMPTS);
      if (ids) violated(`These attempts have kept their changes: ${ids}.`);
    }

    const attemptAndVerify = (db: Db | Client, options = {}): Promise<void> =>
      attempt(db, options).then(() => verify(db, options));

    // A second call in the same turn makes a batch.
    const start = (db: Db | Client, process: Process): void =>
      process.repeat(
        () => Promise.all([attemptAndVerify(db), chance(process.env.random, 0.3) && db.call.token()]),
        3_000,
      );

    return { onMember: start, onClient: start, probe: attemptAndVerify };
  },
};

const RISEN = 'the format level rises when the last member drops maxFormatLevel';

/** Restarts each member without `maxFormatLevel`, if the run began with that option. */
export const levelRise: Episode<Db, Client> = {
  cases: [RISEN],
  async run(operator) {
    const { cluster, random } = operator;
    const held = cluster.members.filter((id) => cluster.deployments.get(id)!.maxFormatLevel !== undefined);
    const levels = (): number[] => cluster.members.flatMap((id) => cluster.member(id) ?? []).map(levelOf);

    for (const id of shuffle(random, held)) {
      await operator.sleep(0, 1_000);
      if (levels().some((level) => level > HELD_LEVEL)) throw new Error(`The level rose while ${id} held it.`);
      await operator.stop(id, chance(random, 0.5) ? 'close' : 'kill');
      await operator.start(id, { maxFormatLevel: undefined });
      await operator.untilReady();
    }

    await operator.until('the format level to rise', () => levels().some((level) => level > HELD_LEVEL));
    if (held.length > 0) operator.covered(RISEN);
    await operator.sleep(500, 2_000);
  },
};
