/** The type check fails here if a public type accepts or rejects the wrong programs. This file is never run. */
import type { Meter } from '@dsys/core/driver';
import { original } from '@dsys/core/service';
import { metrics } from '@opentelemetry/api';

metrics.getMeter('shop') satisfies Meter;

// The result of original() is read-only at every depth.
export function scanOriginal(state: { orders: Map<string, { tags: string[]; ids: Set<number>; at: Date }> }): Date {
  const { orders } = original(state);
  const order = orders.get('a')!;
  // @ts-expect-error: a Map is read-only
  orders.delete('a');
  // @ts-expect-error: so is an array
  order.tags.sort();
  // @ts-expect-error: and a Set
  order.ids.add(1);
  // @ts-expect-error: and a field
  order.at = new Date();
  return order.at;
}
