import { expect, test } from 'vitest';
import { isLoopbackHost } from '../src/loopback.ts';

test.each(['localhost', '127.0.0.1', '127.255.0.9', '::1'])('%j is a loopback host', (host) => {
  expect(isLoopbackHost(host)).toBe(true);
});

test.each(['', '0.0.0.0', '::', '::10', '127.1', '127.0.0.1.example', 'a.localhost', 'localhost\n', 'LOCALHOST'])(
  '%j is not accepted as a loopback host',
  (host) => {
    expect(isLoopbackHost(host)).toBe(false);
  },
);
