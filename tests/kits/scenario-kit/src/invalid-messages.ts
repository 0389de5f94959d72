/**
 * Table-driven tests for invalid messages. A table starts from a valid message, and each row makes it invalid in one
 * way. The receiver must ignore or reject the result: its state stays the same, it writes and applies nothing, and it
 * sends at most a rejection. A control test shows that the valid message does take effect.
 */
import { readFileSync } from 'node:fs';
import { isDecodeError } from '@dsys/codec';
import type { CoreOf, ProtocolTypes } from '@dsys/core';
import { describe, expect, test } from 'vitest';
import { flatten } from './flatten.ts';
import type { Envelope, Scenario } from './scenario.ts';
import { crashesOf } from './wrong-numbers.ts';

export type AnyScenario<V extends ProtocolTypes> = Scenario<V, CoreOf<V> & { readonly state: unknown }>;

/** The message fields to replace. */
export interface Change {
  /** The sender, in place of the valid message's. */
  readonly from?: string;
  /** Set if the decoder or authenticator must drop the message. Otherwise, it must reach the core. */
  readonly dropped?: true;
  readonly [field: string]: unknown;
}

/** A change, or a function that returns one. The function may also change the receiver's state, and return nothing. */
export type Row<Message, S> = Change | ((message: Message, scenario: S, valid: Envelope<Message>) => unknown);

/** The invalid variants of one valid message. */
export interface Table<Message, S> {
  readonly type: string;
  readonly from: string;
  readonly to: string;
  /** The situation, to tell apart several tables for one type. */
  readonly when?: string;
  /** Returns a new scenario. It then runs until the valid message is in flight. */
  arrange(): S;
  /** Names of state fields that an invalid message may change, such as the time of the last contact. */
  readonly mayChange?: readonly string[];
  /** Recognizes further replies that acknowledge nothing in this situation. */
  isRejection?(reply: Message): boolean;
  /** Whether only the driver reads the message, so that the core must ignore a valid one too. */
  readonly isForDriver?: boolean;
  readonly rows: Readonly<Record<string, Row<Message, S>>>;
}

/** The tables of one protocol. */
export interface InvalidMessages<Message, S> {
  /** The source file that declares the messages. Each `type` in it must have a table. */
  readonly declarations: URL;
  isRejection(reply: Message): boolean;
  /** Returns the message with these fields replaced. By default, they are top-level fields. */
  withFields?(message: Message, fields: Readonly<Record<string, unknown>>, type: string): Message;
  readonly tables: readonly Table<Message, S>[];
  /** Options of the slow tests in `wrong-numbers.ts`. A tier finds only the tags in a test file's own text. */
  readonly wrongNumbers: { readonly tags: 'extended' };
}

/** A row that delivers the valid message first, so that the tested one is a duplicate. */
export function duplicate<V extends ProtocolTypes>(
  _: unknown,
  scenario: AnyScenario<V>,
  valid: Envelope<V['message']>,
): void {
  scenario.inject(valid);
}

/** Defines a test per row, two per table (the control and wrong numbers), and one that every message type has a table. */
export function testInvalidMessages<V extends ProtocolTypes, S extends AnyScenario<V>>(
  protocol: InvalidMessages<V['message'], S>,
): void {
  test('every message type has a table', () => {
    const tested = protocol.tables.filter(({ rows }) => Object.keys(rows).length > 0).map(({ type }) => type);
    expect(new Set(tested)).toEqual(declaredTypes(readFileSync(protocol.declarations, 'utf8')));
  });

  for (const table of protocol.tables) {
    describe(table.when === undefined ? table.type : `${table.type} ${table.when}`, () => {
      if (table.isForDriver) {
        test('has no effect on the core if it is valid', () => {
          expect(effectsOf<V, S>(protocol, table, {})).toEqual([]);
        });
      } else {
        test('takes effect if it is valid', () => {
          expect(effectsOf<V, S>(protocol, table, {})).not.toEqual([]);
        });
      }
      test('triggers no assertion if one number is wrong', protocol.wrongNumbers, () => {
        const complete = (message: V['message']) => protocol.withFields?.(message, {}, table.type) ?? message;
        expect(crashesOf<V, S>(table, complete)).toEqual([]);
      });
      for (const [title, row] of Object.entries(table.rows)) {
        test(`has no effect: ${title}`, () => {
          expect(effectsOf<V, S>(protocol, table, row)).toEqual([]);
        });
      }
    });
  }
}

/** Returns the string literals of all `type` properties in a source file. */
export function declaredTypes(source: string): Set<string> {
  const unions = source.match(/(?<=readonly type: )'\w+'(?: \| '\w+')*/g) ?? [];
  return new Set(unions.flatMap((union) => union.match(/\w+/g)!));
}

/** Delivers the row's message, and lists the receiver's changed state fields and its outputs other than rejections. */
export function effectsOf<V extends ProtocolTypes, S extends AnyScenario<V>>(
  protocol: Omit<InvalidMessages<V['message'], S>, 'declarations' | 'tables' | 'wrongNumbers'>,
  table: Table<V['message'], S>,
  row: Row<V['message'], S>,
): string[] {
  const { withFields = (message, fields) => Object.assign({}, message, fields) } = protocol;
  const { type, to } = table;
  const scenario = table.arrange();
  const sent = scenario.runUntil({ type, from: table.from, to });
  const valid = { ...sent, message: withFields(sent.message, {}, type) };
  const change = (typeof row === 'function' ? row(valid.message, scenario, valid) : row) as Change | undefined;
  const { from = valid.from, dropped = false, ...fields } = change ?? {};

  const { core, outputs } = scenario.node(to);
  const before = flatten(core.state, table.mayChange);
  const outputCount = outputs.length;
  const isReceived = reachesCore(scenario, { from, to, message: withFields(valid.message, fields, type) });

  // Otherwise a row could pass without ever running the check that it is meant for.
  expect(isReceived, 'the message reaches the core').toBe(!dropped);

  const after = flatten(core.state, table.mayChange);
  const effects = [...new Set([...before.keys(), ...after.keys()])]
    .filter((path) => before.get(path) !== after.get(path))
    .map((path) => `${path}: ${before.get(path)} → ${after.get(path)}`);
  for (const output of outputs.slice(outputCount)) {
    if (output.type === 'event') continue;
    if (output.type !== 'send') {
      effects.push(output.type);
    } else if (!protocol.isRejection(output.message) && !table.isRejection?.(output.message)) {
      effects.push(`send ${[...flatten(output.message).values()].join(' ')}`);
    }
  }

  return effects;
}

function reachesCore<V extends ProtocolTypes>(scenario: AnyScenario<V>, envelope: Envelope<V['message']>): boolean {
  let isReceived = false;
  scenario.watch = () => {
    isReceived = true;
  };
  try {
    scenario.inject(envelope);
  } catch (error) {
    if (!isDecodeError(error)) throw error;
  }
  return isReceived;
}
