import { describe, expect, test } from 'vitest';
import { addressGroup, formatAddress, parseAddress } from '../../src/tcp/address.ts';
import { AdmissionControl, type Admitted } from '../../src/tcp/admission.ts';

const limits = { maxConnections: 6, maxConnectionsPerAddress: 3, maxWaiting: 4 };

describe('admission control', () => {
  test('enforces the total and per-address limits, and admits again after a close', () => {
    const admission = new AdmissionControl(limits);
    const enter = (address: string): Admitted | string => {
      const admitted = admission.enter(address, () => undefined);
      if (typeof admitted !== 'string') admission.markEstablished(admitted);
      return admitted;
    };
    const first = enter('10.0.0.1') as Admitted;
    enter('10.0.0.1');
    enter('10.0.0.1');
    expect(enter('10.0.0.1')).toBe('too-many-from-address');
    expect(enter('::ffff:10.0.0.1')).toBe('too-many-from-address');
    for (let i = 2; i <= 4; i++) expect(typeof enter(`10.0.0.${i}`)).toBe('object');
    expect(enter('10.0.0.9')).toBe('too-many');
    admission.leave(first);
    expect(typeof enter('10.0.0.1')).toBe('object');
    expect(admission.connections).toBe(6);
  });

  test('evicts the middle pending connection, and never an established one', () => {
    const admission = new AdmissionControl({ ...limits, maxConnections: 100, maxConnectionsPerAddress: 100 });
    const gone: number[] = [];
    const guests = [0, 1, 2, 3].map((n) => admission.enter('10.0.0.1', () => gone.push(n)) as Admitted);
    admission.markEstablished(guests[0]!);
    admission.enter('10.0.0.1', () => gone.push(4));
    expect(gone).toEqual([]);
    admission.enter('10.0.0.1', () => gone.push(5));
    admission.enter('10.0.0.1', () => gone.push(6));
    expect(gone).toEqual([2, 3]);
    expect(admission.waiting).toBe(4);
  });
});

test('a flood from one address evicts only that address’s connections', () => {
  const admission = new AdmissionControl({ maxConnections: 1000, maxConnectionsPerAddress: 1000, maxWaiting: 4 });
  const gone: string[] = [];
  admission.enter('10.0.0.1', () => gone.push('peer'));
  for (let n = 0; n < 20; n++) admission.enter('10.0.0.66', () => gone.push(`stranger ${n}`));
  expect(gone).toEqual(Array.from({ length: 17 }, (_, n) => `stranger ${n + 1}`));
  for (let n = 0; n < 6; n++) admission.enter(`10.0.1.${n}`, () => gone.push(`other ${n}`));
  // Once each address has one connection, the middle one of all is evicted.
  expect(gone.slice(17)).toEqual(['stranger 18', 'stranger 0', 'stranger 19', 'other 0', 'other 1', 'other 2']);
});

describe('addresses', () => {
  test.each([
    ['10.1.2.3', '10.1.2.3'],
    ['::ffff:10.1.2.3', '10.1.2.3'],
    ['2001:db8:1:2:3:4:5:6', '2001:db8:1:2::/64'],
    ['2001:db8:1:2::1', '2001:db8:1:2::/64'],
    ['2001:0db8:0001:0002::9', '2001:db8:1:2::/64'],
    ['2001:db8::1', '2001:db8:0:0::/64'],
    ['::1', '0:0:0:0::/64'],
    ['fe80::1%eth0', 'fe80:0:0:0::/64'],
  ])('%s counts as %s', (address, group) => {
    expect(addressGroup(address)).toBe(group);
  });

  test.each(['127.0.0.1:7000', 'n1.internal:1', '[::1]:65535', '[fe80::1%eth0]:80'])('%s round-trips', (text) => {
    expect(formatAddress(parseAddress('listen', text, { lowestPort: 1 }))).toBe(text);
  });

  test.each(['', 'n1', ':7000', 'n1:', 'n1:0', 'n1:65536', 'n1:-1', '::1:7000', 'n 1:7000', 'http://n1:7000'])(
    '%j is rejected',
    (text) => {
      expect(() => parseAddress('peers[n1]', text, { lowestPort: 1 })).toThrow(
        'peers[n1] must be host:port or [ipv6]:port',
      );
    },
  );
});
