/** The JSON format of the lean class. It lists the counters, because the binary format would enlarge the lean bundle. */
import { jsonIntegers, wrongType } from '@dsys/codec';
import { type CounterBits, checkCount } from '../counters/dimensions.ts';
import { emptyTable, maxCounter, type Table } from '../counters/table.ts';

export const toLeanJson = ({ width, depth, counterBits, total, rounding, cells }: Table): object => ({
  kind: 'dsys-lean-cms',
  version: 1,
  width,
  depth,
  counterBits,
  total,
  rounding,
  counters: [...cells],
});

/** Rebuilds the table. It checks only the types and ranges of the fields. */
export function fromLeanJson(json: Readonly<Record<string, unknown>>): Table {
  const { width, depth, total, rounding } = json as Record<'width' | 'depth' | 'total' | 'rounding', number>;
  const counterBits = json['counterBits'] as CounterBits;
  const counters = jsonIntegers('json.counters', json['counters'], maxCounter(counterBits));
  // This check comes first, so that the input's size bounds the allocation.
  if (counters.length !== width * depth) throw wrongType('json.counters.length', 'width × depth', counters.length);
  checkCount('json.total', total);
  if (typeof rounding !== 'number') throw wrongType('json.rounding', 'a number', rounding);
  const table = emptyTable({ width, depth }, counterBits);
  table.cells.set(counters);
  return { ...table, total, rounding };
}
