import type { NodeId } from '@dsys/transport';
import type { DamagedLog, Storage, StoredRecord } from '@dsys/wal';
import type { Recovery } from '../../protocol/protocol.ts';
import type { StateMachine } from '../../protocol/state-machine.ts';
import { SAFETY_MARK } from '../lifecycle/safety-mark.ts';
import type { TimeSlicer } from '../time/yield.ts';

/** The contents of a node's storage. */
export interface Loaded {
  readonly records: readonly StoredRecord[];
  readonly damage: (Recovery['damage'] & Pick<DamagedLog, 'first' | 'last' | 'reason'>) | null;
  readonly snapshots: readonly string[];
  /** A damaged mark counts too, because only its name matters. */
  readonly hasSafetyMark: boolean;
}

/** How a load reports its progress, and how it is aborted. */
export interface LoadOptions {
  readonly signal: AbortSignal | undefined;
  readonly now: () => number;
  readonly slicer: TimeSlicer;
  /** Called every other second with the number of records so far. */
  readonly onProgress: (records: number) => void;
}

const PROGRESS_MS = 2000;

/**
 * Reads all records and the snapshot names. Corruption is returned rather than thrown, because the core can recover
 * from its peers. An abort rejects immediately, because a hung disk may never return another record.
 */
export function loadStorage(storage: Storage, options: LoadOptions): Promise<Loaded> {
  const { signal } = options;
  const loading = readAll(storage, options);
  if (signal === undefined) return loading;
  return new Promise((resolve, reject) => {
    const giveUp = () => reject(signal.reason);
    signal.addEventListener('abort', giveUp);
    loading.then(resolve, reject).finally(() => signal.removeEventListener('abort', giveUp));
  });
}

async function readAll(storage: Storage, { signal, now, slicer, onProgress }: LoadOptions): Promise<Loaded> {
  const records: StoredRecord[] = [];
  let damage: Loaded['damage'] = null;
  let reportedAt = now();
  try {
    for await (const record of storage.load()) {
      signal?.throwIfAborted();
      records.push(record);
      if (slicer.isDue) await slicer.turn();
      if (records.length % 1024 !== 0 || now() - reportedAt < PROGRESS_MS) continue;
      reportedAt = now();
      onProgress(records.length);
    }
  } catch (error) {
    if (!isDamagedLog(error)) throw error;
    const { first, last, resumeAt, reason } = error;
    damage = { first, last, resumeAt, reason };
  }

  const listed = await storage.snapshots.list();
  signal?.throwIfAborted();
  const snapshots = listed.filter(({ damaged }) => !damaged).map(({ name }) => name);
  return { records, damage, snapshots, hasSafetyMark: listed.some(({ name }) => name === SAFETY_MARK) };
}

/** The disk's contents in the form that `recover` takes. */
export function recoveryOf(
  id: NodeId,
  storage: Storage,
  stateMachine: Pick<StateMachine, 'appliedIndex'>,
  { damage, snapshots }: Loaded,
): Recovery {
  return {
    id,
    boot: storage.boot,
    appliedIndex: stateMachine.appliedIndex?.() ?? 0,
    nextPosition: storage.status().nextPosition,
    snapshots,
    damage: damage === null ? null : { resumeAt: damage.resumeAt },
  };
}

const isDamagedLog = (error: unknown): error is DamagedLog => codeOf(error) === 'log-damaged';

/** Returns an error's `code`, if it has one. */
export function codeOf(error: unknown): unknown {
  return (error as { code?: unknown } | null | undefined)?.code;
}
