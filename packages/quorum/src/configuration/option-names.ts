/** Rejects unknown options, with suggestions for the names that other Dynamo-style stores use. */
import { maskArgument, type OptionNames, resolveOptions, type UnknownOptionPolicy } from '@dsys/codec';

/** Likely mistakes that do not resemble the correct option name. */
const SUGGESTIONS: Readonly<Record<string, string>> = {
  replicationFactor: 'n',
  replicas: 'n',
  N: 'n',
  readQuorum: 'r',
  R: 'r',
  writeQuorum: 'w',
  W: 'w',
  name: 'cluster',
  members: 'nodes',
  peers: 'nodes',
  ranges: 'prefixes',
  hintedHandoff: 'sloppyQuorum',
  vectorClock: 'context',
};

/** Returns `given`. Throws a `RangeError` if it has an option that `names` lacks. */
export const checkOptions = <T extends object>(caller: string, given: T, names: NoInfer<OptionNames<T>>): T =>
  resolveOptions(caller, maskArgument(given), names, policyFor(names));

/** Cached per table, because every request checks its options. */
const POLICIES: WeakMap<object, UnknownOptionPolicy> = /* @__PURE__ */ new WeakMap();

/** Returns a policy with the suggestions that name an option of this table. */
function policyFor(names: object): UnknownOptionPolicy {
  let policy = POLICIES.get(names);
  if (policy === undefined) {
    policy = { suggestions: Object.fromEntries(Object.entries(SUGGESTIONS).filter(([, name]) => name in names)) };
    POLICIES.set(names, policy);
  }
  return policy;
}
