/** Members of the latest release and current members agree on the activation of a migration that loses data. */

import { newFolder } from '@dsys/machine-kit';
import { describe, expect, onTestFinished, test } from 'vitest';
import { freeAddresses } from './addresses.ts';
import { apis } from './apis.ts';
import { NO_TIMEOUT_MS } from './clusters-0.0.0-beta.ts';

const IDS = ['n1', 'n2', 'n3'];
const FIRST = { state: { count: 0, cache: ['x'] }, commands: { add: (state) => ++state.count } };
const CLEARING = { ...FIRST, stateVersion: 2, previous: FIRST, migrate: (state) => ({ ...state, cache: [] }) };
const DECLARING = { ...CLEARING, discards: { 2: ['state.cache'] } };

describe.each(['replicateOnRaft', 'replicateOnPaxos'] as const)('%s', (protocol) => {
  /** Starts released members, and returns them with a function that replaces one. */
  async function cluster() {
    const [addresses, folder] = [await freeAddresses(), newFolder('released-activation-')];
    const start = async (id: string, api: keyof typeof apis, definition: object) => {
      const where = { name: 'cache', id, dir: `${folder}/${id}`, members: addresses };
      const member = await apis[api][protocol]({ ...definition, ...where, timeoutMs: NO_TIMEOUT_MS, log() {} });
      onTestFinished(() => member.close());
      return member;
    };

    const members = await Promise.all(IDS.map((id) => start(id, 'released', FIRST)));
    async function deploy(i: number, api: keyof typeof apis, definition: object): Promise<void> {
      await members[i].close();
      members[i] = await start(IDS[i], api, definition);
    }
    return { members, deploy };
  }

  test.each([
    ['current', 'released'],
    ['released', 'current'],
  ] as const)('a member that is %s stops it among %s ones, until it declares the loss too', async (own, other) => {
    const { members, deploy } = await cluster();
    for (const i of [1, 2]) await deploy(i, other, DECLARING);
    await deploy(0, own, CLEARING);
    await expect(members[2].activate()).rejects.toThrow('state.cache (emptied)');
    expect(await members[2].call.add()).toBe(1);

    await deploy(0, own, DECLARING);
    expect(await members[2].activate()).toMatchObject({ stateVersion: 2 });
    for (const member of members) expect(await member.read((state) => state)).toEqual({ count: 1, cache: [] });
    await Promise.all(members.map((member) => member.checkState()));
  });
});
