import { openKv } from '@dsys/kv';
import { distribute, validItems } from '@dsys/kv/distribute';

const kv = await openKv();
const tenants = kv.mirror('tenants/');
await tenants.ready;

const itemsIn = (entries) => validItems(entries.keys(), console.error); // Such as 'tenants/acme'.
const options = { id: 'a', items: itemsIn(tenants.current) };
const group = await distribute(kv, 'tenants', options, ({ stopped }) => stopped);
(async () => {
  for await (const entries of tenants) group.setItems(itemsIn(entries));
})().catch(console.error);

await kv.put('tenants/acme', ''); // On any instance.
console.log(await group.waitForOwner('tenants/acme')); // → a
await kv.close();
