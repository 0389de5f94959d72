import { builtinModule } from '@dsys/codec';
import { md5, md5Lanes, md5Word } from '@dsys/hash';
import { wrongType } from '../errors.ts';

/** The result of a digest function for npm `hashring`: bytes, or text whose characters are the bytes. */
export type NpmDigest = ArrayLike<number> | string;

/**
 * The second argument of npm `hashring`: an algorithm name from Node's `crypto.getHashes()`, or a function that hashes
 * a key.
 */
export type NpmAlgorithm = string | ((key: string) => NpmDigest);

/** Computes digests for `NpmHashring`, either as bytes or as the 32-bit words used for points. */
export interface Digester {
  digest(key: string): ArrayLike<number>;
  /** Returns the first word of the digest, little-endian, which is the position of a key. */
  word(key: string): number;
  /** Writes the first words of the digest, little-endian, into `out`. */
  words(key: string, out: Uint32Array): void;
}

/**
 * Returns the digester for an algorithm. Throws `TypeError` if the algorithm needs `node:crypto` and that module is
 * unavailable.
 */
export function digesterOf(algorithm: NpmAlgorithm): Digester {
  if (typeof algorithm === 'function') return slow(algorithm);
  if (algorithm.toLowerCase() === 'md5') return fastMd5();
  // A drop-in replacement must support the original's algorithms, which come from Node.js. They are pure functions, so
  // this adds no I/O.
  const crypto = builtinModule<Crypto>('node:crypto');
  if (crypto === undefined) {
    throw wrongType('algorithm', "'md5' or a hash function, because node:crypto is not available", algorithm);
  }
  return slow((key) => crypto.createHash(algorithm).update(key).digest());
}

interface Crypto {
  createHash(algorithm: string): { update(text: string): { digest(): Uint8Array } };
}

function fastMd5(): Digester {
  const lanes = new Uint32Array(4);
  return {
    digest: md5,
    word: md5Word,
    words(key, out) {
      md5Lanes(key, lanes);
      // Words beyond the digest are 0, since missing bytes are 0 in the original.
      for (let j = 0; j < out.length; j++) out[j] = j < 4 ? lanes[j]! : 0;
    },
  };
}

function slow(hash: (key: string) => NpmDigest): Digester {
  const digest = (key: string): ArrayLike<number> => {
    const bytes = hash(key);
    return typeof bytes === 'string' ? Array.from(bytes, (_, i) => bytes.charCodeAt(i)) : bytes;
  };

  // Missing bytes are 0.
  const word = (bytes: ArrayLike<number>, at: number): number =>
    ((bytes[at + 3]! << 24) | (bytes[at + 2]! << 16) | (bytes[at + 1]! << 8) | bytes[at]!) >>> 0;
  return {
    digest,
    word: (key) => word(digest(key), 0),
    words(key, out) {
      const bytes = digest(key);
      for (let j = 0; j < out.length; j++) out[j] = word(bytes, 4 * j);
    },
  };
}
