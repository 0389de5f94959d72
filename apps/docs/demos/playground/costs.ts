/** The rows of the cost table. Calls after a fault have their own row, so that no row compares them with normal calls. */
import { number } from '../kit/format.ts';
import type { Call } from './model.ts';

/** Formats one cell, given a protocol's calls that have returned. */
type Row = (calls: readonly Call[]) => string;

function ofLatestNormalCall(format: (call: Call) => string): Row {
  return (calls) => {
    const call = calls.findLast(({ cost }) => !cost!.isAfterFault);
    return call ? format(call) : '–';
  };
}

export const COST_ROWS: Record<string, Row> = {
  'Normal call': ofLatestNormalCall(({ text }) => text.split('(')[0]!),
  Messages: ofLatestNormalCall(({ cost }) => number(cost!.messages)),
  Bytes: ofLatestNormalCall(({ cost }) => number(cost!.bytes)),
  Latency: ofLatestNormalCall(({ cost }) => `${number(cost!.ms)} ms`),
  'Slowest after a fault': (calls) => {
    const times = calls.flatMap(({ cost }) => (cost!.isAfterFault ? cost!.ms : []));
    return times.length > 0 ? `${number(Math.max(...times))} ms` : '–';
  },
};
