/** Keys, and the set of signatures that all runtimes accept. */
import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import { inspect } from 'node:util';
import { ed25519 } from '@noble/curves/ed25519.js';
import { sha512 } from '@noble/hashes/sha2.js';
import { describe, expect, test } from 'vitest';
import { checkPoint, portableEd25519 } from '../../src/keys/ed25519.ts';
import { PublicKey, SigningKey } from '../../src/keys/index.ts';
import { nativeEd25519 } from '../../src/keys/native.ts';
import { PUBLISHED, RFC_8032 } from './ed25519-edges.ts';

const { Point } = ed25519;
const { Fn } = Point;
const little = (number: bigint) => Uint8Array.fromHex(number.toString(16).padStart(64, '0')).reverse();
const numberOf = (encoded: Uint8Array) => BigInt(`0x${Buffer.from(encoded).reverse().toString('hex')}`);

const native = nativeEd25519()!;
const libraries = [
  ['node:crypto', native],
  ['@noble/curves', portableEd25519],
] as const;

describe.each(libraries)('%s', (_name, library) => {
  test('signs and verifies the test vector of RFC 8032 §7.1', () => {
    const [seed, publicKey, message, signature] = RFC_8032.map((hex) => Uint8Array.fromHex(hex)) as [
      Uint8Array,
      Uint8Array,
      Uint8Array,
      Uint8Array,
    ];
    expect(library.signer(seed)(message)).toEqual(signature);
    expect(library.verifier(publicKey)(message, signature)).toBe(true);
    expect(library.verifier(publicKey)(Uint8Array.fromHex('af83'), signature)).toBe(false);
    expect(library.verifier(publicKey)(message, signature.subarray(1))).toBe(false);
  });

  test('B19: rejects crafted signatures that other libraries accept, even with a valid key', () => {
    // A signer can choose R = r·B + T, where T has small order. S then satisfies the equation except for T.
    const secret = 7n;
    const key = Point.BASE.multiply(secret).toBytes();
    const message = Uint8Array.fromHex('00');
    const torsion = Point.fromBytes(
      Uint8Array.fromHex('c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a'),
    );
    const signed = (r: bigint, encodedR: Uint8Array, more = 0n) => {
      const k = numberOf(sha512(Buffer.concat([encodedR, key, message]))) % Fn.ORDER;
      return new Uint8Array(Buffer.concat([encodedR, little(((r + k * secret) % Fn.ORDER) + more)]));
    };
    const verify = library.verifier(key);
    const plain = Point.BASE.multiply(5n);
    expect(verify(message, signed(5n, plain.toBytes()))).toBe(true);
    expect(verify(message, signed(5n, plain.toBytes(), Fn.ORDER))).toBe(false); // S + L
    expect(verify(message, signed(5n, plain.add(torsion).toBytes()))).toBe(false); // R of mixed order
    expect(verify(message, signed(0n, torsion.toBytes()))).toBe(false); // R of small order
    expect(verify(message, signed(0n, Point.ZERO.toBytes()))).toBe(false); // R = 0 satisfies the equation, but some runtimes reject it.
    const otherZeros = [little(1n + (1n << 255n)), little(2n ** 255n - 18n), little(2n ** 256n - 18n)];
    expect(otherZeros.map((zero) => verify(message, signed(0n, zero)))).toEqual([false, false, false]);
  });
});

test('B19: every published edge case is rejected, either by key validation or by both libraries', () => {
  const taken = PUBLISHED.filter(([key, message, signature]) => {
    if (checkPoint(Uint8Array.fromHex(key)) !== null) return false;
    return libraries.some(([, library]) =>
      library.verifier(Uint8Array.fromHex(key))(Uint8Array.fromHex(message), Uint8Array.fromHex(signature)),
    );
  });
  expect(taken).toEqual([]);
  // Without key validation, some of them would be accepted.
  const without = PUBLISHED.map(([key, ...rest]) =>
    native.verifier(Uint8Array.fromHex(key))(
      ...(rest.map((hex) => Uint8Array.fromHex(hex)) as [Uint8Array, Uint8Array]),
    ),
  );
  expect(without.filter(Boolean).length).toBeGreaterThan(0);
});

describe('a key', () => {
  test('is parsed from third-party PEM, hexadecimal digits and bytes', () => {
    const pair = generateKeyPairSync('ed25519');
    const pem = pair.privateKey.export({ type: 'pkcs8', format: 'pem' }) as string;
    const key = SigningKey.from(pem);
    const publicKey = PublicKey.from(pair.publicKey.export({ type: 'spki', format: 'pem' }) as string);
    expect(publicKey.toString()).toBe(key.publicKey.toString());
    expect(PublicKey.from(publicKey.toString()).bytes).toEqual(publicKey.bytes);
    expect(PublicKey.from(publicKey.bytes).verify(Uint8Array.fromHex('01'), key.sign(Uint8Array.fromHex('01')))).toBe(
      true,
    );
    expect(publicKey.verify(Uint8Array.fromHex('02'), key.sign(Uint8Array.fromHex('01')))).toBe(false);
  });

  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  const pemOf = (key: KeyObject, more = {}) => key.export({ type: 'pkcs8', format: 'pem', ...more }) as string;
  const pem = pemOf(privateKey);
  const expected = SigningKey.from(pem).publicKey;
  const seed = Buffer.from(privateKey.export({ format: 'jwk' }).d!, 'base64url');
  const version2 = Buffer.concat([
    Uint8Array.fromHex('3051020101300506032b657004220420'),
    seed,
    Uint8Array.fromHex('812100'),
    expected.bytes,
  ]);

  test.each([
    ['CRLF and a byte order mark', `\ufeff${pem.replaceAll('\n', '\r\n')}`],
    ['surrounding text', `Bag Attributes\n  localKeyID: 01\n${pem}ED25519 Private-Key:\n`],
    ['a certificate before it', `-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n${pem}`],
    ['PEM in a Buffer', Buffer.from(`\ufeff${pem}`)],
    ['hexadecimal digits in a Buffer', Buffer.from(`${seed.toString('hex')}\n`)],
    ['PKCS #8 version 2', `-----BEGIN PRIVATE KEY-----\n${version2.toString('base64')}\n-----END PRIVATE KEY-----`],
  ])('is read from a file with %s', (_what, file) => {
    expect(`${SigningKey.from(file).publicKey}`).toBe(`${expected}`);
  });

  const ec = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
  test.each([
    ['an encrypted key', pemOf(privateKey, { cipher: 'aes-256-cbc', passphrase: 'secret' }), 'encrypted'],
    ['a public key', publicKey.export({ type: 'spki', format: 'pem' }) as string, 'This is a public key'],
    ['an EC key', pemOf(ec), 'type is EC'],
    ['an EC key in SEC 1 format', pemOf(ec, { type: 'sec1' }), 'type is EC'],
    ['an Ed448 key', pemOf(generateKeyPairSync('ed448').privateKey), 'type is Ed448'],
    ['an OpenSSH key', pem.replaceAll('PRIVATE', 'OPENSSH PRIVATE'), 'OpenSSH format'],
    ['two keys', pem + pem, 'contains 2 keys'],
    ['a truncated file', pem.slice(0, 60), 'END line is missing'],
    ['a truncated block', pem.replace(/.{8}\n-----END/, '\n-----END'), 'corrupted'],
  ])('is rejected with the cause: %s', (_what, file, cause) => {
    expect(() => SigningKey.from(file)).toThrow(cause);
  });

  test('does not change with the Buffer that it was parsed from', () => {
    const buffer = Buffer.from(expected.bytes);
    const parsed = PublicKey.from(buffer);
    buffer.fill(0);
    expect(`${parsed}`).toBe(`${expected}`);
  });

  test('that is private is never printed', () => {
    const [seed] = RFC_8032;
    const key = SigningKey.from(seed);
    const shown = [inspect(key, { depth: 9, showHidden: true }), JSON.stringify(key), String(key)].join();
    expect(shown).not.toContain(seed.slice(0, 16));
    expect(shown).not.toContain(`${Uint8Array.fromHex(seed)[0]}, ${Uint8Array.fromHex(seed)[1]}`);
    expect(() => SigningKey.from(`${seed}00`)).toThrow(
      expect.not.objectContaining({ message: expect.stringContaining(seed) }),
    );
  });

  test.each([
    ['too few bytes', new Uint8Array(31), 'must have 32 bytes, got 31'],
    ['a point that is not on the curve', Uint8Array.fromHex(`02${'00'.repeat(31)}`), 'is not a point on the curve'],
    ['a non-canonical encoding', little(2n ** 255n - 18n), 'is not a point on the curve'],
    ['the neutral point', little(1n), 'is a point of small order'],
    ['a point of small order', Uint8Array.fromHex(PUBLISHED[0]![0]), 'is a point of small order'],
    ['a point of mixed order', Uint8Array.fromHex(PUBLISHED[4]![0]), 'is a point outside the prime-order subgroup'],
    ['some text', 'hello', 'must be 64 hexadecimal digits or an Ed25519'],
    [
      'a private key',
      generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }),
      'in PEM format',
    ],
    [
      'a key of another kind',
      generateKeyPairSync('x25519').publicKey.export({ type: 'spki', format: 'pem' }),
      'in PEM format',
    ],
  ])('is rejected with an error code: %s', (_what, key, message) => {
    const make = () => PublicKey.from(key as Uint8Array);
    expect(make).toThrow(expect.objectContaining({ code: 'bad-key', message: expect.stringContaining(message) }));
  });
});
