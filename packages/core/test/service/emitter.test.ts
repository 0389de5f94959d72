import { AsyncLocalStorage } from 'node:async_hooks';
import { expect, test } from 'vitest';
import { Emitter } from '../../src/service/emitter.ts';

test('a function runs once per event, in a microtask, in the context of its latest remaining subscription', async () => {
  const emitter = new Emitter(['applied']);
  const storage = new AsyncLocalStorage();
  const contexts = [];
  const listener = () => contexts.push(storage.getStore());
  const emit = async () => {
    emitter.emit('applied', () => 1);
    expect(contexts).toEqual([]);
    await null;
    return contexts.splice(0);
  };

  const [first, second] = ['first', 'second'].map((name) => storage.run(name, () => emitter.on('applied', listener)));
  expect(await emit()).toEqual(['second']);
  second();
  second();
  expect(await emit()).toEqual(['first']);
  first();
  expect(await emit()).toEqual([]);
});

test('an unknown event is a RangeError, and a missing listener is a TypeError', () => {
  const emitter = new Emitter(['applied']);
  expect(() => emitter.on('toString', () => undefined)).toThrow(RangeError);
  expect(() => emitter.on('applied', undefined)).toThrow(TypeError);
});
