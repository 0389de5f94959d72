/**
 * The drift and offset of a node's clock. At virtual time `now` (in microseconds), the clock shows:
 *
 *     floor((now + floor(now · ppm / 10^6) + offsetUs) / 1000) ms
 */
export interface Skew {
  /** Drift in parts per million. A positive value makes the clock fast. */
  ppm: number;
  offsetUs: number;
}

const localUs = ({ ppm, offsetUs }: Skew, nowUs: number): number =>
  ppm === 0 ? nowUs + offsetUs : nowUs + Math.floor((nowUs * ppm) / 1_000_000) + offsetUs;

/** Converts virtual time to local time, in whole milliseconds. */
export const localMs = (skew: Skew, nowUs: number): number => Math.floor(localUs(skew, nowUs) / 1000);

/** Returns the earliest virtual time, in microseconds, at which the clock shows `ms`. */
export function firstUsAt(skew: Skew, ms: number): number {
  if (skew.ppm === 0) return Math.max(0, ms * 1000 - skew.offsetUs);
  let us = Math.max(0, Math.floor(((ms * 1000 - skew.offsetUs) * 1_000_000) / (1_000_000 + skew.ppm)));
  while (us > 0 && localUs(skew, us - 1) >= ms * 1000) us--;
  while (localUs(skew, us) < ms * 1000) us++;
  return us;
}
