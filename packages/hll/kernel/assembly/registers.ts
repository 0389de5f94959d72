/**
 * `Registers.raiseAll` (`src/hyperloglog/registers.ts`) in AssemblyScript. It uses the same formulas in the same order, so the registers and martingale are bit-identical. Registers are copied in and out by
 * `src/hyperloglog/kernel.ts`.
 *
 *     0          lanes        u64 each, up to 2,048 of them
 *     16,384     sums         f64: martingale, coarse, fine
 *     16,416     registers    six bits each, and one byte more
 */
const LANES: usize = 0;
const SUMS: usize = 16384;
const REGISTERS: usize = 16416;

/** Raises the registers by `count` hashes, of which the first `precision` bits are the index. */
export function raise(count: usize, precision: u32): void {
  const rest = 64 - precision;
  for (let at = LANES, end = LANES + 8 * count; at < end; at += 8) {
    const hash = load<u64>(at);
    const rank = (min(clz(hash << precision), rest as u64) as u32) + 1;
    const bit = ((hash >> rest) as u32) * 6;
    const place = REGISTERS + (bit >> 3);
    const two = load<u16>(place) as u32;
    const old = (two >> (bit & 7)) & 63;
    if (rank <= old) continue;
    store<u16>(place, two ^ ((old ^ rank) << (bit & 7)));
    const martingale = load<f64>(SUMS);
    // Every comparison with NaN is false.
    if (!(martingale >= 0)) continue;
    store<f64>(SUMS, martingale + ((1 << precision) as f64) / (load<f64>(SUMS, 8) + load<f64>(SUMS, 16)));
    add(old, -1);
    add(rank, 1);
  }
}

/** Adds `sign` · 2^−rank to the coarse sum, or from rank 32 on to the fine one. */
function add(rank: u32, sign: f64): void {
  const sum: usize = SUMS + (rank < 32 ? 8 : 16);
  store<f64>(sum, load<f64>(sum) + sign * reinterpret<f64>(((1023 - rank) as u64) << 52));
}
