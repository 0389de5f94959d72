/** Checks that the runner for invalid messages detects each kind of effect. */
import type { Input, Output, Protocol, ProtocolTypes } from '@dsys/core';
import { expect, test } from 'vitest';
import { bytesOf, Scenario, textOf } from '../src/index.ts';
import { declaredTypes, effectsOf } from '../src/invalid-messages.ts';

interface Message {
  readonly type: string;
  readonly action?: 'count' | 'write' | 'accept' | 'reject';
}

interface Types extends ProtocolTypes {
  readonly message: Message;
}

/** Performs the action that each message names. */
class Obedient {
  readonly state = { counts: new Map<string, number>() };
  step(input: Input<Types>): Output<Types>[] {
    if (input.type !== 'receive') return [];
    const { from, message } = input as { from: string; message: Message };
    if (message.action === 'count') this.state.counts.set(from, 1);
    if (message.action === 'write') return [{ type: 'persist', id: 1, writes: [] }];
    const isReply = message.action === 'accept' || message.action === 'reject';
    return isReply ? [{ type: 'send', to: from, message: { type: message.action } }] : [];
  }
  deadline = () => null;
  clone = () => this;
  fingerprint = () => '';
}

const protocol = {
  recover: () => ({ core: new Obedient(), outputs: [] }),
  encodeMessage: (message: Message) => bytesOf(JSON.stringify(message)),
  decodeMessage: (bytes: Uint8Array) => JSON.parse(textOf(bytes)),
  encodeRecords: () => [],
} as unknown as Protocol<Types>;

function arrange() {
  const scenario = new Scenario<Types, Obedient>(protocol, {});
  scenario.join('a', 'b');
  scenario.send('a', 'b', { type: 'request' });
  return scenario;
}

const effects = (row: Parameters<typeof effectsOf<Types, ReturnType<typeof arrange>>>[2], mayChange: string[] = []) =>
  effectsOf<Types, ReturnType<typeof arrange>>(
    { isRejection: ({ type }) => type === 'reject' },
    { type: 'request', from: 'a', to: 'b', arrange, mayChange, rows: {} },
    row,
  );

test('a state change, a write and a reply are effects', () => {
  expect(effects({ action: 'count', from: 'c' })).toContain('state.counts.c.value: undefined → 1');
  expect(effects({ action: 'write' })).toEqual(['persist']);
  expect(effects({ action: 'accept' })).toEqual(['send accept']);
});

test('a rejection and a change to a field in mayChange are not effects', () => {
  expect(effects({ action: 'reject' })).toEqual([]);
  expect(effects({ action: 'count' }, ['counts'])).toEqual([]);
});

test('a row fails unless it declares correctly whether its message reaches the core', () => {
  expect(() => effects((_, scenario) => scenario.partition('a'))).toThrow('the message reaches the core');
  expect(() => effects({ dropped: true })).toThrow('the message reaches the core');
});

test('a tampered message is delivered in place of the original', () => {
  const scenario = arrange();
  scenario.tamper({ to: 'b' }, (message) => ({ ...message, action: 'reject' }));
  scenario.deliver();
  expect(scenario.mail).toEqual([{ from: 'b', to: 'a', message: { type: 'reject' } }]);
});

test('message types are read from single literals and from unions', () => {
  const source = "{ readonly type: 'a'; readonly kind: 'x' } | { readonly type: 'b' | 'c' }";
  expect(declaredTypes(source)).toEqual(new Set(['a', 'b', 'c']));
});
