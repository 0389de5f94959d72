/** The members compare their copies of the store, through watches and through hashes. */
import { chance } from '@dsys/core';
import type { Workload } from '@dsys/scenario-kit/life-cycle';
import { textOf } from '../src/api/bytes.ts';
import type { KvMember } from '../src/driver/kv-member.ts';
import { Compacted, WatchStalled } from '../src/errors.ts';
import { ZERO_BYTE } from '../src/keys.ts';
import type { Change, ChangeBatch } from '../src/model.ts';

const SNAPSHOT = 'a member with an open watch installs a snapshot';
const COMPACTED = 'a watch falls behind the compaction point';
const STALLED = 'a stalled watch is cancelled and resumed';
/** Only a restore raises the revision this far. */
const RESTORED_REVISION = 1e9;

const describe = ({ type, entry }: Change): string =>
  `${type} ${textOf(entry.key)}=${textOf(entry.value)} ${entry.version}`;

/** Every revision changes a key, so a watch of all keys must report each one, once. The consumer is sometimes slow. */
export const watches: Workload<KvMember> = {
  invariant: 'watches have no gap, duplicate or split revision, and agree',
  cases: [SNAPSHOT, COMPACTED, STALLED],
  create({ violated, covered }) {
    const known = new Map<number, string>();

    function check(from: number, { changes, revision: through }: ChangeBatch): void {
      const revisions = [...new Set(changes.map(({ entry }) => entry.modRevision))];
      if (revisions.length !== through - from + 1 || revisions.some((revision, i) => revision !== from + i))
        violated(`A watch expected the revisions ${from} to ${through}, and received ${revisions.join(', ')}.`);
      for (const revision of revisions) {
        const text = changes
          .filter(({ entry }) => entry.modRevision === revision)
          .map(describe)
          .join('; ');
        const earlier = known.get(revision) ?? text;
        known.set(revision, text);
        if (earlier !== text) violated(`Revision ${revision} is both "${earlier}" and "${text}".`);
        if (text.includes('put left=') !== text.includes('put right=')) violated(`"${text}" is half a transaction.`);
        if (text.includes('=refused')) violated(`A refused transaction wrote "${text}".`);
      }
    }

    return {
      onMember(kv, process) {
        let from = 2;
        kv.node.on('snapshot', ({ what }) => what === 'installed' && covered(SNAPSHOT));
        process.repeat(async () => {
          try {
            const stream = await kv.backend.watch({ key: ZERO_BYTE, end: ZERO_BYTE, fromRevision: from });
            for (let batch = await stream.next(); batch !== null; batch = await stream.next()) {
              check(from, batch);
              from = batch.revision + 1;
              if (chance(process.env.random, 0.05)) await process.sleepUpTo(4_000);
            }
          } catch (error) {
            if (error instanceof Compacted) {
              covered(COMPACTED);
              // The revision at which a restored store starts changes no key.
              const mayBeEmpty = error.compactRevision >= RESTORED_REVISION && !known.has(error.compactRevision);
              from = error.compactRevision + (mayBeEmpty ? 1 : 0);
            } else if (error instanceof WatchStalled) {
              covered(STALLED);
              if (error.resumeRevision !== from) violated(`A watch resumes at ${error.resumeRevision}, not ${from}.`);
            } else throw error;
          }
        });
      },
    };
  },
};

const COMPARED = "a hash is compared with another member's";

export const hashes: Workload<KvMember> = {
  invariant: 'members have equal hashes',
  cases: [COMPARED],
  create({ violated, covered }) {
    const known = new Map<string, { readonly id: string; readonly hash: number }>();

    async function compare({ id, backend }: KvMember): Promise<void> {
      const { compactRevision, revision: latest } = backend.status();
      const { hash, revision } = await backend.hash(Math.max(compactRevision, latest - (latest % 3)));
      const range = `${compactRevision}..${revision}`;
      const earlier = known.get(range) ?? { id, hash };
      known.set(range, earlier);
      if (earlier.id !== id) covered(COMPARED);
      if (earlier.hash !== hash) violated(`The revisions ${range} have the hashes ${earlier.hash} and ${hash}.`);
    }

    return {
      onMember(kv, process) {
        kv.on('diverged', (event) => violated(`${kv.id} reports ${JSON.stringify(event)}.`));
        process.repeat(() => compare(kv), 2_000);
      },
      async probe(kv, options) {
        // Even a full store accepts a delete.
        await Promise.all([kv.delete('probe', options), kv.get('probe', options)]);
        await compare(kv);
      },
    };
  },
};
