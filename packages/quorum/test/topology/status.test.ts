/** What `status()` and `health()` report about the membership. */
import { describe, expect, test } from 'vitest';
import { REPLACED, replacingAt } from './faults.ts';
import { FOUR, membersOf, THREE, TWO } from './fixtures.ts';
import { keysOf, Store } from './store.ts';

const reasonOf = (store, id) =>
  store
    .health(id)
    .reasons.map(({ code, detail }) => `${code}: ${detail}`)
    .join();

describe('status()', () => {
  test('of a settled store names the epoch and the voters, and waits for no node', () => {
    expect(new Store().status('n1')).toMatchObject({
      down: [],
      replicationFactor: 3,
      countsForLinearizable: true,
      ring: {
        epoch: 1,
        voters: THREE,
        targetMembers: membersOf(THREE),
        waitingFor: [],
        lost: [],
        refilling: [],
        scannedPercent: 100,
      },
    });
  });

  test('returns lists that a caller can reorder without affecting the node', () => {
    const store = new Store();
    store.change('n1', FOUR);
    store.pass(5_000);
    const before = structuredClone(store.status('n1').ring);
    for (const list of Object.values(store.status('n1').ring).filter(Array.isArray)) list.push(list.shift());
    expect(store.status('n1').ring).toEqual(before);
  });

  test('names a joining node that has not started, and a lost one', () => {
    const store = new Store();
    store.stop('n3');
    store.change('n1', REPLACED, { lost: ['n3'] });
    store.pass(5_000);
    expect(store.status('n2')).toMatchObject({
      down: ['n4'],
      ring: { step: 'known', next: REPLACED, voters: TWO, waitingFor: ['n4'], lost: ['n3'] },
    });
  });

  test('shows pending transfers, and a queued change as the target', () => {
    const { store } = replacingAt('new');
    store.isCut = ({ message }) => message.type === 'offer';
    store.change('n1', FOUR);
    store.pass(500);
    expect(store.status('n3').ring).toMatchObject({ next: REPLACED, targetMembers: membersOf(FOUR) });
    expect(store.status('n3').ring.pendingTransfers).toBeGreaterThan(0);
  });

  test('shows how much of its keys a node has scanned', () => {
    const store = new Store(['n1']);
    for (const key of keysOf(2_000)) store.put('n1', key, '');
    store.settle();
    store.addPrefix('n1', 'a/', 'set');
    store.settle();
    expect(store.status('n1').ring.scannedPercent).toBeCloseTo(50, -1);
  });
});

describe('health()', () => {
  test('is not ready on a node that is joining, leaving or has left', () => {
    const { store, answer } = replacingAt('known');
    store.wipe('n5');
    expect(reasonOf(store, 'n5')).toBe('lagging: the node is waiting to join the cluster');
    store.reach('n3', 'moved');
    expect(FOUR.map((id) => store.health(id).ready)).toEqual([true, true, true, true]);
    store.reach('n3', 'new');
    expect(reasonOf(store, 'n3')).toBe('lagging: the node is leaving the cluster');
    store.finish(answer);
    store.settle();
    expect(reasonOf(store, 'n3')).toContain('the node has left the cluster');
  });

  test('explains each stage of a disk replacement', () => {
    const store = new Store();
    store.partition('n2');
    store.wipe('n3');
    expect(reasonOf(store, 'n3')).toContain('has not heard from a majority');
    store.pass(500);
    expect(reasonOf(store, 'n3')).toContain('waiting for a majority of the members to admit it');
    store.heal();
    store.isCut = ({ from, message }) => from === 'n2' && message.type === 'progress';
    store.pass(500);
    expect(reasonOf(store, 'n3')).toMatch(/refilling .* 0 keys stored, waiting for n2$/);
    store.isCut = null;
    store.settleOn(THREE);
    expect(store.health('n3')).toMatchObject({ ready: true, reasons: [], warnings: [] });
  });

  test('warns of a node that is down, and of the change that waits for it', () => {
    const store = new Store();
    store.stop('n3');
    store.pass(5_000);
    expect(store.health('n1')).toMatchObject({
      ready: true,
      warnings: [{ code: 'node-down', detail: expect.stringMatching(/^n3 does not respond\. /) }],
    });
    store.change('n1', TWO);
    store.settle();
    expect(store.health('n1').warnings).toMatchObject([
      { code: 'node-down', detail: expect.stringContaining('is waiting for it') },
      { code: 'under-replicated', detail: expect.stringContaining('2 of the 3 nodes') },
    ]);
  });

  test('stops warning of a node, and avoiding it, once it responds again', () => {
    const store = new Store();
    store.stop('n3');
    store.pass(5_000);
    expect([...store.state('n1').suspected]).toEqual(['n3']);
    store.start('n3');
    store.pass(5_000);
    expect([store.health('n1').warnings, store.state('n1').suspected.size]).toEqual([[], 0]);
  });

  test('does not warn of a change that leaves N nodes', () => {
    const store = new Store(FOUR);
    store.change('n1', THREE);
    store.reach('n1', 'known');
    expect(store.health('n1').warnings).toEqual([]);
  });
});
