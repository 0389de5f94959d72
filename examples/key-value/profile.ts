/**
 * A profile in `@dsys/quorum`, replicated in three cities, is updated on both sides of a partition. Both versions are
 * kept as siblings until the next update merges them with the store's resolver.
 *
 *     node key-value/profile.ts
 */
import { testCluster } from '@dsys/quorum/service-testing';

/** Each field counts its edits, so that a merge can tell which sibling has changed it. */
interface Field {
  readonly text: string;
  readonly edits: number;
}

interface Profile {
  readonly name: Field;
  readonly city: Field;
}

/** If both sides have edited the same field, one edit is lost. The text breaks a tie, so that all readers agree. */
const latest = (a: Field, b: Field): Field => (a.edits > b.edits || (a.edits === b.edits && a.text > b.text) ? a : b);

/** Merges field by field. Picking one whole sibling would lose the other side's update. */
const resolve = (siblings: Profile[]): Profile =>
  siblings.reduce((a, b) => ({ name: latest(a.name, b.name), city: latest(a.city, b.city) }));

const edit =
  (field: keyof Profile, text: string) =>
  (profile: Profile | undefined): Profile => ({ ...profile!, [field]: { text, edits: profile![field].edits + 1 } });

const format = ({ name, city }: Profile): string => `${name.text} in ${city.text}`;

const cluster = await testCluster<Profile>({ members: ['berlin', 'paris', 'rome'], resolve });
const [berlin, paris, rome] = [cluster.member('berlin'), cluster.member('paris'), cluster.member('rome')];

await berlin.put('people/7', { name: { text: 'Ada', edits: 0 }, city: { text: 'Paris', edits: 0 } }, { w: 3 });
cluster.partition('rome');
await berlin.update('people/7', edit('city', 'Berlin'), { r: 1, w: 1 });
await rome.update('people/7', edit('name', 'Ada L.'), { r: 1, w: 1 });
console.log('while Rome is cut off, both cities accept writes');

cluster.heal();
const { values } = await paris.getSiblings('people/7', { r: 3 });
console.log(`afterwards Paris finds: ${values.map(format).sort().join('; ')}`);

// Any update replaces the siblings that it has read, even if it changes nothing else.
await paris.update('people/7', (merged) => merged!, { r: 3, w: 3 });
console.log(`it writes one in their place, and Rome reads: ${format((await rome.get('people/7', { r: 1 }))!)}`);
await cluster.close();
