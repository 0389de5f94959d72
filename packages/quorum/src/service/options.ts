/** Validates the options of a store before anything is opened. */
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import * as shared from '@dsys/core/service/internal';
import { checkCluster, type QuorumCluster } from '../configuration/cluster.ts';
import { settingsOf as nodeSettingsOf } from '../configuration/options.ts';
import type { QuorumTuningOptions, StoreDefinition } from './types.ts';

type StoreOptions<V> = shared.CommonOptions<QuorumTuningOptions> & StoreDefinition<V>;

export interface Settings extends shared.CommonSettings {
  readonly replication: Pick<QuorumCluster, 'n' | 'prefixes'>;
  /** Hash of `replication`. */
  readonly rules: string;
}

export const STORE_OPTION_NAMES: Readonly<Record<Exclude<keyof StoreOptions<unknown>, 'id'>, true>> = {
  ...shared.COMMON_OPTION_NAMES,
  n: true,
  prefixes: true,
  resolve: true,
};

const TUNING_NAMES: OptionNames<QuorumTuningOptions> = {
  requestTimeoutMs: true,
  antiEntropyIntervalMs: true,
  handoffIntervalMs: true,
  tombstoneGcIntervalMs: true,
  maxValueBytes: true,
  maxSiblings: true,
  maxHints: true,
  quotaBytes: true,
  compactAfterBytes: true,
  limits: true,
  trace: true,
};

/** Validates the options. The caller rejects unknown names, because it has further options. */
export function settingsOf<V>(options: StoreOptions<V>): Settings {
  const common = shared.commonSettingsOf(options);
  const { n, prefixes, resolve, nodeOptions = {} } = options;
  checkResolver(resolve);
  nodeSettingsOf(resolveOptions('nodeOptions', nodeOptions, TUNING_NAMES));
  if (nodeOptions.limits !== undefined) shared.checkLimitNames(nodeOptions.limits);

  const replication = { ...(n !== undefined && { n }), ...(prefixes !== undefined && { prefixes }) };
  const { rules } = checkCluster({ cluster: common.name, nodes: common.members, ...replication });
  return { ...common, replication, rules: rules.toString(16) };
}

export function checkResolver(resolve: unknown): void {
  if (resolve !== undefined && typeof resolve !== 'function') throw wrongType('resolve', 'a function', resolve);
}

/** Throws for whitespace around the ID of a new member, as after `'a, b'.split(',')`. Stored IDs are not checked. */
export function checkNewId(option: string, id: string): void {
  if (id !== id.trim()) throw outOfRange(option, 'free of whitespace around an ID', id);
}
