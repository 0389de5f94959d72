import { openKv } from '@dsys/kv';
import { distribute } from '@dsys/kv/distribute';

const kv = await openKv(); // One member in memory.
const items = ['news', 'sport', 'weather', 'music'];
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

const start = (id) =>
  distribute(kv, 'feeds', { id, items }, async ({ item, signal }) => {
    while (!signal.aborted) await sleep(100); // Poll the feed named `item` here.
  });

const a = await start('a');
console.log(await a.waitForOwner('news')); // → a

const b = await start('b'); // Takes its share from a.
while (b.status().running.length === 0) await sleep(10);

await a.close(); // Hands the rest over.
while (b.status().running.length < items.length) await sleep(10);
console.log(items.map(b.addressOf)); // → [ 'b', 'b', 'b', 'b' ]
await kv.close();
