/** Release 3: a second version of `place` rejects duplicate IDs. Release 1 and the migration are retired. */
import { defineService } from '@dsys/raft/service';
import { release2, type Shop } from './release-2.ts';

function placeOnce({ orders }: Shop, id: string, cents: number, currency: string): void {
  if (orders.has(id)) throw new RangeError(`order ${id} exists`);
  orders.set(id, { cents, currency });
}

export const release3 = defineService({
  stateVersion: 2,
  state: release2.state,
  commands: { place: [release2.commands.place, { signature: 2, run: placeOnce }] },
  queries: release2.queries,
});
