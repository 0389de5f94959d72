/** A service that changes two registered instances before it can fail. */
import { BloomFilter } from '@dsys/bloom';
import { original } from '@dsys/core/service';

/** A class without a savepoint. */
class IdList {
  ids: string[] = [];
  static fromBytes(bytes: Uint8Array) {
    return Object.assign(new IdList(), { ids: JSON.parse(new TextDecoder().decode(bytes)) });
  }
  toBytes() {
    return new TextEncoder().encode(JSON.stringify(this.ids));
  }
}

export const PAYMENTS = {
  types: { bloom: BloomFilter, ids: IdList },
  state: { seen: BloomFilter.create({ layout: 'classic', bitCount: 512, hashCount: 7 }), paid: new IdList() },
  commands: {
    pay({ seen, paid }, id: string, cents: number) {
      if (!seen.addIfNew(id)) return 'duplicate';
      paid.ids.push(id);
      if (cents > 0) throw new RangeError('overdrawn');
      return 'paid';
    },
  },
  queries: { peek: ({ seen }, id: string) => seen.addIfNew(id), paid: (state) => original(state).paid.ids },
};
