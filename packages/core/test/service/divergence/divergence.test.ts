/** When the member n1 is outvoted, how its state is replaced, and which requests a donor answers. */
import { memoryNetwork, requestReply } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { describe, expect, test, vi } from 'vitest';
import { ManualClock } from '../../../src/driver/time/manual-clock.ts';
import { Quarantine } from '../../../src/service/divergence/quarantine.ts';
import { ReplaceableMachine } from '../../../src/service/divergence/replaceable-machine.ts';
import { StateTransfer } from '../../../src/service/divergence/state-transfer.ts';

async function* chunksOf(...bytes: number[]): AsyncGenerator<Uint8Array> {
  for (const byte of bytes) yield Uint8Array.of(byte);
}

describe('the quarantine', () => {
  function quarantineWith({ voters = 3, formatLevel = 5, incarnation = 1, isTyped = true } = {}) {
    const storage = openMemory();
    const registry = { formatLevel, checkIndex: 9, checksums: [] as object[], repair: null };
    const members = { voters: Array.from({ length: voters }, (_, i) => ({ id: `n${i + 1}` })) };
    const context = {
      id: 'n1',
      node: { status: () => ({ members }) },
      runner: isTyped ? { serializer: { error: null } } : null,
      settings: { log: vi.fn() },
      tasks: { wake: vi.fn() },
      registry: () => registry,
    };
    const quarantine = new Quarantine(context as never, storage, incarnation);
    /** Runs the next check, from index 10. `reports` has one letter per member, or `-`. A replay has no `own` checksum. */
    const check = (own: string | null, reports: string): string => {
      registry.checkIndex++;
      registry.checksums = [...reports].flatMap((checksum, i) =>
        checksum === '-' ? [] : { id: `n${i + 1}`, checksum, standing: 'independent' },
      );
      if (own !== null) quarantine.onChecksums(registry.checkIndex, [own]);
      quarantine.onReport();
      return quarantine.stage;
    };
    return { quarantine, check, storage };
  }

  test.each([
    ['a', '-bb', {}, 'diverged'],
    ['a', 'aab', {}, 'serving'],
    ['a', 'ab-b', {}, 'serving'],
    ['a', 'abb-', { voters: 4 }, 'serving'],
    ['a', 'abb', { formatLevel: 4 }, 'serving'],
    ['a', 'abb', { isTyped: false }, 'diverged'],
    ['b', 'abb', {}, 'serving'],
    [null, '-bb', {}, 'serving'],
    [null, 'abb', { incarnation: 10 }, 'diverged'],
    [null, 'abb', { incarnation: 11 }, 'serving'],
  ])('with the checksum %s, the reports %s and %j is %s', (own, reports, options, stage) => {
    expect(quarantineWith(options).check(own, reports)).toBe(stage);
  });

  test('accepts an agreement only for a replaced state', () => {
    const { quarantine, check } = quarantineWith();
    expect([check('a', 'abb'), check('b', 'bbb')]).toEqual(['diverged', 'diverged']);
    quarantine.onReplaced(11);
    expect([check(null, 'abb'), check('b', 'b--'), check('b', 'bb-')]).toEqual(['replaced', 'replaced', 'confirmed']);
  });

  test.each(['before', 'during'])('keeps its marker if the member diverges again %s its readmission', async (when) => {
    const { quarantine, check, storage } = quarantineWith();
    check('a', 'abb');
    await quarantine.storeMarkers();
    quarantine.onReplaced(10);
    check('b', 'bbb');
    const readmission = when === 'during' ? quarantine.readmit() : null;
    await Promise.resolve();
    check('c', 'cdd');
    await (readmission ?? quarantine.readmit());
    await quarantine.storeMarkers();
    expect(quarantine.stage).toBe('halted');
    expect((await storage.snapshots.list()).map(({ name }) => name)).toContain('excluded-at-12');
  });
});

describe('a replacement', () => {
  /** The machine has applied entry 2, and has then recorded the entries 3 and 4. */
  async function recording() {
    const steps: unknown[] = [];
    const machine = new ReplaceableMachine(
      {
        apply: (entries) => entries.map(({ index }) => Uint8Array.of(steps.push(index))),
        snapshot: () => chunksOf(),
        restore: async () => void steps.push('restore'),
      },
      {
        isExcluded: true,
        lacksChosenState: false,
        maySnapshot: false,
        onReplaced: vi.fn(),
        keepState: async () => void steps.push('keep'),
      },
      () => undefined,
    );
    const apply = (...indexes: number[]) => machine.apply(indexes.map((index) => ({ index, bytes: Uint8Array.of() })));
    machine.open();
    await apply(2);
    machine.startRecording();
    await apply(3, 4);
    steps.length = 0;
    const replace = (index: number) =>
      machine.replace(
        { index, chunks: chunksOf() },
        () => true,
        () => undefined,
      );
    return { machine, steps, apply, replace };
  }

  test.each([
    [1, [5]],
    [2, ['restore', 3, 4, 5]],
    [3, ['restore', 4, 5]],
    [4, ['restore', 5]],
    [5, [5]],
  ])('with a copy from index %i, and the next entry, takes the steps %j', async (index, expected) => {
    const { steps, apply, replace } = await recording();
    await Promise.all([replace(index), apply(5)]);
    expect(steps).toEqual(expected);
  });

  test('is cancelled if the protocol installs a snapshot, which also keeps the state', async () => {
    const { machine, steps, replace } = await recording();
    await machine.restore(chunksOf(), { index: 9 });
    expect([await replace(3), steps]).toEqual([false, ['keep', 'restore']]);
  });
});

test.each([
  ['the next chunk', [1, 40, 7, 1], {}, [1, 41, 9, 1, 12]],
  ['the same chunk', [1, 40, 7, 0], {}, [1, 41, 9, 1, 11]],
  ['a new transfer', [1, 40, 8, 0], {}, [1, 41, 9, 1, 11]],
  ['a later chunk', [1, 40, 7, 2], {}, 'an error'],
  ['a chunk of another transfer', [1, 40, 8, 1], {}, 'an error'],
  ['an unknown version', [2, 40, 7, 1], {}, 'an error'],
  ['the next chunk after its own exclusion', [1, 40, 7, 1], { isExcluded: true }, 'an error'],
  ['the next chunk after a long pause', [1, 40, 7, 1], { pauseMs: 20_000 }, 'an error'],
])('a donor answers a request for %s (%j, %j) with %j', async (_, request, changes, expected) => {
  const [network, clock, { signal }] = [memoryNetwork(), new ManualClock(), new AbortController()];
  const quarantine = { isExcluded: false, pauseMs: 0 };
  const replaceable = { capture: async () => ({ index: 9, first: Uint8Array.of(11), rest: chunksOf(12, 13) }) };
  let isExpiryScheduled = false;
  const tasks = { wake: () => (isExpiryScheduled = donor.isSending) };
  const donor = new StateTransfer({ clock, quarantine, replaceable, tasks }, network.join('n2'), 1);
  const recipient = requestReply(network.join('n1'), { boot: 1 });
  const ask = async (bytes: number[]) => [...(await recipient.request('n2', Uint8Array.from(bytes), { signal }))];
  await ask([1, 40, 7, 0]);
  clock.stall(Object.assign(quarantine, changes).pauseMs);
  if (isExpiryScheduled) donor.expire();
  expect(await ask(request).catch(() => 'an error')).toEqual(expected);
});
