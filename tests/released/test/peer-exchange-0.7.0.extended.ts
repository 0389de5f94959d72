/** Release 0.7.0 does not know the frames of the peer exchange. It must drop them and keep running. */
import { withBufferedSnapshots } from '@dsys/core';
import { ManualClock } from '@dsys/core/driver';
import { expect, test } from 'vitest';
import { apis } from './apis-0.7.0.js';

const IDS = ['old', 'new', 'down'];
/** A response that lists the member `x` at the address `y` in entry 9. */
const RESPONSE = Uint8Array.of(0xff, 1, 1, 1, 1, 0x78, 1, 0x79, 9);

test.each(['RaftNode', 'MultiPaxosNode'] as const)(
  'a %s of 0.7.0 drops the frames of the peer exchange',
  async (name) => {
    const { current, released } = apis;
    const [clock, network] = [new ManualClock(), current.memoryNetwork()];
    const transports = { old: network.join('old'), new: network.join('new') };

    const start = (api: typeof current, id: 'old' | 'new') => {
      const empty = () => new Uint8Array(0);
      const stateMachine = withBufferedSnapshots({
        apply: (entries) => entries.map(empty),
        snapshot: empty,
        restore() {},
      });
      const members = IDS.map((each) => ({ id: each, address: each }));
      const parts = { transport: transports[id], storage: api.openMemory(), stateMachine, clock };
      return api[name].bootstrap({ cluster: 'mixed', id, members, ...parts });
    };

    const pass = async (ms: number): Promise<void> => {
      for (let passedMs = 0; passedMs < ms; passedMs += 20) {
        clock.advance(20);
        await clock.settle();
      }
    };

    // Only requests of the peer exchange arrive, so there is no leader.
    network.lose(({ frame }) => frame[0] !== 0xff);
    const [old, upgraded] = [await start(released, 'old'), await start(current, 'new')];
    await pass(3_500);
    transports.new.send('old', RESPONSE);
    await pass(20);
    expect(old.status().counts.rejected.malformed).toBe(4);
    expect(old.status().peers.map(({ id }) => id)).not.toContain('x');

    // Every quorum includes the old node.
    network.lose(null);
    await pass(5_000);
    const writes = [old, upgraded].map((node) => node.propose(Uint8Array.of(1)));
    await pass(500);
    expect((await Promise.all(writes)).map(({ outcome }) => outcome).sort()).toEqual(['applied', 'not-leader']);
    expect(old.health()).toMatchObject({ live: true, ready: true });

    await Promise.all([old.close(), upgraded.close(), pass(100)]);
  },
);
