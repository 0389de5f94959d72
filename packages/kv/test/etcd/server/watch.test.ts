import { expect, test, vi } from 'vitest';
import { ALL, bytes, eventually, serve, text } from './harness.ts';

const key = bytes('a');

async function watching(options = {}) {
  const server = await serve(options);
  const watch = server.open('Watch');
  const request = (message) => {
    watch.send(message);
    return watch.next();
  };
  return { ...server, watch, request, create: (create_request) => request({ create_request }) };
}

/** Reads until every watch has reached a revision, and returns the revisions of each watch's events. */
async function revisionsUntil(watch, last: number, watches = 1) {
  const seen = new Map<bigint, number[]>();
  for (let done = 0; done < watches;) {
    const { watch_id, events, canceled } = await watch.next();
    expect(canceled).toBe(false);
    seen.set(watch_id, [...(seen.get(watch_id) ?? []), ...events.map(({ kv }) => kv.mod_revision)]);
    if (events.at(-1)?.kv.mod_revision === last) done++;
  }
  return [...seen.values()];
}
const upTo = (last: number) => Array.from({ length: last - 1 }, (_, i) => i + 2);

test('automatic IDs skip the chosen ones, and a duplicate ID or an empty range is refused', async () => {
  const { create, request } = await watching();
  const ids = [];
  for (const watch_id of [1n, 0n, 0n, 2n ** 63n - 1n]) ids.push((await create({ key, watch_id })).watch_id);
  expect(ids).toEqual([1n, 0n, 2n, 2n ** 63n - 1n]);
  const refused = { watch_id: -1n, created: true, canceled: true };
  expect(await create({ key, watch_id: 2n })).toMatchObject({
    ...refused,
    cancel_reason: expect.stringContaining('duplicate watch ID'),
  });
  expect(await create({ key, range_end: key })).toMatchObject({
    ...refused,
    cancel_reason: 'mvcc: watcher range is empty',
  });
  expect(await request({ cancel_request: { watch_id: 2n } })).toMatchObject({ watch_id: 2n, canceled: true });
  expect(await create({ key, watch_id: 2n })).toMatchObject({ watch_id: 2n, canceled: false });
});

test('a filter drops events, prev_kv adds the old version, and a half-closed stream continues', async () => {
  const { create, watch, put, call } = await watching();
  await create({ key, filters: [0, 7], prev_kv: true });
  watch.stream.end();
  await put('a', 'old');
  await call('DeleteRange', { key });
  expect(await watch.next()).toMatchObject({
    header: { revision: 3 },
    events: [{ type: 1, kv: { mod_revision: 3 }, prev_kv: { value: bytes('old') } }],
  });
});

test('a watch of compacted history is created, and then cancelled without a revision', async () => {
  const { create, watch, put, call } = await watching();
  await put('a');
  await put('a');
  await call('Compact', { revision: 3 });
  expect(await create({ key, start_revision: 2 })).toMatchObject({ created: true, canceled: false });
  expect(await watch.next()).toMatchObject({ header: { revision: 0 }, canceled: true, compact_revision: 3 });
});

test('a progress request is answered after all earlier events, with the revision of changes to other keys', async () => {
  const { watch, put } = await watching();
  for (let i = 0; i < 8; i++) await put('a', new Uint8Array(500_000));
  await put('other');
  watch.send({ create_request: { key, start_revision: 1 } });
  watch.send({ progress_request: {} });
  expect(await revisionsUntil(watch, 9)).toEqual([upTo(9)]);
  expect(await watch.next()).toMatchObject({ watch_id: -1n, header: { revision: 10 }, events: [] });
});

test('no progress is reported below the revision at which a watch starts', async () => {
  const { create, watch, put } = await watching({ progressIntervalMs: 1 });
  await create({ key, start_revision: 4, progress_notify: true });
  watch.send({ progress_request: {} });
  await put('other');
  await put('other');
  expect((await watch.next()).header.revision).toBe(3);
});

test('only a watch that asks for progress notifications gets them', async () => {
  const { create, watch } = await watching({ progressIntervalMs: 1 });
  await create({ key, watch_id: 1n });
  await create({ key, watch_id: 2n, progress_notify: true });
  for (let i = 0; i < 3; i++)
    expect(await watch.next()).toMatchObject({ watch_id: 2n, header: { revision: 1 }, created: false });
});

test.each([
  [
    true,
    [
      ['ab', true],
      ['c', false],
    ],
  ],
  [false, [['abc', false]]],
])('with fragment %s, a revision above the request limit arrives as %j', async (fragment, expected) => {
  const { create, watch, put, call } = await watching({ maxRequestBytes: 2500 });
  for (const name of 'abc') await put(name, new Uint8Array(1000));
  await create({ ...ALL, prev_kv: true, fragment });
  await call('DeleteRange', ALL);
  for (const part of expected) {
    const response = await watch.next();
    expect([response.events.map(({ kv }) => text(kv.key)).join(''), response.fragment]).toEqual(part);
  }
});

test('a watch that the store cancelled as stalled continues without a gap when the client reads again', async () => {
  const { create, watch, put, member } = await watching({ watch: { maxQueueBytes: 1000, stallTimeoutMs: 1 } });
  const opened = vi.spyOn(member.backend, 'watch');
  await create({ key });
  for (let i = 0; i < 20; i++) await put('a', new Uint8Array(100_000));
  await eventually(() => member.backend.status().watches).toBe(0);
  expect(await revisionsUntil(watch, 21)).toEqual([upTo(21)]);
  expect(opened.mock.calls.length).toBeGreaterThan(1);
});

test('when unsent batches exceed their limit, they are dropped and read again without a gap', async () => {
  const { create, watch, put, member, metric } = await watching();
  for (let i = 0; i < 40; i++) await create({ key });
  await put('a', new Uint8Array(2 ** 20));
  await put('a');
  await eventually(() => member.backend.status().watches).toBeLessThan(40);
  expect(await metric('dsys_kv_server_buffered_bytes')).toBeLessThan(2 * 2 ** 20);
  expect(await revisionsUntil(watch, 3, 40)).toEqual(Array(40).fill([2, 3]));
});

test('maxWatches refuses further watches, and a cancelled stream frees its own', async () => {
  const { create, watch, open, member } = await watching({ maxWatches: 3 });
  await create({ key });
  await create({ key: new Uint8Array(1024) });
  expect(await create({ key })).toMatchObject({ canceled: true, cancel_reason: 'etcdserver: too many requests' });
  watch.cancel();
  await eventually(() => member.backend.status().watches).toBe(0);
  const second = open('Watch');
  second.send({ create_request: { key } });
  expect(await second.next()).toMatchObject({ created: true, canceled: false });
});
