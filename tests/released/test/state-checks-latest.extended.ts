/** The latest release and the current code verify each other's checksums and digests. */
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { describe, expect, onTestFinished, test } from 'vitest';
import { freeAddresses } from './addresses.ts';
import { apis, type Version } from './apis.ts';
import { NO_TIMEOUT_MS, THREE } from './clusters-0.0.0-beta.ts';
import { PROTOCOLS } from './clusters-0.1.0.ts';
import { digestedAt, everyWrite, KINDS_OF_WRITE, NO_PERIODIC_CHECK } from './clusters-0.13.0.ts';
import { RELEASED_LEVEL } from './releases.ts';
import { createLog } from './rolling-upgrade.ts';
import { stopAbruptly } from './stop-abruptly.ts';
import { replicateOf } from './upgrade-tests.ts';

/** A check of this many records takes several turns of the event loop, between which commands arrive. */
const RECORDS = 40_000;
const CHECKS = 3;

const ACCOUNTS = {
  state: new Map<number, { cents: number; history: number[] }>(),
  commands: {
    open(accounts, count: number): void {
      for (let id = 0; id < count; id++) accounts.set(id, { cents: 0, history: [] });
    },
    /** Changes one account, and moves another to the end of the map. */
    shuffle(accounts, isFailing: boolean): void {
      const pick = (): number => Math.floor(this.random() * accounts.size);
      const [changed, moved] = [accounts.get(pick()), pick()];
      changed.history.push(++changed.cents);
      const account = accounts.get(moved);
      accounts.delete(moved);
      accounts.set(moved, account);
      if (isFailing) throw new Error('on purpose');
    },
  },
};

describe.each(PROTOCOLS)('replicate() on %s', (protocol) => {
  async function setUp(ids: readonly string[]) {
    const [folder, members, errors] = [newFolder('released-checks-'), await freeAddresses(ids), [] as string[]];
    for (const id of ids) await createLog('released', join(folder, id));

    async function start(id: string, version: Version, definition: object) {
      const member = await replicateOf(
        apis[version],
        protocol,
      )({
        ...definition,
        ...NO_PERIODIC_CHECK,
        name: 'checks',
        id,
        dir: join(folder, id),
        members,
        create: 'if-all-empty',
        maxFormatLevel: RELEASED_LEVEL,
        timeoutMs: NO_TIMEOUT_MS,
        log: (level, message) => void (level === 'error' && errors.push(`${id}: ${message}`)),
      });
      onTestFinished(() => member.close());
      return member;
    }
    return { errors, start };
  }

  test.each([
    ['current', 'released'],
    ['released', 'current'],
  ] as const)('a member that is %s agrees with two %s ones in state checks under traffic', async (own, other) => {
    const { errors, start } = await setUp(THREE);
    const members = await Promise.all(THREE.map((id) => start(id, id === 'n1' ? own : other, ACCOUNTS)));
    await members[0].call.open(RECORDS);

    let isChecking = true;
    const traffic = members.map(async ({ call }) => {
      do {
        await Promise.all([call.shuffle(false), expect(call.shuffle(true)).rejects.toThrow('on purpose')]);
      } while (isChecking);
    });
    async function check(): Promise<void> {
      // It resolves only if a majority has the member's checksum. For n1, that takes a member of the other version.
      for (let i = 0; i < CHECKS; i++) await Promise.all(members.map((member) => member.checkState()));
    }
    await Promise.all([check().finally(() => (isChecking = false)), ...traffic]);

    expect(errors).toEqual([]);
  });

  // The other direction is in the frozen samples.
  test('after a crash, the release verifies its replay with the digests of the current code', async () => {
    const { start } = await setUp(['n1']);
    const current = await start('n1', 'current', everyWrite());
    for (const kind of KINDS_OF_WRITE) await current.call.write(kind, 10, false);
    const contents = await current.query.contents();
    await stopAbruptly(current);

    const edited = everyWrite(digestedAt(RELEASED_LEVEL).at(-1));
    await expect(start('n1', 'released', edited)).rejects.toMatchObject({ cause: { code: 'replay-mismatch' } });
    expect(await (await start('n1', 'released', everyWrite())).query.contents()).toEqual(contents);
  });
});
