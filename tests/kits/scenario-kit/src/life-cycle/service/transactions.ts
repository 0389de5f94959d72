/** Commands that change the state and then throw, before, during and after the rise to the format level of transactions. */
import { chance, shuffle } from '@dsys/core';
import { CommandFailed, NotApplied } from '@dsys/core/service';
import type { Process } from '../process.js';
import type { Episode, Workload } from '../types.js';
import { ATTEMPTS, type Client, type Db } from './definition.js';

/** The last level at which a command that throws keeps its changes. */
export const HELD_LEVEL = 6;

const KEPT = 'a command that throws keeps its changes at level 6';
const UNDONE = 'a command that throws changes nothing from level 7';
const BOTH = 'one state has a failed command that kept its changes, and lacks a later one';

const levelOf = (db: Db): number => db.status().formatLevel.active;

export const failedCommands: Workload<Db, Client> = {
  invariant: 'a command that throws keeps its changes below level 7, and none from it',
  cases: [KEPT, UNDONE, BOTH],
  create({ violated, covered }, cluster) {
    /** Whether each call must have kept its change. A call that overlaps the rise or a restore has no entry. */
    const expected = new Map<string, boolean>();
    let started = 0;
    /** The latest restore after which a member has shown the new level. A restore can bring an older level back. */
    let risenAfterRestores = -1;

    async function attempt(db: Db | Client, options = {}): Promise<void> {
      const id = `${++started}`;
      if ('node' in db && levelOf(db) > HELD_LEVEL) risenAfterRestores = cluster.restores;
      const hasRisen = risenAfterRestores === cluster.restores;
      if (hasRisen) expected.set(id, false);

      try {
        await db.with(options).call.attempt(id);
        violated(`Attempt ${id} did not throw.`);
      } catch (error) {
        if (error instanceof NotApplied) expected.set(id, false);
        if (!(error instanceof CommandFailed)) throw error;
        if (hasRisen) covered(UNDONE);

        // A member has applied its own call, so the call ran at its present level or below.
        if ('node' in db && levelOf(db) <= HELD_LEVEL && !cluster.mayLoseWrites) {
          expected.set(id, true);
          covered(KEPT);
        }
      }
    }

    async function verify(db: Db | Client, options = {}): Promise<void> {
      const known = [...expected];
      const ids = ((await db.with(options).query.get(ATTEMPTS)) ?? '').split(' ');
      if (new Set(ids).size < ids.length) violated(`An attempt ran twice: ${ids}.`);
      for (const [id, isKept] of known) {
        if (ids.includes(id) !== isKept) violated(`Attempt ${id} has ${isKept ? 'lost' : 'kept'} its change.`);
      }
      if (risenAfterRestores >= 0 && known.some(([, isKept]) => isKept) && known.at(-1)![1] === false) covered(BOTH);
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
