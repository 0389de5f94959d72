/**
 * Draws two layouts of the same users, and migrates from one to the other. That keeps every value, so it must pass at every
 * size. Its twin omits one field, and must fail.
 */
import { seededRandom, unit } from '@dsys/codec/random';
import { expect, test } from 'vitest';
import { dryRunOf } from './dry-run.ts';

const FIRST_SEED = Number(process.env['DSYS_SEED'] ?? 1);
const SEEDS = Number(process.env['DSYS_SEEDS'] ?? 24);
const MAX_SIZE = 1_000;

type Fields = Record<string, unknown>;
type User = Fields & { readonly id: string | number; readonly team: string };
type Pick = <T>(choices: readonly T[]) => T;
type Entry = readonly [user: User, record: Fields];

const DROPPABLE = ['name', 'email', 'age', 'isAdmin', 'isBanned', 'since', 'tags', 'note'];

const byId = (entries: readonly Entry[]) => entries.map(([{ id }, record]) => [id, record] as const);
const recordsOf = (entries: readonly Entry[]) => entries.map(([, record]) => record);

/** Each has the field that its keys hold, if any. The initial state omits those that commands create on first use. */
const CONTAINERS: Record<string, { key?: string; isOmitted?: true; of(entries: readonly Entry[]): object }> = {
  array: { of: recordsOf },
  'reversed array': { of: (entries) => recordsOf(entries).reverse() },
  Set: { of: (entries) => new Set(recordsOf(entries)) },
  Map: { key: 'id', of: (entries) => new Map(byId(entries)) },
  pairs: { of: (entries) => entries.map(([{ id }, { id: _, ...record }]) => [id, record]) },
  dictionary: { key: 'id', of: (entries) => Object.fromEntries(byId(entries)) },
  'undeclared dictionary': { key: 'id', isOmitted: true, of: (entries) => Object.fromEntries(byId(entries)) },
  groups: {
    key: 'team',
    of: (entries) =>
      new Map(
        Array.from(
          Map.groupBy(entries, ([{ team }]) => team),
          ([team, group]) => [team, recordsOf(group)],
        ),
      ),
  },
  halves: {
    of: (entries) => ({
      even: recordsOf(entries.filter((_, i) => i % 2 === 0)),
      odd: recordsOf(entries.filter((_, i) => i % 2 === 1)),
    }),
  },
};

function drawUsers(size: number, pick: Pick): User[] {
  const idOf = pick([(i: number) => `u${i}`, (i: number) => 1_000 + i, (i: number) => `user-${i}@example.com`]);
  return Array.from({ length: size }, (_, i) => ({
    id: idOf(i),
    team: pick(['red', 'green', 'blue']),
    name: `User ${i}`,
    email: `${i}@example.org`,
    age: pick([20, 30, 40]),
    isAdmin: pick([true, false]),
    isBanned: pick([true, false, false]),
    since: new Date(86_400_000 * (i + 1)),
    tags: ['a', 'b'].slice(i % 3),
    ...(i % 7 === 0 && { note: pick(['vip', null]) }),
  }));
}

/** Returns the state for a list of users, and the initial state. */
function drawLayout(pick: Pick) {
  const { key, isOmitted, of } = CONTAINERS[pick(Object.keys(CONTAINERS))]!;
  const [name, isNested] = [pick(['users', 'users', 'people']), pick([false, false, true])];
  const [repeatsKey, hasTagSet] = [pick([true, false]), pick([true, false])];
  const places = new Map(DROPPABLE.map((field) => [field, pick(['same', 'same', 'renamed', 'nested'])]));

  const recordOf = (user: User): Fields => {
    const record: Fields = {};
    for (const [field, given] of Object.entries(user)) {
      if (field === key && !repeatsKey) continue;

      const value = field === 'tags' && hasTagSet ? new Set(given as string[]) : given;
      if (places.get(field) === 'nested') {
        record['details'] = { ...(record['details'] as Fields), [field]: value };
      } else {
        record[places.get(field) === 'renamed' ? `${field}2` : field] = value;
      }
    }
    return record;
  };

  const stateWith = (fields: Fields): object =>
    isNested ? { directory: { region: 'eu', ...fields } } : { region: 'eu', ...fields };
  return {
    stateOf: (users: readonly User[]) => stateWith({ [name]: of(users.map((user) => [user, recordOf(user)])) }),
    initial: stateWith(isOmitted ? {} : { [name]: of([]) }),
  };
}

test.each(Array.from({ length: SEEDS }, (_, i) => FIRST_SEED + i))(
  'a new layout of the same values passes, and fails without one field (seed %i)',
  async (seed) => {
    const random = seededRandom(seed);
    const pick: Pick = (choices) => choices[Math.floor(unit(random) * choices.length)]!;
    const size = seed % 12 === 0 ? MAX_SIZE : Math.floor((MAX_SIZE + 1) ** unit(random));
    const [users, from, to, dropped] = [drawUsers(size, pick), drawLayout(pick), drawLayout(pick), pick(DROPPABLE)];

    const outcomeWith = (kept: readonly User[]): Promise<string> => {
      const previous = { state: from.initial, commands: {} };
      const migrate = (): object => to.stateOf(kept);
      const definition = { stateVersion: 2, previous, migrate, state: to.initial, commands: {} };
      return dryRunOf(definition, from.stateOf(users)).then(() => 'passed', String);
    };

    const replay = `${size} users; replay with DSYS_SEED=${seed} DSYS_SEEDS=1 npx vitest run test/replicated/migration-layouts.test.ts`;
    expect(await outcomeWith(users), replay).toBe('passed');

    const incomplete = users.map(({ [dropped]: _, ...user }) => user as User);
    expect(await outcomeWith(incomplete), `without ${dropped}, ${replay}`).toContain('migrate loses data');
  },
);
