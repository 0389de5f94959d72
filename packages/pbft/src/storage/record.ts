/** The log records of a replica. Recovery replays them in order, and the highest view wins for each slot. */
import type { Identity } from '@dsys/core';
import type { Certificate, InEpoch, NewView, Request, StableCheckpoint, Vote } from '../message.ts';
import type { CheckpointId, Transition } from '../reconfiguration/types.ts';

/** A record in a replica's log. The replica's own signatures are stored as zeros and recomputed when they are sent. */
export type PbftRecord = InEpoch &
  /** The owner of the storage. `mark` is the hash of the cluster configuration, which must match on restart. */
  (
    | { readonly type: 'identity'; readonly identity: Identity; readonly mark: Uint8Array }
    /** Records were lost. The replica may not know all its earlier votes, so it never votes again. */
    | { readonly type: 'forgot' }
    /** The replica has left all views below this one. */
    | { readonly type: 'view'; readonly view: number }
    /** The replica has entered this view. */
    | { readonly type: 'newView'; readonly newView: NewView }
    /** The replica has accepted this PRE-PREPARE. `batch` is null if an earlier record holds it. */
    | { readonly type: 'proposal'; readonly vote: Vote; readonly batch: readonly Request[] | null }
    | { readonly type: 'prepared'; readonly certificate: Certificate }
    | { readonly type: 'decided'; readonly certificate: Certificate; readonly batch: readonly Request[] | null }
    /** The low watermark. The replica may not have executed this far. */
    | { readonly type: 'checkpoint'; readonly stable: StableCheckpoint }
    /** The local snapshot that holds the state at this checkpoint. */
    | { readonly type: 'stable'; readonly stable: StableCheckpoint; readonly checksum: string; readonly name: string }
    /** The local snapshot at the end of the epoch. Format version 2. */
    | {
        readonly type: 'finalSnapshot';
        readonly checkpoint: CheckpointId;
        readonly checksum: string;
        readonly name: string;
      }
    /** An epoch has ended. The votes of that epoch are obsolete. Format version 2. */
    | { readonly type: 'transition'; readonly transition: Transition }
    /**
     * A service has reached this format version, which is also the record's. It survives compaction, unlike the upgrade
     * request, so an older release refuses the log before it fails on the snapshot. Format version 6.
     */
    | { readonly type: 'serviceVersion'; readonly version: number }
  );
