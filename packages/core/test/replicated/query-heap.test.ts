import { describe, expect, test } from 'vitest';
import { decodeCallResult, RESULT_KIND } from '../../src/replicated/log-format.ts';
import { original } from '../../src/replicated/transactions/original.ts';
import { Queue, TYPES } from './instance-types.ts';
import { call, level7RunnerOf, runnerOf } from './runner.ts';

/** Its bytes count as the objects between two checks of the heap. */
const stateOf = () => ({ bytes: new Uint8Array(256 * 8_192), list: [{}, {}], queue: new Queue() });

const scan = ({ bytes, list }) => bytes.length > 0 && [...list].length;

const withFullHeap = (state: object = stateOf(), create = runnerOf) =>
  create(state, TYPES, { hasHeapRoom: () => false });

describe('if the heap is nearly full', () => {
  test('a large query fails, and names original()', () => {
    expect(() => withFullHeap().read(scan)).toThrow(/would exhaust the heap\. Scan original\(part\)/);
  });

  test('a query names the type that has disabled original()', () => {
    expect(() => withFullHeap().read((state) => scan(original(state)))).toThrow(/type "queue".*beginSavepoint/);
  });

  test('a query that copies large instances fails too', () => {
    const runner = withFullHeap([new Queue(['x'.repeat(256 * 8_192)]), {}]);
    expect(() => runner.read((list) => [...list].length)).toThrow('would exhaust the heap');
  });

  test('a query that catches the error opens no further object', () => {
    const persist = (state) => {
      expect(() => scan(state)).toThrow('heap');
      return state.list.length;
    };
    expect(() => withFullHeap().read(persist)).toThrow('heap');
  });

  test('a query that catches the error fails, whatever it then returns or throws', () => {
    const catching = (instead: () => unknown) => (state) => {
      try {
        return scan(state);
      } catch {
        return instead();
      }
    };
    for (const query of [catching(() => 0), catching(() => JSON.parse('{'))]) {
      expect(() => withFullHeap().read(query)).toThrow('would exhaust the heap');
      expect(() => decodeCallResult('scan', withFullHeap().execute('scan', null, query), [])).toThrow(
        'would exhaust the heap',
      );
    }
  });

  test('a query that catches the error for each object causes one check, and the next query checks again', () => {
    const answers = [false, true, true];
    const runner = runnerOf(stateOf(), TYPES, { hasHeapRoom: () => answers.shift()! });
    const skipping = (state) => {
      for (let i = 0; i < 5; i++) expect(() => scan(state)).toThrow('heap');
    };
    expect(() => runner.read(skipping)).toThrow('would exhaust the heap');
    expect([runner.read(scan), answers]).toEqual([2, [true]]);
  });

  test('a small query and a large command succeed', () => {
    const runner = withFullHeap();
    expect([runner.read(({ list }) => [...list].length), call(runner, scan)]).toEqual([2, 2]);
  });

  test('a query that PBFT has ordered fails, except at version 5, where it can change the state', () => {
    const runners = [withFullHeap(), withFullHeap(stateOf(), level7RunnerOf)];
    const kinds = runners.map((runner) => runner.execute('scan', null, scan)[0]);
    expect(kinds).toEqual([RESULT_KIND.threw, RESULT_KIND.value]);
  });
});

test('a query checks the heap only once for many objects', () => {
  let checks = 0;
  const runner = runnerOf(stateOf(), TYPES, { hasHeapRoom: () => ++checks > 0 });
  expect([runner.read(scan), checks]).toEqual([2, 1]);
});
