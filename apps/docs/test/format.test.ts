/** Tests the numbers in the demos' sentences. */
import { describe, expect, test } from 'vitest';
import { bloomDemo } from '../demos/bloom/demo.ts';
import { checkDemo } from '../demos/check/demo.ts';
import { generalsDemo } from '../demos/generals/demo.ts';
import { percent as ringPercent } from '../demos/hashring/narration.ts';
import { counted, percent } from '../demos/kit/format.ts';
import { player } from './played.ts';

describe('counts', () => {
  test.each([
    [0, '0 hashes'],
    [1, '1 hash'],
    [1.5, '1.5 hashes'],
    [1_001, '1,001 hashes'],
  ])('%d is written as %s', (count, text) => {
    expect(counted(count, 'hash', 'hashes')).toBe(text);
  });

  test('a history of one operation is described in the singular', () => {
    const { sentence } = player(checkDemo)({
      type: 'bring',
      kind: 'register',
      operations: [[0, 'write', null, 1, null, 'ok', 1, 2]],
    });
    expect(sentence).toContain('A history of 1 operation.');
  });

  test('one round of the generals is labelled in the singular', () => {
    expect(generalsDemo.label({ type: 'withstands', traitors: 0 })).toBe('1 round');
  });

  test('a Bloom filter with one hash and one item is described in the singular', () => {
    const play = player(bloomDemo);
    const shape = { layout: 'classic', bitCount: 256, hashCount: 1 } as const;
    expect(play({ type: 'shape', shape }, { type: 'ask', word: 'raft' }).sentence).toContain('its bit is set');
    const wish = { expected: 1, falsePositiveRate: 0.01, layout: 'auto' } as const;
    expect(play({ type: 'wish', wish }).sentence).toContain('1 item at 1 % takes');
  });
});

describe('rates', () => {
  test.each([
    [0, '0 %'],
    [1, '100 %'],
    [0.123, '12.3 %'],
    [0.000012, '0.0012 %'],
    [3.14e-14, '3.14e-12 %'],
  ])('the share %d is shown as %s', (share, text) => {
    expect(percent(share)).toBe(text);
  });

  test.each([
    [0, '0.0 %'],
    [0.2, '20.0 %'],
    [1 / 2_385, '0.04 %'],
  ])('the ring shows the share %d as %s', (share, text) => {
    expect(ringPercent(share)).toBe(text);
  });

  test('a nearly empty Bloom filter has a false positive rate above zero', () => {
    const { sentence } = player(bloomDemo)({
      type: 'shape',
      shape: { layout: 'classic', bitCount: 1024, hashCount: 12 },
    });
    expect(sentence).toMatch(/rate is [1-9]\.\d\de-\d+ %/);
  });
});
