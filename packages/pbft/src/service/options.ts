/** Validates the options that members on disk and in memory share. */
import { outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { checkInteger } from '@dsys/codec/schema';
import type { Log } from '@dsys/core/driver';
import {
  DEFINITION_NAMES,
  FormatRange,
  type Handlers,
  logOf,
  type UncheckedDefinition,
} from '@dsys/core/service/internal';
import { MIN_SERVICE_VERSION, SERVICE_VERSION } from '../codec/limits.ts';
import { pbftHandlersOf } from './replicated/definition.ts';
import type { PbftMemberOptions } from './types.ts';

export const MEMBER_OPTION_NAMES: Readonly<Record<keyof (PbftMemberOptions & UncheckedDefinition), true>> = {
  ...DEFINITION_NAMES,
  accept: true,
  maxFormatVersion: true,
  nodeOptions: true,
  log: true,
  metrics: true,
};

const NODE_OPTION_NAMES = {
  viewChangeTimeoutMs: true,
  resendMs: true,
  pipeline: true,
  batchDelayMs: true,
  maxPendingRequests: true,
  maxPendingBytes: true,
  threads: true,
} as const;

export interface MemberSettings extends Required<Pick<PbftMemberOptions, 'accept' | 'nodeOptions'>> {
  readonly handlers: Handlers;
  readonly formatVersions: FormatRange;
  readonly log: Log;
  readonly metrics: PbftMemberOptions['metrics'];
}

export function memberSettingsOf(options: PbftMemberOptions & UncheckedDefinition): MemberSettings {
  const { accept, nodeOptions = {}, metrics } = options;
  const handlers = pbftHandlersOf(options);
  if (Object.prototype.toString.call(accept) !== '[object Function]') {
    throw wrongType('accept', 'a synchronous function (caller, name, args) that returns true for a valid call', accept);
  }
  resolveOptions('nodeOptions', nodeOptions, NODE_OPTION_NAMES);
  const formatVersions = formatVersionsOf(options.maxFormatVersion);
  return { handlers, accept, formatVersions, nodeOptions, metrics, log: logOf(options.log) };
}

function formatVersionsOf(given: number | FormatRange = SERVICE_VERSION): FormatRange {
  if (given instanceof FormatRange) return given;

  if (Number.isInteger(given) && given < MIN_SERVICE_VERSION) {
    const range = `at least ${MIN_SERVICE_VERSION} (remove the option, and the cluster rises to that version once no member sets a lower one)`;
    throw outOfRange('maxFormatVersion', range, given);
  }
  checkInteger('maxFormatVersion', given, MIN_SERVICE_VERSION, SERVICE_VERSION);
  return new FormatRange(MIN_SERVICE_VERSION, given);
}
