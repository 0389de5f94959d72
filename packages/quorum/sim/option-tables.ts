/** The values that the option scenarios draw. The type check fails if a table omits a public option. */
import type { PrefixConfig, QuorumMember } from '@dsys/quorum';
import type {
  ChangeNodesOptions,
  ChangeOptions,
  GetOptions,
  ListOptions,
  PutOptions,
  QuorumNodeOptions,
} from '@dsys/quorum/driver';
import type {
  OpenQuorumOptions,
  QuorumTuningOptions,
  RemoveMemberOptions,
  StoreCallOptions,
  StoreGetOptions,
  StoreListOptions,
  StorePutOptions,
  StoreReadOptions,
  StoreUpdateOptions,
  StoreWriteOptions,
} from '@dsys/quorum/service';
import { CALLBACK, DRIVER_OPTIONS, type OptionTable, REAL_IO, SUPPLIED } from '@dsys/scenario-kit/option-table';

const PERMANENT = { exempt: 'All members share it forever, so it is drawn once, from REPLICATION, PREFIX or MEMBER.' };
const LOST = { exempt: 'It may lose acknowledged writes. The tests of membership faults draw it.' };
const SIGNAL = { exempt: 'It is created from ABORT.' };

export const REPLICATION: OptionTable<Pick<QuorumNodeOptions, 'n'>> = { n: [1, 2, 4] };
export const PREFIX: OptionTable<PrefixConfig> = { rule: SUPPLIED, n: [1, 2, 3] };
export const MEMBER: OptionTable<QuorumMember> = {
  id: SUPPLIED,
  zone: ['east', 'west'],
  weight: [2, 3],
  allowWhitespace: [true],
  address: REAL_IO,
  url: REAL_IO,
};

const TUNING: OptionTable<QuorumTuningOptions> = {
  requestTimeoutMs: [300, 1_000, 10_000],
  antiEntropyIntervalMs: [500, 2_000, 15_000],
  handoffIntervalMs: [200, 10_000],
  tombstoneGcIntervalMs: [500, 3_000],
  maxValueBytes: [1_024, 16_384, 400_000],
  maxSiblings: [1, 2, 128],
  maxHints: [0, 2, 1_000],
  quotaBytes: [1 << 20, 1 << 30],
  compactAfterBytes: [0, 4_096],
  limits: DRIVER_OPTIONS.limits,
  trace: CALLBACK,
};

export const NODE: OptionTable<QuorumNodeOptions> = {
  ...DRIVER_OPTIONS,
  ...TUNING,
  cluster: SUPPLIED,
  nodes: PERMANENT,
  n: PERMANENT,
  prefixes: PERMANENT,
  seed: [1, 4_711],
  diskId: { exempt: 'Its default is not derived from the seed.' },
  incarnation: { exempt: 'It changes only with the disk, as in the scenarios that wipe disks.' },
};

export const SERVICE: OptionTable<OpenQuorumOptions> = {
  name: SUPPLIED,
  id: SUPPLIED,
  members: SUPPLIED,
  create: SUPPLIED,
  n: PERMANENT,
  prefixes: PERMANENT,
  resolve: { exempt: 'Each call passes its own, which records the siblings.' },
  replaceDisk: [true, false],
  timeoutMs: [2_000, 60_000],
  maxQueuedBytes: [16_384, 1 << 20],
  nodeOptions: { nested: TUNING },
  log: CALLBACK,
  metrics: CALLBACK,
  signal: DRIVER_OPTIONS.signal,
  dir: REAL_IO,
  listen: REAL_IO,
  admin: REAL_IO,
  secret: REAL_IO,
  tls: REAL_IO,
  memberNames: REAL_IO,
  insecure: REAL_IO,
};

/** The time after which a call's `signal` aborts. */
export const ABORT: OptionTable<{ abortAfterMs: number }> = { abortAfterMs: [10, 1_000] };

// The calls of `QuorumNode`.

export const GET: OptionTable<GetOptions> = { r: [1, 2, 3], signal: SIGNAL };
export const CHANGE: OptionTable<ChangeOptions> = {
  w: [1, 2, 3],
  sloppyQuorum: [true, true, false],
  signal: SIGNAL,
};
export const PUT: OptionTable<PutOptions> = { ...CHANGE, context: SUPPLIED, timestampMs: [0, 4e12] };
export const LIST: OptionTable<ListOptions> = {
  prefix: ['', 'set/', 'unused/'],
  after: SUPPLIED,
  limit: [1, 5, 1_000],
  signal: SIGNAL,
};
export const CHANGE_MEMBERS: OptionTable<ChangeNodesOptions> = {
  lost: LOST,
  replacePending: [true, false],
  signal: SIGNAL,
};

// The calls of the service.

export const STORE_CALL: OptionTable<StoreCallOptions> = { timeoutMs: [100, 1_000, 20_000], signal: SIGNAL };
export const STORE_READ: OptionTable<StoreReadOptions> = { ...STORE_CALL, r: GET.r };
export const STORE_GET: OptionTable<StoreGetOptions<string>> = { ...STORE_READ, resolve: SUPPLIED };
export const STORE_WRITE: OptionTable<StoreWriteOptions> = { ...STORE_CALL, w: PUT.w, sloppyQuorum: PUT.sloppyQuorum };
export const STORE_PUT: OptionTable<StorePutOptions> = { ...STORE_WRITE, context: SUPPLIED };
export const STORE_UPDATE: OptionTable<StoreUpdateOptions<string>> = { ...STORE_GET, ...STORE_WRITE };
export const STORE_LIST: OptionTable<StoreListOptions> = { ...STORE_CALL, prefix: LIST.prefix };
export const STORE_REMOVE: OptionTable<RemoveMemberOptions> = { ...STORE_CALL, lost: LOST };
