/** Tests every crash point in the first seed of each cluster. The long tests run more seeds. */
import { describe, expect, test } from 'vitest';
import { crashEverywhere } from './crashes.ts';
import { CLUSTERS } from './seeds.ts';

describe('a crash after each record of every write', () => {
  test.each(CLUSTERS)('%s recover correctly', { tags: 'extended' }, (_name, system, run) => {
    const { worlds, wrong } = crashEverywhere(system, run, 1, 3_000_000);
    expect(wrong).toBeNull();
    expect(worlds).toBeGreaterThan(50);
  });
});
