/**
 * A shopping cart that is updated on both sides of a partition without losing items. It is a CRDT set in
 * `@dsys/quorum`, replicated in three cities.
 *
 *     node key-value/shopping-cart.ts
 */
import { testCluster } from '@dsys/quorum/service-testing';

const cluster = await testCluster({ members: ['berlin', 'paris', 'rome'], prefixes: { 'cart/': 'set' } });
const cartIn = (city: string) => cluster.member(city).getSet<string>('cart/42');
const show = async (city: string, r: number) => (await cartIn(city).get({ r })).sort().join(', ');

await cartIn('berlin').add('milk', { w: 3 });
cluster.partition('rome');

// Reads and writes need only one replica, so a customer never waits for another city.
await cartIn('berlin').add('bread', { w: 1 });
await cartIn('rome').add('salt', { w: 1 });
await cartIn('rome').remove('milk', { w: 1 });
console.log('while Rome is cut off, both cities accept writes');
console.log(`Berlin shows: ${await show('berlin', 1)}`);
console.log(`Rome shows: ${await show('rome', 1)}`);

cluster.heal();
console.log(`afterwards Paris shows: ${await show('paris', 3)}`);
await cluster.close();
