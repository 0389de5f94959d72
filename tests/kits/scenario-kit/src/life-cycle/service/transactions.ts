/** Commands that change the state and then throw, before, during and after a rise of the format level. */
import { chance, shuffle } from '@dsys/core';
import { CommandFailed } from '@dsys/core/service';
import { FORMAT_LEVEL } from '@dsys/core/service/internal';
import type { Operator } from '../operator.ts';
import type { Process } from '../process.ts';
import type { Episode, Workload } from '../types.ts';
import { ATTEMPTS, type Client, type Db } from './definition.ts';

/** The highest level below the floor. */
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

const RISEN = 'the format level rises when the last member allows it';
const RISEN_AT_START = 'stopped members raise the format level to the floor while they start';

type ServiceOperator = Operator<Db, Client>;

const levelsOf = ({ cluster }: ServiceOperator): number[] =>
  cluster.members.flatMap((id) => cluster.member(id) ?? []).map(levelOf);

const stop = (operator: ServiceOperator, id: string): Promise<void> =>
  operator.stop(id, chance(operator.random, 0.5) ? 'close' : 'kill');

/** The members keep serving at the held level, and negotiate the next one. */
async function raiseByRollingRestart(operator: ServiceOperator, held: string[]): Promise<void> {
  const hasRisen = (): boolean => levelsOf(operator).some((level) => level > HELD_LEVEL);

  for (const id of shuffle(operator.random, held)) {
    await operator.sleep(0, 1_000);
    if (hasRisen()) throw new Error(`The level rose while ${id} held it.`);
    await stop(operator, id);
    await operator.start(id, { maxFormatLevel: FORMAT_LEVEL });
    await operator.untilReady();
  }

  await operator.until('the format level to rise', hasRisen);
  operator.covered(RISEN);
}

/** The members start on their old directories with today's floor. */
async function raiseByFullRestart(operator: ServiceOperator): Promise<void> {
  const { members } = operator.cluster;
  for (const id of members) await stop(operator, id);
  for (const id of members) await operator.start(id, { maxFormatLevel: undefined });
  await operator.untilReady();

  if (levelsOf(operator).includes(HELD_LEVEL)) throw new Error('A member is ready below the floor.');
  operator.covered(RISEN_AT_START);
}

/** Ends the hold on the format level, if the run began with one. */
export const levelRise: Episode<Db, Client> = {
  cases: [RISEN, RISEN_AT_START],
  async run(operator) {
    const { cluster, random } = operator;
    const held = cluster.members.filter((id) => cluster.deployments.get(id)!.maxFormatLevel === HELD_LEVEL);
    if (held.length === 0) return;

    if (chance(random, 0.5)) await raiseByRollingRestart(operator, held);
    else await raiseByFullRestart(operator);
    await operator.sleep(500, 2_000);
  },
};
