/** Validates the options that members on disk and in memory share. */
import { outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { checkInteger } from '@dsys/codec/schema';
import type { Log } from '@dsys/core/driver';
import {
  DEFINITION_NAMES,
  type Handlers,
  holdsTemporal,
  logOf,
  type UncheckedDefinition,
} from '@dsys/core/service/internal';
import { FIRST_SERVICE_VERSION, FULL_UNDO_VERSION, SERVICE_VERSION } from '../codec/limits.ts';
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

export interface MemberSettings
  extends Required<Pick<PbftMemberOptions, 'accept' | 'maxFormatVersion' | 'nodeOptions'>> {
  readonly handlers: Handlers;
  readonly log: Log;
  readonly metrics: PbftMemberOptions['metrics'];
}

export function memberSettingsOf(options: PbftMemberOptions & UncheckedDefinition): MemberSettings {
  const { accept, nodeOptions = {}, metrics, maxFormatVersion = SERVICE_VERSION } = options;
  const handlers = pbftHandlersOf(options);
  if (Object.prototype.toString.call(accept) !== '[object Function]') {
    throw wrongType('accept', 'a synchronous function (caller, name, args) that returns true for a valid call', accept);
  }
  resolveOptions('nodeOptions', nodeOptions, NODE_OPTION_NAMES);
  checkInteger('maxFormatVersion', maxFormatVersion, FIRST_SERVICE_VERSION, SERVICE_VERSION);
  if (maxFormatVersion < FULL_UNDO_VERSION && holdsTemporal(handlers.initialState, handlers.types)) {
    throw outOfRange(
      'maxFormatVersion',
      `at least ${FULL_UNDO_VERSION} if state has Temporal values`,
      maxFormatVersion,
    );
  }
  return { handlers, accept, maxFormatVersion, nodeOptions, metrics, log: logOf(options.log) };
}
