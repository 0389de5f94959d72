/** Members of the latest release and current members agree on holds and activations. */

import { newFolder } from '@dsys/machine-kit';
import { expect, onTestFinished, test } from 'vitest';
import { freeAddresses } from './addresses.js';
import { apis } from './apis.js';
import { FORMAT_LEVEL, NO_TIMEOUT_MS, until } from './clusters-0.0.0-beta.js';

const IDS = ['n1', 'n2', 'n3'];
const FIRST = { state: { count: 0 }, commands: { add: (state) => ++state.count } };
const FORGETFUL = {
  ...FIRST,
  state: { count: 0, limit: 5 },
  stateVersion: 2,
  previous: FIRST,
  migrate: (state) => state,
};

test.each(['replicateOnRaft', 'replicateOnPaxos'] as const)(
  '%s: one current member holds a migration until a released one activates it',
  async (protocol) => {
    const [addresses, folder] = [await freeAddresses(), newFolder('released-hold-')];
    const start = async (id: string, definition: typeof FIRST) => {
      const options = {
        name: 'hold',
        id,
        dir: `${folder}/${id}`,
        members: addresses,
        timeoutMs: NO_TIMEOUT_MS,
        log() {},
      };
      const member = await apis[id === 'n1' ? 'current' : 'released'][protocol]({ ...definition, ...options });
      onTestFinished(() => member.close());
      return member;
    };

    const members = await Promise.all(IDS.map((id) => start(id, FIRST)));
    const deploy = async (definition: typeof FIRST) => {
      for (const [i, id] of IDS.entries()) members[i] = await members[i].close().then(() => start(id, definition));
    };
    await until(() => members.every((member) => member.status().formatLevel.active === FORMAT_LEVEL));
    await deploy(FIRST); // Each start now publishes the paths.
    expect(await members[0].activate()).toMatchObject({ stateVersion: 1 });

    await deploy(FORGETFUL);
    expect(await members[2].call.add()).toBe(1);
    expect(members[2].status().release).toMatchObject({ activation: 'manual', active: { stateVersion: 1 } });

    expect(await members[2].activate()).toMatchObject({ stateVersion: 2 });
    await until(() => members[0].health().warnings.every(({ code }) => code !== 'field-missing'));
    await Promise.all(members.map((member) => member.checkState()));
  },
);
