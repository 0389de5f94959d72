import { expect, test, vi } from 'vitest';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';

test.each(PROTOCOL_NAMES)('on %s, a snapshot frees the log although many flushes overtake it', async (protocol) => {
  const s = await scenario(protocol, { ids: ['n1'], checkIntervalMs: 0 });
  const [db, storage] = [s.member('n1'), s.storage('n1')];
  async function add(times: number) {
    for (let i = 0; i < times; i++) await db.call.add(1);
  }
  const create = storage.snapshots.create.bind(storage.snapshots);
  vi.spyOn(storage.snapshots, 'create').mockImplementationOnce(async (name) => {
    const writer = await create(name);
    const finish = writer.finish.bind(writer);
    vi.spyOn(writer, 'finish').mockImplementation((...args) => add(300).then(() => finish(...args)));
    return writer;
  });
  await s.run(add(1_000));
  const covered = storage.status().durablePosition;
  await s.run(db.snapshot());
  expect(storage.status().firstPosition).toBeGreaterThan(covered / 2);
  const restarted = await s.run(s.start('n1'));
  expect(await s.run(restarted.query.count())).toBe(1_300);
});
