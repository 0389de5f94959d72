/** Random latency, loss and duplication of frames. Reordering results from differing latencies. */
import { nextUint32, type Random } from '@dsys/core';
import type { Profile, Range } from '../faults/profile.ts';

/** Samples the delivery of each frame. */
export class Wire {
  /** Result of the last `draw`: the number of copies that arrive (0 if lost), and their delays in microseconds. */
  copies = 1;
  firstUs = 0;
  secondUs = 0;
  /** The latency cap in the recovery phase, or null before it. */
  private maxLatencyUs: number | null = null;
  private readonly random: Random;
  private readonly profile: Profile;

  constructor(random: Random, profile: Profile) {
    this.random = random;
    this.profile = profile;
  }

  /** Stops loss and duplication, and caps the latency at `maxLatencyUs`. */
  makePeace(maxLatencyUs: number): void {
    this.maxLatencyUs = maxLatencyUs;
  }

  /** Samples the next frame. It always consumes five random words, so that changing one rate affects nothing else. */
  draw(): void {
    const { random, profile } = this;
    const loss = nextUint32(random);
    const repeat = nextUint32(random);
    const slow = nextUint32(random);
    this.firstUs = within(profile.latencyUs, nextUint32(random));

    const second = nextUint32(random);
    this.copies = 1;
    if (this.maxLatencyUs !== null) {
      if (this.firstUs > this.maxLatencyUs) this.firstUs = this.maxLatencyUs;
      return;
    }

    if (isOneIn(profile.lossOneIn, loss)) {
      this.copies = 0;
    } else if (isOneIn(profile.repeatOneIn, repeat)) {
      this.copies = 2;
    }

    this.secondUs = this.firstUs + 5 * within(profile.latencyUs, second);
    if (isOneIn(profile.slowOneIn, slow)) this.firstUs *= 1 + within(SLOWER, (slow * 65_537) >>> 0);
  }
}

/** Maps a 32-bit word to the range. The product is an integer below 2^53, so the result is exact in every engine. */
const within = (range: Range, word: number): number =>
  range[0] + Math.floor((word * (range[1] - range[0] + 1)) / 4_294_967_296);

/** Extra latency of a slow frame, as a multiple of its normal latency. */
const SLOWER: Range = [1, 9];

const isOneIn = (oneIn: number, word: number): boolean => oneIn > 0 && word % oneIn === 0;
