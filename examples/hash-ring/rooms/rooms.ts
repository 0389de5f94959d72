/** Keeps each chat room in the memory of one instance, and tells the others where to find it. */
import type { Kv } from '@dsys/kv';
import { type DistributeOptions, distribute } from '@dsys/kv/distribute';
import { loadRoom, type Room } from './room.ts';

export async function hostRooms(kv: Kv, options: DistributeOptions) {
  const rooms = new Map<string, Room>();
  const group = await distribute(kv, 'rooms', options, async ({ item, guard, stopped }) => {
    rooms.set(item, await loadRoom(kv, item, guard));
    await stopped;
    rooms.delete(item);
  });
  return { rooms, group };
}
