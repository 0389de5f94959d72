/**
 * Generates profiles with a given property by rejection sampling. The first sample is the seed's own profile, so a seed
 * whose profile already matches runs unchanged.
 */
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { type Random, seededRandom, split } from '@dsys/core';
import { checkHas } from '../checked.ts';
import { drawProfile, NO_FAULTS, type Profile, type Tolerated } from '../faults/profile.ts';

/** Profile fields that are not kinds of fault: latencies, and settings of the recovery phase. */
const RATES: readonly string[] = ['name', 'latencyUs', 'flushUs', 'applyUs', 'away'];

/** Returns the names of the {@link Profile} fields that are kinds of fault. */
export const faultKinds = (): string[] => Object.keys(NO_FAULTS).filter((kind) => !RATES.includes(kind));

/** Returns whether the profile enables this kind of fault. */
export const hasKind = (profile: Profile, kind: string): boolean =>
  profile[kind as keyof Profile] !== NO_FAULTS[kind as keyof Profile];

/** The inputs from which a profile is generated. */
export interface ProfileInputs {
  /** Seed of the run. */
  readonly seed: number;
  /** Order of magnitude of the protocol's timeouts, in microseconds. */
  readonly scaleUs: number;
  /** Faults that the profile may contain. */
  readonly tolerated?: Tolerated;
}

const INPUT_NAMES: OptionNames<ProfileInputs> = { seed: true, scaleUs: true, tolerated: true };

/** Generates a `harsh` or a `mild` profile. */
export function profileNamed(draw: ProfileInputs, name: 'harsh' | 'mild'): Profile {
  if (name !== 'harsh' && name !== 'mild') throw outOfRange('name', 'harsh or mild', name);
  return drawUntil(draw, (profile) => profile.name === name)!;
}

/**
 * Generates a profile with harsh latencies and only this kind of fault, or no faults if `kind` is null. Returns null if
 * the kind is not tolerated.
 */
export function profileAlone(draw: ProfileInputs, kind: string | null): Profile | null {
  if (kind !== null && typeof kind !== 'string') throw wrongType('kind', 'a kind of fault or null', kind);
  const found = drawUntil(draw, (profile) => profile.name === 'harsh' && (kind === null || hasKind(profile, kind)));
  if (found === null) return null;
  const others = faultKinds().filter((each) => each !== kind);
  const off = Object.fromEntries(others.map((each) => [each, NO_FAULTS[each as keyof Profile]]));
  return { ...found, ...off, name: kind ?? 'none' };
}

/** Enough samples to find even the rarest kind of fault. */
const DRAWS = 500;

function drawUntil(draw: ProfileInputs, fits: (profile: Profile) => boolean): Profile | null {
  checkHas('draw', draw, 'scaleUs');
  const { seed, scaleUs, tolerated } = resolveOptions('draw', draw, INPUT_NAMES);
  const root: Random = seededRandom(seed);
  for (let count = 0; count < DRAWS; count++) {
    const profile = drawProfile(split(root, count === 0 ? 'profile' : `profile ${count}`), scaleUs, tolerated);
    if (fits(profile)) return profile;
  }
  return null;
}
