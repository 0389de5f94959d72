/** The current code honours the safety marks that a release wrote. */
import { clearSafetyMark } from '@dsys/core/driver';
import { expect, test } from 'vitest';
import { openLog } from './api.ts';
import { THREE } from './clusters-0.0.0-beta.ts';
import { PROTOCOLS, REPLICATE } from './clusters-0.1.0.ts';
import { LIST } from './clusters-0.8.0.ts';
import { useReleasedData } from './released-data.ts';
import type { Release } from './releases.ts';

export function testSafetyMark(release: Release): void {
  const { closedLater, dirOf, optionsOf, recorded, unpackCluster } = useReleasedData(release);

  test.each(PROTOCOLS)('keeps a member of %s stopped until it is cleared, and no write is lost', async (protocol) => {
    await unpackCluster(`${protocol}-safety-mark`);
    const start = (id: string) =>
      REPLICATE[protocol]({ ...LIST, ...optionsOf(`${protocol}-versions`, id, THREE) }).then(closedLater);
    await expect(start('n1')).rejects.toMatchObject({ name: 'SafetyViolation' });

    const storage = await openLog(dirOf('n1'));
    expect(await clearSafetyMark(storage)).toBe(true);
    await storage.close();

    const members = await Promise.all(THREE.map(start));
    await members[0]!.call.push(20);
    const expected = [...(await recorded<number[]>(`${protocol}-safety-mark`)), 20];
    for (const member of members) expect(await member.read(({ items }) => items)).toEqual(expected);
  });
}
