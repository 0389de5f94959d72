/** What a driver must release, and wait for, when a snapshot fails, a peer leaves or the node stops. */
import { getEventListeners } from 'node:events';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { Shutdown } from '../../src/driver/lifecycle/shutdown.ts';
import { Peers } from '../../src/driver/network/peers.ts';
import { ApplyWorker } from '../../src/driver/state-machine/apply-worker.ts';
import { ManualClock } from '../../src/driver/time/manual-clock.ts';
import { bytes, settled, stage } from './puppet.ts';

const nextTurn = () => new Promise(setImmediate);

describe('a snapshot on a slow disk', () => {
  /** Takes a snapshot, and returns the steps that have ended when the worker is idle. */
  async function stepsOf(snapshot: () => AsyncIterable<Uint8Array>, failing = ''): Promise<string[]> {
    const steps: string[] = [];
    const slowly = (step: string) => async () => {
      await nextTurn();
      if (step === failing) throw new Error('the disk is full');
      steps.push(step);
      return writer;
    };
    const writer = { write: slowly('write'), finish: slowly('finish'), abort: slowly('abort') };
    const worker = new ApplyWorker({
      stateMachine: { apply: () => [], snapshot, async restore() {} },
      snapshots: { create: slowly('create') } as never,
      clock: new ManualClock(),
      post() {},
      onApplied() {},
      onSnapshot: () => steps.push('taken'),
      onSnapshotFailed: () => steps.push('snapshot failed'),
      onFailed: () => steps.push('node failed'),
    });
    worker.begin({ type: 'snapshot', index: 7, name: 'taken' } as never);
    await worker.idle();
    return [...steps];
  }

  async function* twoChunks() {
    yield* [bytes('one'), bytes('two')];
  }

  test('is complete when the worker is idle', async () => {
    expect(await stepsOf(twoChunks)).toEqual(['create', 'write', 'write', 'finish', 'taken']);
  });

  test('is aborted, and never finished, if a write fails', async () => {
    expect(await stepsOf(twoChunks, 'write')).toEqual(['create', 'abort', 'snapshot failed']);
  });

  test('is aborted before the node fails, if the state machine throws at once', async () => {
    const broken = () => ({ [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(new Error('a bug')) }) });
    expect(await stepsOf(broken)).toEqual(['create', 'abort', 'node failed']);
  });
});

test('a removed peer is dropped even if the transport refuses the address of its successor', () => {
  const transport = memoryNetwork().join('a');
  let connected: string[] = [];
  transport.setPeers = (peers) => {
    if ([...peers.values()].includes('invalid')) throw new RangeError('invalid address');
    connected = [...peers.keys()];
  };
  const peers = new Peers(transport, { onRefused() {}, onConfigured() {}, onMoved() {} });
  const [kept, removed] = ['kept', 'removed'].map((id) => ({ id, address: id }));
  peers.set([kept!, removed!]);
  peers.set([kept!, { id: 'successor', address: 'invalid' }]);
  expect(connected).toEqual(['kept']);
});

test("a node that closes removes the listeners from its pending calls' signals", async () => {
  const { driver, clock } = await stage();
  const { signal } = new AbortController();
  const proposal = driver.propose(bytes('pending'), { signal });
  await clock.settle();
  await driver.close();
  expect([await proposal, getEventListeners(signal, 'abort')]).toEqual([{ outcome: 'unknown' }, []]);
});

test('abandoning a node ends its background work, and waits for the storage even if the transport fails', async () => {
  const clock = new ManualClock();
  const failure = new Error('no network');
  let isReleased = false;
  const release = () => {
    isReleased = true;
    return new Promise<void>(() => {});
  };
  const ended = new Shutdown({
    transport: Object.assign(memoryNetwork().join('a'), { close: () => Promise.reject(failure) }),
    storage: Object.assign(openMemory(), { close: () => new Promise<void>((closed) => clock.wakeAfter(10, closed)) }),
    busy: [release],
    onEnded() {},
  }).begin(true);
  expect([await settled(clock, [ended]), isReleased]).toEqual([['pending'], true]);
  clock.advance(10);
  await expect(ended).rejects.toBe(failure);
});
