/**
 * Profiles of one sort: drawn again until there is one. The first draw is the seed's own, so that a seed whose own profile
 * fits runs as it always does.
 */
import { outOfRange, wrongType } from '@dsys/codec';
import { type Random, seededRandom, split } from '@dsys/core';
import { checkHas } from '../checked.js';
import { drawProfile, NO_FAULTS, type Profile, type Tolerated } from '../profile.js';

/** Every profile has these, or they come when faults have ended; all else in a profile is a kind of fault. */
const RATES: readonly string[] = ['name', 'latencyUs', 'flushUs', 'applyUs', 'away'];

/** The kinds of fault that a profile can have, as it calls them. */
export const faultKinds = (): string[] => Object.keys(NO_FAULTS).filter((kind) => !RATES.includes(kind));

/** Whether this kind happens in a profile. */
export const hasKind = (profile: Profile, kind: string): boolean =>
  profile[kind as keyof Profile] !== NO_FAULTS[kind as keyof Profile];

/** The faults and mixes that profiles are drawn from. */
export interface Draw {
  readonly seed: number;
  readonly scaleUs: number;
  readonly tolerated?: Tolerated;
}

/** A profile of this name: `harsh` or `mild`. */
export function profileNamed(draw: Draw, name: 'harsh' | 'mild'): Profile {
  if (name !== 'harsh' && name !== 'mild') throw outOfRange('name', 'harsh or mild', name);
  return drawUntil(draw, (profile) => profile.name === name)!;
}

/** The latencies of a harsh profile with this kind of fault alone, or none; null when it is not tolerated. */
export function profileAlone(draw: Draw, kind: string | null): Profile | null {
  if (kind !== null && typeof kind !== 'string') throw wrongType('kind', 'a kind of fault or null', kind);
  const found = drawUntil(draw, (profile) => profile.name === 'harsh' && (kind === null || hasKind(profile, kind)));
  if (found === null) return null;
  const others = faultKinds().filter((each) => each !== kind);
  const off = Object.fromEntries(others.map((each) => [each, NO_FAULTS[each as keyof Profile]]));
  return { ...found, ...off, name: kind ?? 'none' };
}

/** So rare is no kind of fault that it would not be drawn in so many. */
const DRAWS = 500;

function drawUntil(draw: Draw, fits: (profile: Profile) => boolean): Profile | null {
  checkHas('draw', draw, 'scaleUs');
  const { seed, scaleUs, tolerated } = draw;
  const root: Random = seededRandom(seed);
  for (let count = 0; count < DRAWS; count++) {
    const profile = drawProfile(split(root, count === 0 ? 'profile' : `profile ${count}`), scaleUs, tolerated);
    if (fits(profile)) return profile;
  }
  return null;
}
