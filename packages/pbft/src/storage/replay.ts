import { BrandedError } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import { readLog } from '@dsys/core/format';
import type { Position, StoredRecord } from '@dsys/wal';
import type { BaseSnapshot } from '../checkpoints/state.ts';
import { RECORD_VERSION } from '../codec/limits.ts';
import { decodeRecord, isNewerRecord } from '../codec/records.ts';
import type { Certificate, NewView, Request, StableCheckpoint, Vote } from '../message.ts';
import type { FinalSnapshot } from '../reconfiguration/state.ts';
import type { Transition } from '../reconfiguration/types.ts';
import type { PbftRecord } from './record.ts';

/** The log has records in a format that only a newer release can read. */
export class NewerDisk extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/pbft NewerDisk';
  override readonly name: string = 'NewerDisk';
  /** A newer release has written to this log, which is left unchanged. Start the replica with that release again. */
  readonly code = 'pbft-newer-disk';

  constructor(version: number) {
    super(
      `The log has records of version ${version} that this release cannot read. Nothing was changed; restart with the newer release.`,
    );
  }
}

/**
 * A slot as recovered from the log. `batches` maps the digests of all its accepted or decided batches to their
 * requests.
 */
export interface ReplayedSlot {
  readonly sequence: number;
  readonly proposal: Vote | null;
  readonly prepared: Certificate | null;
  readonly decided: Certificate | null;
  readonly batches: ReadonlyMap<string, readonly Request[]>;
  readonly since: Position;
}

/** A replica's state as recovered from its log. */
export interface ReplayedState {
  /** Null if the storage is not initialized. */
  readonly identity: Identity | null;
  readonly mark: Uint8Array | null;
  readonly hasLostState: boolean;
  /** 0 if the log has no such record. */
  readonly serviceVersion: number;
  /** The latest epoch in the log. The view and the slots belong to it. */
  readonly epoch: number;
  /** The transitions, from epoch 0 on. In a corrupted log, they may not reach `epoch`. */
  readonly history: readonly Transition[];
  readonly finalSnapshot: FinalSnapshot | null;
  readonly view: number;
  /** The NEW-VIEW of the last view that the replica entered. */
  readonly newView: NewView | null;
  readonly base: BaseSnapshot | null;
  /** The highest stable checkpoint. */
  readonly stable: StableCheckpoint | null;
  /** The slots after `base`, by sequence number. */
  readonly slots: ReadonlyMap<number, ReplayedSlot>;
}

const FORMAT = {
  highest: RECORD_VERSION,
  decodeRecord(bytes: Uint8Array): PbftRecord {
    if (isNewerRecord(bytes)) throw new NewerDisk(bytes[0]!);
    return decodeRecord(bytes);
  },
};

/** Replays the records in order; higher views win. Throws `WrongProtocolLog` for a malformed record, and `NewerDisk`. */
export function replay(records: readonly StoredRecord[]): ReplayedState {
  let past: ReplayedState = {
    identity: null,
    mark: null,
    hasLostState: false,
    serviceVersion: 0,
    epoch: 0,
    history: [],
    finalSnapshot: null,
    view: 0,
    newView: null,
    base: null,
    stable: null,
    slots: new Map(),
  };

  const slots = new Map<number, ReplayedSlot>();
  const history: Transition[] = [];

  const change = (sequence: number, position: Position, batch: readonly [string, readonly Request[]] | null) => {
    const nothing = { sequence, proposal: null, prepared: null, decided: null, batches: new Map(), since: position };
    const slot = slots.get(sequence) ?? nothing;
    return batch === null ? slot : { ...slot, batches: new Map([...slot.batches, batch]) };
  };

  for (const { record, position } of readLog('pbft', records, FORMAT, NewerDisk)) {
    // Compaction rewrites the transitions after the slots that it keeps, so each record names its own epoch.
    const epoch = record.type === 'transition' ? record.transition.epoch + 1 : (record.epoch ?? 0);
    if (epoch > past.epoch) {
      past = { ...past, epoch, view: 0, newView: null };
      slots.clear();
    }

    switch (record.type) {
      case 'transition':
        if (record.transition.epoch === history.length) history.push(record.transition);
        break;
      case 'finalSnapshot': {
        const { checkpoint, checksum, name } = record;
        past = { ...past, finalSnapshot: { checkpoint, checksum, name } };
        break;
      }
      case 'identity':
        past = { ...past, identity: record.identity, mark: record.mark };
        break;
      case 'forgot':
        past = { ...past, hasLostState: true };
        break;
      case 'serviceVersion':
        past = { ...past, serviceVersion: record.version };
        break;
      case 'view':
        past = { ...past, view: Math.max(past.view, record.view) };
        break;
      case 'newView':
        if (record.newView.view <= (past.newView?.view ?? 0)) break;
        past = { ...past, newView: record.newView, view: Math.max(past.view, record.newView.view) };
        break;
      case 'proposal': {
        const { vote, batch } = record;
        const slot = change(vote.sequence, position, batch && [vote.digest, batch]);
        const isNewer = vote.view >= (slot.proposal?.view ?? 0);
        slots.set(vote.sequence, isNewer ? { ...slot, proposal: vote } : slot);
        break;
      }
      case 'prepared': {
        const { certificate } = record;
        const slot = change(certificate.sequence, position, null);
        const isNewer = certificate.view >= (slot.prepared?.view ?? 0);
        slots.set(certificate.sequence, isNewer ? { ...slot, prepared: certificate } : slot);
        break;
      }
      case 'decided': {
        const { certificate, batch } = record;
        const slot = change(certificate.sequence, position, batch && [certificate.digest, batch]);
        slots.set(certificate.sequence, { ...slot, decided: certificate });
        break;
      }
      case 'checkpoint':
        past = { ...past, stable: later(past.stable, record.stable) };
        break;
      case 'stable': {
        const { stable, checksum, name } = record;
        past = { ...past, stable: later(past.stable, stable) };
        if (stable.sequence > (past.base?.stable.sequence ?? 0)) past = { ...past, base: { stable, checksum, name } };
        break;
      }
    }
  }

  const low = past.base?.stable.sequence ?? 0;
  const kept = [...slots.values()].filter(({ sequence }) => sequence > low).map(withSortedBatches);
  return {
    ...past,
    history,
    slots: new Map(kept.sort((a, b) => a.sequence - b.sequence).map((slot) => [slot.sequence, slot])),
  };
}

const withSortedBatches = (slot: ReplayedSlot): ReplayedSlot => ({
  ...slot,
  batches: new Map([...slot.batches].sort(byText)),
});

const later = (known: StableCheckpoint | null, stable: StableCheckpoint): StableCheckpoint =>
  known === null || stable.sequence > known.sequence ? stable : known;

const byText = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number => (a < b ? -1 : 1);
