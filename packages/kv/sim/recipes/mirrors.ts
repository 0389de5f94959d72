/** Every instance mirrors all keys, and compares each state with a read of the store at the mirror's revision. */

import type { Entry, Mirror } from '../../src/api/index.ts';
import type { Kv } from '../../src/api/kv.ts';
import type { RecipeWorkload } from './workload.ts';

const COMPARED = "a mirror's state is compared with the store";
const RELISTED = 'a mirror lists its keys again after its watch has failed';

const describe = (entries: Iterable<Entry>): string =>
  Array.from(entries, (entry) => `${entry.key}=${entry.text()}@${entry.modRevision}`)
    .sort()
    .join(' ');

export const mirrors: RecipeWorkload = {
  invariant: 'a mirror shows only states that existed, in order',
  cases: [COMPARED, RELISTED],
  create({ violated, covered }, cluster) {
    const byMember = new Map<Kv, Mirror>();

    async function compare(kv: Kv, { revision, current }: Mirror): Promise<void> {
      try {
        const { entries } = await kv.list({ prefix: '', revision, stale: true });
        const [shown, stored] = [describe(current.values()), describe(entries)];
        if (shown !== stored) violated(`At revision ${revision}, a mirror has "${shown}" instead of "${stored}".`);
        covered(COMPARED);
      } catch (error) {
        if (!cluster.isExpected(error)) throw error;
      }
    }

    async function follow(kv: Kv, mirror: Mirror): Promise<void> {
      let revision = 0;
      let sample: Entry | undefined;
      for await (const entries of mirror) {
        if (mirror.revision < revision) violated(`A mirror went from revision ${revision} to ${mirror.revision}.`);
        // Only a new listing replaces the object of an unchanged key.
        const later = sample && entries.get(sample.key);
        if (later !== sample && later?.modRevision === sample?.modRevision) covered(RELISTED);
        revision = mirror.revision;
        sample = entries.get('permits/.limit');
        void compare(kv, mirror);
      }
    }

    return {
      onMember(kv) {
        const mirror = kv.mirror('', { onError: () => undefined });
        byMember.set(kv, mirror);
        void follow(kv, mirror);
      },
      async probe(kv, options, { env: { clock } }) {
        const mirror = byMember.get(kv)!;
        const deadlineMs = clock.now() + options.timeoutMs;
        const { revision } = await kv.list({ key: 'probe', ...options });
        await mirror.ready;
        while (mirror.revision < revision) {
          if (clock.now() > deadlineMs) throw new Error(`A mirror has not reached revision ${revision}.`);
          await clock.sleep(50);
        }
      },
    };
  },
};
