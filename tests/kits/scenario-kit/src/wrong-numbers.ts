/**
 * Checks that a peer cannot trigger an assertion. Each number in a table's valid message is changed in turn. The result
 * may be a valid message, so the only requirement is that no node throws while the cluster settles.
 */
import { type ProtocolTypes, SafetyViolation } from '@dsys/core';
import type { AnyScenario, Table } from './invalid-messages.ts';

interface Variant<T> {
  /** The number's path, and its two values. */
  readonly change: string;
  readonly value: T;
}

/**
 * Delivers each variant to a new scenario, and lists the errors.
 *
 * @param complete - Prepares a changed message for delivery, for example by signing it.
 */
export function crashesOf<V extends ProtocolTypes, S extends AnyScenario<V>>(
  { type, from, to, arrange }: Table<V['message'], S>,
  complete: (message: V['message']) => V['message'],
): string[] {
  const variants = withWrongNumbers(complete(arrange().runUntil({ type, from, to }).message));
  return variants.flatMap(({ change, value }) => {
    const scenario = arrange();
    scenario.runUntil({ type, from, to });
    let isReceived = false;
    scenario.watch = () => {
      isReceived = true;
    };

    try {
      scenario.inject({ from, to, message: complete(value) });
      scenario.settle();
      return [];
    } catch (error) {
      // The codec may refuse the number, and a node must stop if the number proves that safety is lost.
      return isReceived && !(error instanceof SafetyViolation) ? [`${change}: ${error}`] : [];
    }
  });
}

/** Returns copies of a value, in each of which one number has been replaced. */
function withWrongNumbers<T>(value: T): Variant<T>[] {
  if (typeof value === 'number') {
    const others = new Set([0, value - 1, value + 1, value + 100].filter((other) => other >= 0 && other !== value));
    return [...others].map((other) => ({ change: ` ${value} → ${other}`, value: other as T }));
  }
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return [];

  return Object.entries(value).flatMap(([key, field]) =>
    withWrongNumbers(field).map((wrong) => ({
      change: `.${key}${wrong.change}`,
      value: Object.assign(Array.isArray(value) ? [] : {}, value, { [key]: wrong.value }) as T,
    })),
  );
}
