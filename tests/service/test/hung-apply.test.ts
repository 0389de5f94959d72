import { describe, expect, onTestFinished, test } from 'vitest';
import { customMachine } from './custom-machine.ts';
import { gate, PROTOCOL_NAMES, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  /** Each batch of a member waits for the result of its function in `delays`. */
  async function cluster() {
    const s = await scenario(protocol, { isStarted: false, nodeOptions: { limits: { outstandingBytes: 5_000 } } });
    const delays: Record<string, () => Promise<void>> = {};
    const machineOf = (id: string) =>
      customMachine({
        async apply(entries) {
          await delays[id]?.();
          return entries.map(({ bytes }) => bytes);
        },
      });
    await s.run(Promise.all(IDS.map((id) => s.start(id, machineOf(id)))));
    await s.advance(500);

    function hang(id: string): () => void {
      const { opened, open } = gate();
      delays[id] = () => opened;
      onTestFinished(open);
      return open;
    }
    return { s, delays, hang, write: (id: string) => s.run(s.member(id).propose(new Uint8Array(3_000))) };
  }

  test('an overloaded leader whose apply hangs hands over, and is healthy again once apply returns', async () => {
    const { s, hang, write } = await cluster();
    const [hung, writer] = [s.leader(), s.followers()[0]];
    const resume = hang(hung);
    const since = s.clock.now();
    for (let i = 0; i < 4; i++) await write(writer);
    expect(s.clock.now() - since).toBeLessThan(4_000);

    const successor = s.leader();
    expect(successor).not.toBe(hung);
    resume();
    await write(hung);
    await s.advance(500);
    for (const id of IDS) expect(s.health(id)).toEqual({ live: true, ready: true, reasons: [], warnings: [] });
    expect(s.leader()).toBe(successor);
  });

  test('if all members are slow, the slowest keeps leading, and a later hang is handled as quickly as ever', {
    tags: 'extended',
  }, async () => {
    const { s, delays, hang, write } = await cluster();
    const [leader, healthy, other] = [s.leader(), ...s.followers()];
    for (const id of IDS)
      delays[id] = () => new Promise((resolve) => s.clock.wakeAfter(id === leader ? 6_000 : 2_500, resolve));
    for (let i = 0; i < 5; i++) {
      await write(leader);
      expect(s.leader()).toBe(leader);
    }

    delete delays[healthy];
    await s.advance(10_000);
    hang(leader);
    hang(other);
    await write(healthy);
    await s.advance(3_500);
    expect(s.leader()).toBe(healthy);
  });
});
