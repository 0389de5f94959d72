import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { dsys } from './dsys.ts';

const YEAR_MS = 365 * 86_400_000;
const folder = newFolder('dsys-reset-clock-');

describe.each([
  ['raft', raft.replicate],
  ['paxos', paxos.replicate as unknown as typeof raft.replicate],
])('dsys %s reset-clock', (family, replicate) => {
  /** Starts a service whose `this.now` is a year ahead. */
  async function ahead() {
    const admin = `127.0.0.1:${await freePort()}`;
    const db = await replicate({
      name: 'shop',
      id: 'n1',
      dir: `${folder}/${family}`,
      members: { n1: `127.0.0.1:${await freePort()}` },
      create: 'if-all-empty',
      admin,
      log() {},
      state: {},
      commands: { touch() {} },
    });
    onTestFinished(() => db.close());
    const wrongMs = Date.now() + YEAR_MS;
    const clock = vi.spyOn(Date, 'now').mockReturnValue(wrongMs);
    await db.call.touch().finally(() => clock.mockRestore());
    return { db, wrongMs, run: (call: string) => dsys(`${family} ${call} --url http://${admin}`) };
  }

  test('sets this.now back once confirmed, which ends the warning', async () => {
    const { db, wrongMs, run } = await ahead();
    expect((await run('status')).out).toContain('365 days ahead');
    expect((await run('reset-clock')).code).not.toBe(0);
    expect(db.status()).toMatchObject({ now: wrongMs, clockEpoch: 0 });

    const { code, out } = await run('reset-clock --yes --json');
    expect([code, JSON.parse(out)]).toMatchObject([0, { outcome: 'reset', from: wrongMs, clockEpoch: 1 }]);
    expect(db.status().now).toBeLessThanOrEqual(Date.now());
    expect((await run('status')).out).not.toContain('ahead');
    expect((await run('reset-clock --yes')).out).toMatch(/^this\.now is \S+, in clock epoch 2\n$/);
  });
});
