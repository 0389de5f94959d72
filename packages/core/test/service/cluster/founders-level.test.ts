/** How the founders of a cluster settle its format level, and the file that keeps it. */
import { joinBytes } from '@dsys/codec';
import { openMemory, WalError } from '@dsys/wal';
import { describe, expect, test, vi } from 'vitest';
import { refusal } from '../../../src/replicated/wire-format.ts';
import {
  adoptedLevel,
  FOUNDERS_LEVEL_FILE,
  lowestLimit,
  NO_LEVEL,
  readFoundersLevel,
  writeFoundersLevel,
} from '../../../src/service/cluster/founders-level.ts';
import { RequestFailed } from '../../../src/service/cluster/network.ts';
import type { Answer } from '../../../src/service/cluster/peer-queries.ts';
import { writeFile } from '../../../src/service/divergence/files.ts';
import { UNKNOWN_VERSION } from '../fakes.ts';

const FAILED = { type: 'failed', error: new RequestFailed('lost', 'no response') } as const;
const reply = (diskId: string, changes: object = {}): Answer => ({
  type: 'foundersLevel',
  diskId,
  maxLevel: 9,
  clusterId: '',
  recordedLevel: NO_LEVEL,
  ...changes,
});
const answers = (n2: Answer, n3: Answer) => new Map(Object.entries({ n2, n3 }));

test.each<[string, number, Answer, number | null]>([
  ['all allow the same level', 9, reply('n3'), 9],
  ['the creator allows less', 8, reply('n3'), 8],
  ['another founder allows less', 9, reply('n3', { maxLevel: 7 }), 7],
  ['a founder refuses the request', 9, UNKNOWN_VERSION, null],
  ['a founder is silent', 9, FAILED, null],
  ['a founder has not opened its disk', 9, refusal('unavailable'), null],
  ['a founder answers from another disk', 9, reply('other'), null],
])("the creator's level if %s", (_, ownLimit, n3, expected) => {
  const others = ['n2', 'n3'].map((id) => ({ id, address: id, diskId: id }));
  expect(lowestLimit(ownLimit, others, answers(reply('n2'), n3))).toBe(expected);
});

test.each<[string, Answer, Answer, number | null]>([
  ['one source is silent', FAILED, reply('n3', { clusterId: 'c', recordedLevel: 8 }), 8],
  ['one source refuses the request', UNKNOWN_VERSION, reply('n3', { clusterId: 'c', recordedLevel: 8 }), 8],
  ['the source has recorded none', FAILED, reply('n3', { clusterId: 'c' }), NO_LEVEL],
  ['the only source refuses the request', FAILED, UNKNOWN_VERSION, null],
  ['the source has lost its disk since', FAILED, reply('new'), null],
  ['all sources are silent', FAILED, FAILED, null],
])('the adopted level if %s', (_, n2, n3, expected) => {
  expect(adoptedLevel('c', answers(n2, n3))).toBe(expected);
});

describe('the file', () => {
  /** Version 1, with level 8 for the cluster `c1`. Never edit it. */
  const FROZEN = '010102633108';

  async function storeWith(hex: string) {
    const { snapshots } = openMemory();
    const chunks = (async function* () {
      yield Uint8Array.fromHex(hex);
    })();
    await writeFile(snapshots, 'founders-level', chunks);
    return snapshots;
  }

  test('is written and read as its frozen sample', async () => {
    const { snapshots } = openMemory();
    await writeFoundersLevel(snapshots, 'c1', 8);
    expect(joinBytes(await Array.fromAsync(snapshots.read(FOUNDERS_LEVEL_FILE))).toHex()).toBe(FROZEN);
    expect(await readFoundersLevel(await storeWith(FROZEN), 'c1')).toBe(8);
  });

  test('has no level for another cluster', async () => {
    expect(await readFoundersLevel(await storeWith(FROZEN), 'c2')).toBe(NO_LEVEL);
  });

  test.each([7, NO_LEVEL])('of an interrupted attempt is replaced by level %i', async (level) => {
    const snapshots = await storeWith(FROZEN);
    await writeFoundersLevel(snapshots, 'c1', level);
    expect(await readFoundersLevel(snapshots, 'c1')).toBe(level);
  });

  test.each([
    ['an unknown version', '020102633108'],
    ['a missing level', '0101026331'],
    ['an excessive length', '0101ffffffff0f'],
  ])('is refused with %s', async (_, hex) => {
    await expect(readFoundersLevel(await storeWith(hex), 'c1')).rejects.toMatchObject({ name: 'DecodeError' });
  });

  test.each(['remove', 'write', 'finish'])('is not reported as stored if the step "%s" fails', async (step) => {
    const snapshots = await storeWith(FROZEN);
    const failing = { [step]: () => Promise.reject(new Error('EIO')) };
    const create = snapshots.create.bind(snapshots);
    Object.assign(snapshots, failing, { create: async (name: string) => Object.assign(await create(name), failing) });
    await expect(writeFoundersLevel(snapshots, 'c1', 7)).rejects.toThrow('EIO');
  });

  test('counts as missing if it is damaged, but not if the disk fails', async () => {
    const snapshots = await storeWith(FROZEN);
    const failWith = (error: Error) =>
      vi.spyOn(snapshots, 'read').mockImplementation(() => {
        throw error;
      });

    failWith(new WalError('snapshot-damaged', 'bad checksum'));
    expect(await readFoundersLevel(snapshots, 'c1')).toBe(NO_LEVEL);
    failWith(new Error('EIO'));
    await expect(readFoundersLevel(snapshots, 'c1')).rejects.toThrow('EIO');
  });
});
