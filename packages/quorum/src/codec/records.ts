/** Storage format of log records: `version │ kind │ fields`. */
import * as f from '@dsys/codec/schema';
import { IDENTITY } from '@dsys/core/format';
import type { RingPlan } from '../configuration/cluster.ts';
import { REST, type Rings, STEPS } from '../rebalancing/ring-transition.ts';
import type { GcState, QuorumRecord, ReplicaHistory } from '../storage/disk-record.ts';
import { COUNT, FENCES, HINT_TARGET, ID, IDS, KEY, RECORD, RING } from './fields.ts';
import { TOPOLOGY_VERSION } from './limits.ts';
import { STORED_TOPOLOGY } from './topology.ts';

const MEMORY = f.struct<ReplicaHistory>({ life: f.varint, losses: f.varint, hasForgotten: f.bool });
const GC_STATE = f.struct<GcState>({ floor: f.varint, stampFloor: COUNT, fences: FENCES });

const RINGS = f.struct<Rings<RingPlan>>({
  now: RING,
  next: f.nullable(RING),
  step: f.checked(
    f.u8,
    (step, { next }: Rings<RingPlan>) => step < STEPS.length && (step === REST) === (next === null),
    ({ next }) => (next === null ? '0' : `1..${STEPS.length - 1}`),
  ),
  choice: f.varint,
  lost: IDS,
  standing: f.oneOf(['new', 'member', 'left']),
});

const RECORDS = f.kinds<QuorumRecord>('record', {
  identity: { kind: 1, fields: { identity: IDENTITY, mark: f.u64, memory: MEMORY } },
  keep: {
    kind: 2,
    write(writer, { home, key, record }) {
      HINT_TARGET.write(writer, home);
      KEY.write(writer, key);
      RECORD.write(writer, record);
    },
    read: (reader) => ({
      type: 'keep',
      home: HINT_TARGET.read(reader, 'home'),
      key: KEY.read(reader, 'key'),
      record: RECORD.read(reader, 'record'),
    }),
  },
  drop: { kind: 3, fields: { home: ID, key: KEY } },
  forget: { kind: 4, fields: { key: KEY } },
  collected: { kind: 5, fields: { collected: f.flat(GC_STATE) } },
  rings: { kind: 6, fields: { rings: RINGS } },
  topology: { kind: 7, since: TOPOLOGY_VERSION, fields: { stored: STORED_TOPOLOGY } },
});

/** Encodes the records of one write, in order. */
export const encodeRecords = (records: readonly QuorumRecord[]): Uint8Array[] =>
  records.map((record) => f.encodeVersioned(RECORDS, TOPOLOGY_VERSION, record));

/** Decodes a record. Throws `DecodeError` if it is malformed. The caller must not modify `bytes` afterwards. */
export const decodeRecord = (bytes: Uint8Array): QuorumRecord => f.decodeVersioned(RECORDS, TOPOLOGY_VERSION, bytes);
