/** Configurations, keys and certificates are read in the same encodings as lists and histories. */
import { gzipSync } from 'node:zlib';
import { SigningKey } from '@dsys/pbft/keys';
import { expect, test } from 'vitest';
import { readPemFiles } from '../src/shared/pem-files.ts';
import { dsys, file } from './dsys.ts';

const ENCODINGS = Object.entries({
  'UTF-8 with a mark': (text: string) => Buffer.from(`\ufeff${text}`),
  'UTF-16LE': (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'UTF-16BE': (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
});

const seeds = [1, 2, 3, 4].map((digit) => `${digit}`.repeat(64));
const replicas = seeds.map((seed, i) => ({ id: `n${i + 1}`, publicKey: `${SigningKey.from(seed).publicKey}` }));

test.each([...ENCODINGS, ['gzip', gzipSync]])('dsys pbft reads its files in %s', async (_, encode) => {
  const { code, err } = await dsys([
    ...['pbft', 'approve', '--remove-client', 'client'],
    ...['--cluster', file('cluster.json', encode(JSON.stringify({ name: 'ledger', replicas })))],
    ...['--history', file('history.json', encode('[]\r\n'))],
    ...['--signing-key', file('n1.key', encode(seeds[0]!))],
  ]);
  expect(code, err).toBe(0);
});

test.each(ENCODINGS)('a PEM file in %s is converted to UTF-8', (_, encode) => {
  const pem = '-----BEGIN CERTIFICATE-----\r\n';
  expect(readPemFiles({ ca: file('ca.crt', encode(pem)) }, [])).toEqual({ ca: Buffer.from(pem) });
});

test.each([
  ['a ZIP archive', Buffer.from('PK\x03\x04\x14\0')],
  ['UTF-16 without a mark', Buffer.from('-----BEGIN', 'utf16le')],
])('a small file that is %s is refused', (_, bytes) => {
  expect(() => readPemFiles({ ca: file('ca.crt', bytes) }, [])).toThrow('ca.crt has a NUL byte');
});
