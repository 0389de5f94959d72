/**
 * Derives the per-row hash seeds. Apache DataSketches generates them from a single seed with the language's standard
 * random number generator, and does not serialize them. Two programs can therefore share a sketch only if they use the
 * same generator.
 *
 *     cpp     std::default_random_engine and std::uniform_int_distribution of libstdc++ (GCC), plus the seed
 *     java    java.util.Random.nextLong
 *
 * The caller must supply the seeds for Go, which uses math/rand, and for other C++ standard libraries, such as the one
 * on macOS.
 */

/** The language whose random number generator produces the row seeds. */
export type SeedRule = 'cpp' | 'java';

const U64 = (1n << 64n) - 1n;

/** Returns `count` 64-bit seeds. */
export function rowSeeds(rule: SeedRule, seed: bigint, count: number): bigint[] {
  const next = rule === 'cpp' ? libstdcxx(seed) : javaRandom(seed);
  return Array.from({ length: count }, () => (rule === 'cpp' ? (next() + seed) & U64 : next()));
}

/**
 * Generates 64-bit numbers from minstd_rand0 (x · 16807 mod 2^31−1, with outputs in 1..2^31−2). Each number combines
 * three outputs as digits in base 2^31−2, with a leading digit of 0 to 4. A result above 2^64−1 is discarded and
 * generated again.
 */
function libstdcxx(seed: bigint): () => bigint {
  const M = 2_147_483_647n;
  const BASE = M - 1n;
  let state = seed % M || 1n;
  const draw = (): bigint => (state = (state * 16_807n) % M) - 1n;

  /** Returns a uniform random number in 0..most, using the same method as uniform_int_distribution. */
  function upTo(most: bigint): bigint {
    if (most < BASE - 1n) {
      const scaling = (BASE - 1n) / (most + 1n);
      for (;;) {
        const drawn = draw();
        if (drawn < scaling * (most + 1n)) return drawn / scaling;
      }
    }

    for (;;) {
      const upper = (BASE * upTo(most / BASE)) & U64;
      const sum = (upper + draw()) & U64;
      if (sum <= most && sum >= upper) return sum;
    }
  }

  return () => upTo(U64);
}

/** The 48-bit linear congruential generator of java.util.Random. `nextLong` combines two signed 32-bit outputs. */
function javaRandom(seed: bigint): () => bigint {
  const MASK = (1n << 48n) - 1n;
  let state = (seed ^ 0x5deece66dn) & MASK;
  const draw = (): bigint => {
    state = (state * 0x5deece66dn + 0xbn) & MASK;
    return BigInt.asIntN(32, state >> 16n);
  };
  return () => {
    const upper = draw() << 32n;
    return (upper + draw()) & U64;
  };
}
