/**
 * Draws the options of one run. Each option has its own random stream, so drawing it or dropping it changes neither
 * another option nor a choice of the scenario.
 */
import { chance, pick, type Random, split } from '@dsys/core';
import type { Exemption, OptionEntry, OptionTable } from './table.ts';

export interface DrawSettings<T> {
  /** Distinguishes draws with the same label, such as the calls of one method. Equal instances get equal options. */
  readonly instance?: string | number;
  /** The probability that an option gets a value. The default is low, so that a failure has few suspects. */
  readonly share?: number;
  /** Sets of related values. Half of the draws include one set, which overrides the values from the table. */
  readonly together?: readonly Partial<T>[];
}

type Options = Record<string, unknown>;
type Table = Readonly<Record<string, OptionEntry<unknown>>>;

const VALUE_SHARE = 0.15;
const UNDEFINED_SHARE = 0.05;
const TOGETHER_SHARE = 0.5;

const valuesOf = (entry: Exclude<OptionEntry<unknown>, Exemption>): readonly unknown[] =>
  'nested' in entry ? (entry.or ?? []) : entry;

export class OptionDraws {
  /** The values that the run has drawn, by the option's path, such as `node.limits.flushBytes`. */
  readonly drawn: Map<string, Set<unknown>> = new Map();
  /** The option for which a configuration was refused, or null. */
  refused: string | null = null;
  private readonly random: Random;
  private readonly dropped: ReadonlySet<string>;

  /** Does not advance `random`. The options whose paths are in `dropped` are always omitted. */
  constructor(random: Random, dropped: ReadonlySet<string> = new Set()) {
    this.random = split(random, 'options');
    this.dropped = dropped;
  }

  /** Returns options of which each is omitted, `undefined`, or a value from the table. `label` names them in reports. */
  draw<T>(label: string, table: OptionTable<T>, settings: DrawSettings<T> = {}): Partial<T> {
    const { instance = 0, share = VALUE_SHARE, together = [] } = settings;
    const random = split(this.random, `${label} ${instance}`);
    const related = together.length > 0 && chance(random, TOGETHER_SHARE) ? pick(random, together) : {};
    return this.drawTable(random, label, table as Table, share, related) as Partial<T>;
  }

  /**
   * Runs the code that validates drawn options, and rethrows its error, which must end the run. If that is a
   * `bad-option` error that names an option with a drawn value, the seed is inconclusive instead of failed.
   */
  async mayRefuse<T>(start: () => T | Promise<T>): Promise<T> {
    try {
      return await start();
    } catch (error) {
      this.refused ??= this.optionNamedBy(error);
      throw error;
    }
  }

  private drawTable(parent: Random, prefix: string, table: Table, share: number, related: Options): Options {
    const options: Options = {};
    for (const [name, entry] of Object.entries(table)) {
      const path = `${prefix}.${name}`;
      const random = split(parent, name);
      const set = (value: unknown): void => {
        if (this.dropped.has(path)) return;
        options[name] = value;
        this.drawn.set(path, (this.drawn.get(path) ?? new Set()).add(value));
      };
      const setNested = (nestedTable: Table): void => {
        const nested = this.drawTable(random, path, nestedTable, share, (related[name] ?? {}) as Options);
        if (Object.keys(nested).length > 0) options[name] = nested;
      };

      if (name in related && 'nested' in entry) {
        setNested(entry.nested);
      } else if (name in related) {
        set(related[name]);
      } else if ('exempt' in entry) {
        // It stays omitted.
      } else if (chance(random, UNDEFINED_SHARE)) {
        set(undefined);
      } else if (valuesOf(entry).length > 0 && chance(random, share)) {
        set(pick(random, valuesOf(entry)));
      } else if ('nested' in entry) {
        setNested(entry.nested);
      }
    }
    return options;
  }

  private optionNamedBy(error: unknown): string | null {
    if (!(error instanceof Error) || (error as { code?: unknown }).code !== 'bad-option') return null;

    // `undefined` means the default, so it is never a reason for a refusal.
    const withValues = [...this.drawn].filter(([, values]) => [...values].some((value) => value !== undefined));
    const names = withValues.map(([path]) => path.split('.').at(-1));
    return error.message.split(/\W+/).find((word) => names.includes(word)) ?? null;
  }
}
