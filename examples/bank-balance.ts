/**
 * Two customers withdraw the same balance of 100 on opposite sides of a partition. Raft replicates the account, so only
 * the majority side pays. The minority side cannot determine the outcome and retries later. Client sessions make the
 * retry safe, because a command is applied at most once.
 *
 *     npx tsx bank-balance.ts
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { StateMachine } from '@dsys/core';
import { type ClientSession, withSessions } from '@dsys/raft';
import { RaftNode } from '@dsys/raft/driver';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';

/** Every node applies the same withdrawals in the same order and reaches the same balance. */
class Account implements StateMachine {
  balance = 100;

  apply(entries: readonly { readonly bytes: Uint8Array }[]): Uint8Array[] {
    return entries.map(({ bytes }) => {
      const amount = Number(Buffer.from(bytes));
      if (amount > this.balance) return Buffer.from('refuses');
      this.balance -= amount;
      return Buffer.from('pays');
    });
  }

  async *snapshot(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(`${this.balance}`);
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    let text = '';
    for await (const chunk of chunks) text += Buffer.from(chunk).toString();
    this.balance = Number(text);
  }
}

const network = memoryNetwork();
const members = ['berlin', 'paris', 'rome'].map((id) => ({ id }));
const branches = await Promise.all(
  members.map(async ({ id }) => {
    const account = new Account();
    const parts = { transport: network.join(id), storage: openMemory(), stateMachine: withSessions(account) };
    return { id, account, node: await RaftNode.bootstrap({ cluster: 'bank', id, members, ...parts }) };
  }),
);
type Branch = (typeof branches)[number];

/** A customer's request. Every retry, at any branch, uses the same command. */
interface Withdrawal {
  readonly session: ClientSession;
  readonly command: Uint8Array;
}

async function withdrawal(amount: number): Promise<Withdrawal> {
  for (;;) {
    const opened = await (await leaderOf(branches)).node.openSession();
    if (opened.outcome === 'opened') {
      const { session } = opened;
      return { session, command: session.command(Buffer.from(`${amount}`)).bytes };
    }
    await sleep(20);
  }
}

/** Returns `pays`, `refuses`, or null if the outcome is unknown, in which case no money is paid out. */
async function ask({ node }: Branch, { session, command }: Withdrawal): Promise<string | null> {
  const result = await node.propose(command, { session });
  return result.outcome === 'applied' ? Buffer.from(result.answer).toString() : null;
}

/** Retries on the leader among these branches until the outcome is known. */
async function askUntilTold(some: readonly Branch[], wish: Withdrawal): Promise<string> {
  for (;;) {
    const answer = await ask(await leaderOf(some), wish);
    if (answer !== null) return answer;
    await sleep(20);
  }
}

/** Waits until one of these branches is the leader. */
async function leaderOf(some: readonly Branch[]): Promise<Branch> {
  for (;;) {
    const leader = some.find(({ node }) => node.status().role === 'leader');
    if (leader !== undefined) return leader;
    await sleep(20);
  }
}

const [first, second] = [await withdrawal(100), await withdrawal(100)];
const cutOff = await leaderOf(branches);
const others = branches.filter((branch) => branch !== cutOff);
for (const { id } of others) network.cut(cutOff.id, id);

const [alone, together] = await Promise.all([ask(cutOff, first), askUntilTold(others, second)]);
console.log(`the branch that is cut off ${alone ?? 'gives no money'}`);
console.log(`the two others: one ${together}`);

network.heal();
while ((await cutOff.node.read()).outcome !== 'readable') await sleep(20);
console.log(`afterwards the branch that was cut off has a balance of ${cutOff.account.balance}`);
console.log(`its customer asks for the same again, and the bank ${await askUntilTold(branches, first)}`);
for (const { node } of branches) await node.close();
