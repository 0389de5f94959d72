/** The random functions of Node.js, on a seeded generator. Their results are predictable, and only fit for tests. */
import { below, type Random, unit } from '@dsys/core';
import type { Implementations } from './context.ts';

declare const Buffer: { alloc(size: number): Uint8Array };

type Callback = (error: null, value: unknown) => void;

export function randomnessOf(random: Random): Implementations {
  function fill(view: ArrayBufferView): ArrayBufferView {
    const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
    for (const i of bytes.keys()) bytes[i] = below(random, 256);
    return view;
  }

  const hex = (digits: number): string => Array.from({ length: digits }, () => below(random, 16).toString(16)).join('');
  const uuid = (): string => `${hex(8)}-${hex(4)}-4${hex(3)}-${'89ab'[below(random, 4)]}${hex(3)}-${hex(12)}`;
  return {
    'Math.random': () => unit(random),
    'crypto.getRandomValues': fill,
    'crypto.randomUUID': uuid,
    'node:crypto.randomUUID': uuid,
    'node:crypto.randomBytes': (size: number, callback?: Callback) => deliver(fill(Buffer.alloc(size)), callback),
    'node:crypto.randomInt': (...args: (number | Callback)[]) => {
      const [max, min = 0] = args.filter((each) => typeof each === 'number').reverse();
      const callback = args.find((each) => typeof each === 'function');
      return deliver(min + Math.floor(unit(random) * (max! - min)), callback);
    },
  };
}

function deliver(value: unknown, callback: Callback | undefined): unknown {
  if (callback === undefined) return value;
  queueMicrotask(() => callback(null, value));
  return undefined;
}
