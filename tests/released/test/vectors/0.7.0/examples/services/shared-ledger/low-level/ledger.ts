/**
 * The ledger state machine: accounts and payments. Replicas stay identical because they apply the same payments in the
 * same order.
 */
import type { BufferedStateMachine } from '@dsys/core';
import type { PbftEntry } from '@dsys/pbft';

/** A payment or balance query on the client's own account, which is identified by the client's key. */
export type Operation = { readonly pay: number; readonly to: string } | { readonly balance: true };

export type Answer = { readonly balance: number } | { readonly refused: string };

/** The initial balance of each account. */
const FIRST = 100;

export class Ledger implements BufferedStateMachine {
  private accounts = new Map<string, number>();

  apply(entries: readonly PbftEntry[]): Uint8Array[] {
    return entries.map(({ client, bytes }) => Buffer.from(JSON.stringify(this.answer(client, Buffer.from(bytes)))));
  }

  /** The bytes must be identical on all replicas, because the replicas sign them. */
  snapshot(): Uint8Array {
    return Buffer.from(JSON.stringify([...this.accounts]));
  }

  restore(bytes: Uint8Array): void {
    this.accounts = new Map(JSON.parse(Buffer.from(bytes).toString()) as [string, number][]);
  }

  private answer(from: string, bytes: Buffer): Answer {
    const operation = operationIn(bytes);
    if (operation === null) return { refused: 'this is no operation' };
    const balance = this.accounts.get(from) ?? FIRST;
    if ('balance' in operation) return { balance };
    const { pay, to } = operation;
    if (to === from) return { refused: 'an account cannot pay itself' };
    if (pay > balance) return { refused: `${from} has ${balance}` };
    this.accounts.set(from, balance - pay);
    this.accounts.set(to, (this.accounts.get(to) ?? FIRST) + pay);
    return { balance: balance - pay };
  }
}

/** Validates an operation, because a client can sign arbitrary bytes. */
function operationIn(bytes: Buffer): Operation | null {
  try {
    const { pay, to, balance } = JSON.parse(String(bytes)) as { pay?: unknown; to?: unknown; balance?: unknown };
    if (balance === true) return { balance };
    return Number.isSafeInteger(pay) && (pay as number) > 0 && typeof to === 'string'
      ? { pay: pay as number, to }
      : null;
  } catch {
    return null;
  }
}
