/** Groups the options of the functions that start a member, which have too many for one table. */
import type { Field } from './fields.ts';

const GROUPED_FUNCTIONS = new Set(['replicate', 'openKv']);

/** The options in each group, in the page's order. */
const GROUPS: Readonly<Record<string, string>> = {
  Definition: 'state commands queries alarm accept types stateVersion previous migrate discards stateMachine',
  Cluster: 'name id members cluster dir listen create replaceDisk avoidLeadership pauseAlarm',
  Security: 'secret clientSecret tls memberNames insecure',
  Store: 'quotaBytes history watch maxRequestBytes maxTxnOperations',
  Monitoring: 'admin log metrics',
  'Upgrades and new code': 'activation checkIntervalMs allowReplayMismatch maxFormatLevel maxFormatVersion',
  'Timeouts and limits': 'timeoutMs signal maxQueuedBytes maxCommandBytes nodeOptions',
  'Custom transport and storage': 'transport clientTransport storage',
};

export interface OptionGroup {
  readonly title: string;
  readonly options: readonly Field[];
}

/** Returns the groups of a function's options, or none if it has a single table. An unlisted option comes last. */
export function groupOptions(functionName: string, options: readonly Field[]): OptionGroup[] {
  if (!GROUPED_FUNCTIONS.has(functionName)) return [];

  const groups = Object.entries(GROUPS).map(([title, names]) => ({
    title,
    options: names.split(' ').flatMap((name) => options.filter(({ property }) => property.name === name)),
  }));
  const unlisted = options.filter((option) => !groups.some((group) => group.options.includes(option)));
  return [...groups, { title: 'Other options', options: unlisted }].filter((group) => group.options.length > 0);
}

/** Returns the label of a function's required options. `openKv` needs none of them for a store in memory. */
export function requiredLabel(functionName: string): string {
  return functionName === 'openKv' ? 'required for a cluster' : 'required';
}
