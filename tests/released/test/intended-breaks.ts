/** Where the current code breaks programs of the latest release on purpose. Each entry needs its upgrade step in a changeset. */

/** The documented names that no longer exist. */
export const REMOVED_NAMES: readonly RegExp[] = [
  /^@dsys\/codec UnknownOptionPolicy\.strict$/,
  /^@dsys\/raft (?:RaftOptions|Settings)\.(?:strictElectionTimer|tolerateLastingFaults)$/,
  /^@dsys\/raft RaftInput\.strict$/,
  /^@dsys\/paxos (?:Paxos|MultiPaxos|Cas)CoreOptions\.tolerateLastingFaults$/,
  /^@dsys\/paxos (?:MultiPaxos|Cas)Input\.strict$/,
  /^@dsys\/paxos MultiPaxosInput\.allowDistant$/,
  /^@dsys\/pbft PbftCoreOptions\.tolerateLastingFaults$/,
  / (?:typeof )?(?:NotApplied|OutcomeUnknown|StoreFailure)(?:Code|\.code|\(0\))="prefix-reserved"$/,
  / (?:typeof )?OutcomeUnknown(?:Code|\.code|\(0\))="(?:conflict|(?:counter|entry|sibling)-limit|prefix-in-use|upgrade-required)"$/,
];

/** The frozen programs that need an upgrade step. It is applied when they are unpacked. */
export const UPGRADE_STEPS: Readonly<Record<string, readonly [before: RegExp, after: string]>> = {
  'compiled/packages-paxos-src-operator-routes-83.ts': [
    /operatorHandler\(node\)/,
    'operatorHandler(node, { insecure: true })',
  ],
  'compiled/packages-pbft-src-operator-routes-99.ts': [
    /operatorHandler\(node\)/,
    'operatorHandler(node, { insecure: true })',
  ],
  'compiled/packages-quorum-src-operator-routes-113.ts': [
    /operatorHandler\(node\)/,
    'operatorHandler(node, { insecure: true })',
  ],
  'compiled/packages-raft-src-operator-routes-51.ts': [
    /operatorHandler\(node\)/,
    'operatorHandler(node, { insecure: true })',
  ],
  'compiled/packages-core-src-operator-web-25.ts': [/allowedHosts: \[\]/, 'allowedHosts: [], insecure: true'],
  'compiled/apps-docs-guide-how-a-protocol-runs-103.ts': [/^ *tolerateLastingFaults: true,.*\n/m, ''],
  'pages/packages-codec-src-option-names-48.ts': [
    /{ waitMs: 50 }, { timeoutMs: true, waitMs: 'timeoutMs' }/,
    '{ timeoutMs: 50 }, { timeoutMs: true, waitMs: true }',
  ],
};
