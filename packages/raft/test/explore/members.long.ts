/** Larger state spaces of a joint configuration change with a crash. The output reports incomplete searches. */
import { expect, test } from 'vitest';
import { exploreMembers, type MembersSpace } from './exploring-members.ts';

const SCALE = Number(process.env['DSYS_SCALE'] ?? 1);
const MOST = 30_000 * SCALE;

const SPACES: Readonly<Record<string, MembersSpace>> = {
  'a joint change interrupted by a crash, two candidates, asynchronous disks': {
    from: 'halfway',
    standing: ['n2', 'n3'],
    crashes: 0,
    isQuiet: true,
    maxStates: MOST,
  },
  'a joint change from the start, one crash, one candidate, instant flushes': {
    from: 'asked',
    standing: ['n3'],
    crashes: 1,
    fused: true,
    isQuiet: true,
    maxStates: MOST,
  },
  'a joint change from the start, no crash, asynchronous disks': {
    from: 'asked',
    standing: ['n3'],
    crashes: 0,
    isQuiet: true,
    maxStates: MOST,
  },
};

test.each(Object.entries(SPACES))('no violation in %s', { timeout: 3_600_000 * SCALE }, (name, space) => {
  const began = performance.now();
  const { violation, states, levels, isComplete, sometimes } = exploreMembers(space);
  const seconds = Math.round((performance.now() - began) / 1_000);
  const extent = isComplete ? 'all of them' : `the first, ${levels} levels`;
  console.log(`${name}: ${states} states (${extent}) in ${seconds} s`, sometimes);
  expect(violation).toBeNull();
  expect(sometimes['a later leader leads']).toBeGreaterThan(0);
});
