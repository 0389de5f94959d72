/** The service of `backup-under-traffic.extended.ts`. */
import { defineService } from '@dsys/raft/service';

/** Spreads the transfers over all accounts, so that they change records both before and after a reader's position. */
export const transferOf = (number: number, accounts: number) => ({
  from: (number * 7_919) % accounts,
  to: (number * 104_729 + 1) % accounts,
});

/** It shows when a snapshot passes its place in the state. */
export class Marker {
  static onEncoded = (): void => undefined;

  static fromBytes(): Marker {
    return new Marker();
  }

  toBytes(): Uint8Array {
    Marker.onEncoded();
    return new Uint8Array(0);
  }
}

export const bank = defineService({
  types: { marker: Marker },
  state: {
    start: new Marker(),
    accounts: new Map<number, { cents: number }>(),
    history: [] as number[],
    end: new Marker(),
  },
  commands: {
    open({ accounts }, count: number) {
      for (let i = 0; i < count; i++) accounts.set(accounts.size, { cents: 0 });
    },
    /** Changes one record in place, and moves another to the end of the `Map`. Returns its position in the history. */
    transfer({ accounts, history }, number: number) {
      const { from, to } = transferOf(number, accounts.size);
      accounts.get(from)!.cents--;
      const { cents } = accounts.get(to)!;
      accounts.delete(to);
      accounts.set(to, { cents: cents + 1 });
      return history.push(number) - 1;
    },
  },
});
