import { type OptionNames, resolveOptions, withoutUndefined } from '@dsys/codec';
import type { Rename } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { named, type SimAction } from './action.ts';

/**
 * Limits on the actions that `World.enabled` offers in addition to deliveries and completions. `World.perform` ignores
 * the budget.
 */
export interface Budget<Op = unknown> {
  /**
   * Maximum number of timeouts per node.
   *
   * @defaultValue unlimited
   */
  readonly timeouts?: number;
  /**
   * Maximum total number of crashes.
   *
   * @defaultValue 0
   */
  readonly crashes?: number;
  /**
   * Maximum number of restarts with an empty disk.
   *
   * @defaultValue 0
   */
  readonly wipes?: number;
  /**
   * Maximum number of lost frames in a `bag` network.
   *
   * @defaultValue 0
   */
  readonly drops?: number;
  /**
   * Maximum number of duplicate deliveries in a `bag` network.
   *
   * @defaultValue 0
   */
  readonly repeats?: number;
  /**
   * Client requests. Each is sent at most once, in any order.
   *
   * @defaultValue none
   */
  readonly asks?: readonly { readonly node: NodeId; readonly client: number; readonly op: Op }[];
}

const BUDGET_NAMES: OptionNames<Budget> = {
  timeouts: true,
  crashes: true,
  wipes: true,
  drops: true,
  repeats: true,
  asks: true,
};
const ASK_NAMES = { node: true, client: true, op: true } as const;

/** Tracks how much of a budget has been used. */
export class Spending<Op = unknown> {
  private readonly budget: Required<Budget<Op>>;
  private readonly isGiven: boolean;
  private timeouts: Map<NodeId, number> = new Map();
  private spent = { crashes: 0, wipes: 0, drops: 0, repeats: 0 };
  private asksLeft: readonly (SimAction & { readonly type: 'ask' })[];

  constructor(budget: Budget<Op> | undefined, from?: Spending<Op>) {
    if (from !== undefined) {
      this.budget = from.budget;
      this.isGiven = from.isGiven;
      this.asksLeft = from.asksLeft;
      return;
    }
    const unlimited = Number.POSITIVE_INFINITY;
    this.budget = {
      timeouts: unlimited,
      crashes: 0,
      wipes: 0,
      drops: 0,
      repeats: 0,
      asks: [],
      ...withoutUndefined(budget && resolveOptions('budget', budget, BUDGET_NAMES)),
    };
    for (const [i, ask] of this.budget.asks.entries()) resolveOptions(`budget.asks[${i}]`, ask, ASK_NAMES);
    this.isGiven = budget !== undefined;
    this.asksLeft = this.budget.asks.map((ask) => named({ type: 'ask', ...ask }) as SimAction & { type: 'ask' });
  }

  has(what: 'crashes' | 'wipes' | 'drops' | 'repeats'): boolean {
    return this.spent[what] < this.budget[what];
  }

  spend(what: 'crashes' | 'wipes' | 'drops' | 'repeats'): void {
    this.spent[what]++;
  }

  hasTimeout(node: NodeId): boolean {
    return (this.timeouts.get(node) ?? 0) < this.budget.timeouts;
  }

  spendTimeout(node: NodeId): void {
    this.timeouts.set(node, (this.timeouts.get(node) ?? 0) + 1);
  }

  /** The client requests that have not been sent yet. */
  get asks(): readonly (SimAction & { readonly type: 'ask' })[] {
    return this.asksLeft;
  }

  spendAsk(id: string): void {
    const at = this.asksLeft.findIndex((ask) => ask.id === id);
    if (at !== -1) this.asksLeft = this.asksLeft.toSpliced(at, 1);
  }

  clone(): Spending<Op> {
    const copy = new Spending<Op>(undefined, this);
    copy.timeouts = new Map(this.timeouts);
    copy.spent = { ...this.spent };
    return copy;
  }

  /** The remaining budget determines the enabled actions, so it is part of the state. Empty if there is no budget. */
  fingerprint(rename: Rename): string {
    if (!this.isGiven) return '';
    const { crashes, wipes, drops, repeats } = this.spent;
    // Without a limit, the count does not affect the future.
    const limited = this.budget.timeouts === Number.POSITIVE_INFINITY ? [] : [...this.timeouts];
    const timeouts = limited.map(([id, count]) => `${rename(id)}${count}`).sort();
    const asks = this.asksLeft.map(({ node, client, op }) => `${rename(node)} ${client} ${JSON.stringify(op)}`).sort();
    return `${crashes},${wipes},${drops},${repeats},${timeouts.join(';')}|${asks.join()}`;
  }
}
