/** The simulated application, and the record of what its honest members have computed. */
import { CommandFailed, NotApplied, OutcomeUnknown } from '@dsys/core/service';
import { defineService } from '../../src/service/replicated/definition.ts';
import { FALSE_ERROR, TRUTH } from './liar.ts';

/**
 * @param locale - The part of a report or an error that differs between honest members. Null for the liar.
 * @param audit - Null for the liar.
 */
export function ledgerOf(locale: string | null, audit: Audit | null) {
  const computed = (id: number, text: string): string => {
    audit?.onComputed(id, text);
    return text;
  };
  const enter = (entries: number[], id: number): number => {
    if (entries.includes(id)) audit?.problems.push(`call ${id} ran twice`);
    audit?.checkFailures(id, entries);
    return entries.push(id);
  };
  return defineService({
    state: [] as number[],
    commands: {
      pay: (entries, id: number, _attachment?: Uint8Array) => computed(id, `${TRUTH} ${enter(entries, id)}`),
      refuse(entries, id: number): string {
        enter(entries, id);
        const text = locale === null ? FALSE_ERROR : computed(id, `${TRUTH} ${locale}`);
        throw id % 2 === 0 ? new Error(text) : new TypeError(text);
      },
    },
    queries: {
      count: (entries, id: number) => computed(id, `${TRUTH} ${entries.length}`),
      report: (entries, id: number) => computed(id, `${TRUTH} ${entries.length} ${locale}`),
    },
  });
}

export type Ledger = ReturnType<typeof ledgerOf>;
export type CallName = keyof (Ledger['commands'] & Ledger['queries']);

export const OUTCOMES = {
  result: 'a call gets its result',
  text: 'a failure has the text on which members agree',
  noText: 'a failure has no text',
  disagreement: 'a query fails because the members disagree',
} as const;

export class Audit {
  readonly problems: string[] = [];
  private readonly texts = new Map<number, Set<string>>();
  /** For each failed command, whether it must have kept its entry, and the first call that started after it. */
  private readonly failures = new Map<number, { readonly isKept: boolean; readonly fromId: number }>();
  private lastId = 0;
  /** The highest number of entries that any client has seen. */
  private seen = 0;

  onComputed(id: number, text: string): void {
    this.texts.set(id, (this.texts.get(id) ?? new Set()).add(text));
  }

  /** Records whether a command that has failed must have kept its entry. */
  expectFailure(id: number, isKept: boolean): void {
    this.failures.set(id, { isKept, fromId: this.lastId + 1 });
  }

  /** Checks the entries that the call `id` finds, on any honest member and in any replay. */
  checkFailures(id: number, entries: readonly number[]): void {
    for (const [failed, { isKept, fromId }] of this.failures) {
      if (id < fromId || entries.includes(failed) === isKept) continue;
      this.problems.push(`the failed call ${failed} has ${isKept ? 'lost' : 'kept'} its entry`);
    }
  }

  /** Makes a call, and checks its outcome. Resolves with one of `OUTCOMES`, or with null after a timeout. */
  async check(name: CallName, call: (id: number) => Promise<string>): Promise<string | null> {
    const [id, seenBefore] = [++this.lastId, this.seen];
    try {
      const text = await call(id);
      this.expectComputed(id, text);
      const count = Number(text.split(' ')[1]);
      if (count < seenBefore + (name === 'pay' ? 1 : 0))
        this.problems.push(`${name} ${id} missed an acknowledged call`);
      this.seen = Math.max(this.seen, count);
      return OUTCOMES.result;
    } catch (error) {
      return this.outcomeOf(name, id, error as Error);
    }
  }

  private outcomeOf(name: CallName, id: number, error: Error): string | null {
    if (name === 'refuse' && error instanceof CommandFailed && this.texts.has(id)) {
      if (error.message.includes('too few members report')) return OUTCOMES.noText;
      this.expectComputed(id, error.cause.message);
      return OUTCOMES.text;
    }
    if (name === 'report' && error.message.includes('disagree')) return OUTCOMES.disagreement;
    const isTimeout = (error instanceof NotApplied || error instanceof OutcomeUnknown) && error.code === 'timeout';
    if (!isTimeout) this.problems.push(`${name} ${id} failed needlessly: ${error.message}`);
    return null;
  }

  private expectComputed(id: number, text: string): void {
    if (!this.texts.get(id)?.has(text)) this.problems.push(`call ${id} got "${text}", which no honest member computed`);
  }
}
