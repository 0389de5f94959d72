/** Before transactions, a command has stored a `Buffer`, which a snapshot cannot hold. */
import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { AT_LEVEL_6 } from './old-level.ts';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

const same = (value) => value;
const ledger = (store = same, read = same) => ({
  state: { head: new Uint8Array(32), ids: [] },
  commands: {
    append(state, data) {
      state.head = store(createHash('sha256').update(state.head).update(data).digest());
      state.ids.push(read(state.head).toString('hex'));
      return state.head;
    },
  },
});

describe.each(PROTOCOL_NAMES)('on %s', (protocol) => {
  test('checkState() names the value when it times out', async () => {
    const s = await scenario(protocol, { ...ledger(), ...AT_LEVEL_6 });
    await s.run(s.member('n1').call.append('a'));
    const startMs = s.clock.now();
    await expect(s.run(s.member('n1').checkState({ timeoutMs: 1_000 }))).rejects.toMatchObject({
      name: 'NotApplied',
      code: 'timeout',
      message: expect.stringContaining('state.head cannot be serialized'),
    });
    expect(s.clock.now() - startMs).toBeGreaterThanOrEqual(1_000);
  });

  test('the warning names both conversions, which keep every stored value', async () => {
    const s = await scenario(protocol, { ...ledger(), ...AT_LEVEL_6 });
    const idsOn = (id: string) => s.run(s.member(id).read(({ ids }) => ids));
    for (const data of ['a', 'b', 'c']) await s.run(s.member('n1').call.append(data));
    await expect(s.run(s.member('n1').snapshot())).rejects.toThrow('state.head');
    expect(s.health('n1').warnings).toContainEqual({
      code: 'state-not-serializable',
      detail: expect.stringMatching(/new Uint8Array\(buffer\).*Buffer\.from\(bytes\).*same values.*short outage/),
    });
    const before = await idsOn('n1');

    await s.run(Promise.all(IDS.map((id) => s.member(id).close())));
    const corrected = ledger((buffer) => new Uint8Array(buffer), Buffer.from);
    await s.run(Promise.all(IDS.map((id) => s.start(id, corrected))));
    await s.run(s.member('n1').snapshot());
    for (const id of IDS) expect([await idsOn(id), s.health(id).warnings]).toEqual([before, []]);
  });

  test('a migration that stores a Buffer also gets both conversions', async () => {
    const s = await scenario(protocol, { ...ledger(), ...AT_LEVEL_6 });
    const migrate = (state) => ({ ...state, lastCommittedBlockHash: Buffer.alloc(32) });
    for (const id of IDS) await s.run(s.start(id, { stateVersion: 2, previous: ledger(), migrate }));
    await s.until(() => s.logs.some((line) => /new Uint8Array\(buffer\).*Buffer\.from\(bytes\)/.test(line)));
    expect(s.health('n1').warnings).toMatchObject([{ code: 'migration-failed' }]);
  });

  test('a Buffer in a result arrives as a plain Uint8Array, so no result has that warning', async () => {
    const s = await scenario(protocol, { ...ledger(), ...AT_LEVEL_6 });
    const result = await s.run(s.member('n1').call.append(Buffer.from('a')));
    expect([result.constructor, result.length]).toEqual([Uint8Array, 32]);
  });
});
