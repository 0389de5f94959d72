import type { Entry } from '@dsys/core';
import type { Machine } from '@dsys/sim';

/** The distinct buyers, in order. The first one owns the house. */
export class Ledger implements Machine {
  buyers: readonly string[];

  constructor(buyers: readonly string[] = []) {
    this.buyers = buyers;
  }

  /** Each result is the name of the owner. */
  apply(entries: readonly Entry[]): Uint8Array[] {
    return entries.map(({ bytes }) => {
      const buyer = new TextDecoder().decode(bytes);
      if (!this.buyers.includes(buyer)) this.buyers = [...this.buyers, buyer];
      return new TextEncoder().encode(this.buyers[0]);
    });
  }

  snapshot(): Uint8Array {
    return new TextEncoder().encode(this.buyers.join());
  }

  restore(bytes: Uint8Array): void {
    this.buyers = new TextDecoder().decode(bytes).split(',');
  }

  clone(): Ledger {
    return new Ledger(this.buyers);
  }

  fingerprint(): string {
    return this.buyers.join();
  }
}
