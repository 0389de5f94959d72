/** Refuses unknown names in a profile. A misspelt fault would otherwise never happen. */
import { type OptionNames, resolveOptions } from '@dsys/codec';
import type { Profile } from './profile.ts';

const RECURRING = { everyUs: true, forUs: true } as const;

/** The fields whose value is an object, with its names. */
const NESTED = {
  crash: RECURRING,
  crashAfterFlush: RECURRING,
  partition: RECURRING,
  pause: RECURRING,
  suspension: RECURRING,
  fullDisk: RECURRING,
  hungDisk: RECURRING,
  ioError: RECURRING,
  jump: { ...RECURRING, ms: true },
  bandwidth: { bytesPerSecond: true, queueBytes: true },
  stalledLink: { ...RECURRING, ofNode: true },
  slowLink: { ...RECURRING, byUs: true },
  wipe: { ...RECURRING, nodes: true },
  rot: { ...RECURRING, nodes: true },
} as const satisfies { readonly [K in keyof Profile]?: OptionNames<NonNullable<Profile[K]>> };

const PROFILE: OptionNames<Profile> = {
  name: true,
  latencyUs: true,
  slowOneIn: true,
  lossOneIn: true,
  repeatOneIn: true,
  flushUs: true,
  applyUs: true,
  crash: true,
  crashAfterFlush: true,
  partition: true,
  pause: true,
  suspension: true,
  fullDisk: true,
  hungDisk: true,
  ioError: true,
  driftPpm: true,
  jump: true,
  bandwidth: true,
  stalledLink: true,
  slowLink: true,
  garbleOneIn: true,
  wipe: true,
  rot: true,
  away: true,
};

/** Throws `RangeError` for an unknown name in the profile or in one of its faults. */
export function checkProfileNames(name: string, profile: Partial<Profile>): void {
  resolveOptions(name, profile, PROFILE);
  for (const [kind, names] of Object.entries(NESTED)) {
    const fault = profile[kind as keyof typeof NESTED];
    if (fault) resolveOptions<object>(`${name}.${kind}`, fault, names);
  }
}
