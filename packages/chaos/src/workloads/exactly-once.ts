/** The check that the set, queue and idempotency workloads share: each acknowledged write took effect exactly once. */
import { type Operation, operationsOf } from '@dsys/check';
import { bodyOf, timeOf, toIntegers } from './results.ts';
import type { Anomaly, CallContext, RecordedEvent, Workload } from './types.ts';

/** The words in which a workload reports its anomalies. */
interface Terms {
  readonly noun: string;
  readonly verb: string;
}

/** Returns a workload's `observe` for a call that lists one integer per effect. */
export function observeWith(read: (context: CallContext) => unknown): Workload['observe'] {
  return (client) =>
    client.perform({ f: 'read' }, async (context) => ({
      type: 'ok',
      value: toIntegers(await bodyOf(await read(context))),
    }));
}

/** Checks each client's last read. Every other operation is a write of its input, and may be a retry. */
export function checkExactlyOnce(
  history: readonly RecordedEvent[],
  { noun, verb }: Terms,
): { anomalies: Anomaly[]; missingWrites: number } {
  const lastReads = new Map<unknown, Operation>();
  /** For each element, the attempt that was acknowledged first. */
  const writes = new Map<unknown, Operation>();
  for (const operation of operationsOf(history)) {
    const { f, process, input, end } = operation;
    if (f === 'read') {
      if (Number.isFinite(end)) lastReads.set(process, operation);
    } else if (!writes.has(input) || end < writes.get(input)!.end) {
      writes.set(input, operation);
    }
  }

  const lost = new Set<Operation>();
  const missingValues = new Set<unknown>();
  const repeated = new Map<Operation, number>();
  const unexpected = new Map<unknown, number>();
  let missingWrites = 0;

  for (const read of lastReads.values()) {
    const counts = new Map<unknown, number>();
    for (const element of read.output as number[]) counts.set(element, (counts.get(element) ?? 0) + 1);
    for (const [element, count] of counts) {
      if (!writes.has(element)) {
        unexpected.set(element, read.start);
      } else if (count > 1) {
        repeated.set(writes.get(element)!, count);
      }
    }

    for (const write of writes.values()) {
      if (write.end < read.start && !counts.has(write.input)) {
        lost.add(write);
        missingValues.add(read.process);
        missingWrites++;
      }
    }
  }

  const acknowledged = [...writes.values()].filter(({ end }) => Number.isFinite(end)).length;
  const through = missingValues.size < lastReads.size ? ` through client ${[...missingValues].join(', ')}` : '';
  const anomalies: Anomaly[] = [
    {
      name: 'lost-write',
      title: `the final read${through} lacks ${lost.size} of ${acknowledged} acknowledged ${noun}s`,
      explanation: [...lost].map(
        ({ process, input, end }) => `Client ${process} ${verb} ${input} at ${timeOf(history, end)}.`,
      ),
      invocations: [...lost].map(({ start }) => start),
    },
    {
      name: `duplicate-${noun}`,
      title: `${repeated.size} of the ${noun}s took effect more than once`,
      explanation: [...repeated].map(([{ input }, count]) => `${input} occurs ${count} times.`),
      invocations: [...repeated.keys()].map(({ start }) => start),
    },
    {
      name: `unknown-${noun}`,
      title: `a read returned ${noun}s that should not exist`,
      explanation: [...unexpected.keys()].map((element) => `${element} was never ${verb}, or failed definitely.`),
      invocations: [...new Set(unexpected.values())],
    },
  ];
  return { anomalies: anomalies.filter(({ explanation }) => explanation.length > 0), missingWrites };
}
