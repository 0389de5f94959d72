/** Fault profiles that several protocols use. */
import type { Profile, Range } from '@dsys/sim';

/** Converts a range in milliseconds to the microseconds of a fault profile. */
export const ms = (min: number, max: number): Range => [1_000 * min, 1_000 * max];

/** Partitions outlast an election and everything else is fast, to test the handover between two leaders. */
export const CUT_OFF: Partial<Profile> = {
  latencyUs: ms(0.2, 3),
  flushUs: ms(0.2, 2),
  applyUs: ms(0.01, 0.1),
  slowOneIn: 0,
  bandwidth: null,
  crash: null,
  crashAfterFlush: null,
  pause: null,
  hungDisk: null,
  partition: null,
  stalledLink: { ofNode: true, everyUs: ms(1_000, 2_000), forUs: ms(800, 1_500) },
};

/** System suspends. Link outages outlast them, so a resumed leader does not learn of its successor for a while. */
export const SUSPENDS: Partial<Profile> = {
  ...CUT_OFF,
  stalledLink: { ofNode: true, everyUs: ms(800, 1_500), forUs: ms(1_000, 2_000) },
  suspension: { everyUs: ms(200, 600), forUs: ms(400, 1_000) },
};
