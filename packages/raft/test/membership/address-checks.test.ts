import { describe, expect, test } from 'vitest';
import { advertisedAddress, checkAddresses, isLocalAddress } from '../../src/index.ts';

describe('an address', () => {
  test.each([
    '127.0.0.1:7001',
    '127.9.9.9:1',
    'localhost:7001',
    'db.localhost:7001',
    'LOCALHOST:7001',
    '[::1]:7001',
    '[0:0:0:0:0:0:0:1]:7001',
    '[::ffff:127.0.0.1]:7001',
    '0.0.0.0:7001',
    '[::]:7001',
    '[0:0:0:0:0:0:0:0]:7001',
    'ws://127.0.0.1:7001/raft',
    'wss://user@localhost/raft',
  ])('%s is local', (address) => expect(isLocalAddress(address)).toBe(true));

  test.each([
    '10.0.0.1:7001',
    '10.127.0.0:1',
    'n1:7001',
    'localhost.example.org:1',
    '127.0.0.1.example.org:1',
    '[fe80::1%eth0]:7001',
    '[2001:db8::1]:7001',
    '[2001:db8::]:7001',
    'wss://n1.example.org/127.0.0.1',
    '',
  ])('%s is not local', (address) => expect(isLocalAddress(address)).toBe(false));

  test.each([
    ['0.0.0.0:7001', '127.0.0.1:7001'],
    ['[::]:7001', '[::1]:7001'],
    ['ws://0.0.0.0:7001/x', 'ws://127.0.0.1:7001/x'],
    ['10.0.0.0:7001', '10.0.0.0:7001'],
    ['n1', 'n1'],
    ['', ''],
  ])('%s is advertised as %s', (address, told) => expect(advertisedAddress(address)).toBe(told));
});

test('all-local and all-remote members are accepted; a mixture is reported with the remedy', () => {
  const at = (...addresses: string[]) => checkAddresses(addresses.map((address, i) => ({ id: `n${i + 1}`, address })));
  expect(at('127.0.0.1:1', 'localhost:2', '0.0.0.0:3')).toBeNull();
  expect(at('10.0.0.1:1', 'n2:1')).toBeNull();
  expect(at('', '127.0.0.1:1')).toBeNull();
  expect(at('10.0.0.1:1', '127.0.0.1:1')).toMatch(
    /can reach n2 \(127\.0\.0\.1:1\), but n1 .*dsys raft add n2=HOST:PORT$/,
  );
});
