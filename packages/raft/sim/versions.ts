/**
 * Nodes that switch between this release and the next in any order. The monitor checks that no node is sent a format
 * that it cannot read.
 */
import { below, type Input, seededRandom, split } from '@dsys/core';
import { ms } from '@dsys/scenario-kit/systems';
import type { Monitor, NodeStart, Profile, Report, SimNode, System } from '@dsys/sim';
import { type MockUpgrade, mockUpgrade, needsNewer } from '../src/entry-points/upgrade-testing.ts';
import type { RaftMessage, RaftOptions, RaftState, RaftTypes, Version } from '../src/index.ts';
import { allMembers } from '../src/membership/quorum.ts';
import { INITIAL_VERSION } from '../src/upgrades/version.ts';
import { ofNode, withNode } from './by-node.ts';
import { amongAvailable } from './convergence.ts';
import { stateOf } from './variants.ts';

/**
 * The older release ignores frames that were in flight to the newer one. The monitor checks that no node *sends* it a
 * frame that it cannot read.
 */
export const RELEASES: MockUpgrade = /* @__PURE__ */ mockUpgrade({ cluster: 'sim' });

/** The software that an operator wants a node to run from this start on. */
type Plan = 'newer' | 'newer, speaking version 1' | 'older';

/** The random choice includes the disk's last position, which differs between seeds. */
function planOf(id: string, { boot, records }: NodeStart): Plan {
  const drawn = below(split(seededRandom(1), `${id} ${boot} ${records.at(-1)?.position}`), 20);
  return drawn < 12 ? 'newer' : drawn < 14 ? 'newer, speaking version 1' : 'older';
}

/** If the older release rejects the storage, the newer one starts instead and prepares the rollback. */
const software: NonNullable<System<RaftTypes>['software']> = (id, start) =>
  planOf(id, start) === 'older' && !needsNewer(start.records) ? RELEASES.older : RELEASES.newer;

const versionOptions = (id: string, start: NodeStart): Partial<RaftOptions> =>
  planOf(id, start) === 'newer' ? {} : { maxVersion: 1 };

const RESTART: Partial<Profile> = {
  latencyUs: ms(0.5, 4),
  flushUs: ms(0.5, 4),
  crash: { everyUs: ms(200, 1_000), forUs: ms(1, 30) },
  crashAfterFlush: null,
  pause: null,
  hungDisk: null,
  ioError: null,
  partition: null,
};

/** Profiles with few faults other than restarts into another release, and delayed messages from before them. */
export const RESTARTS: readonly Partial<Profile>[] = [
  { ...RESTART, partition: { everyUs: ms(500, 2_000), forUs: ms(50, 200) } },
  { ...RESTART, slowLink: { everyUs: ms(100, 400), forUs: ms(100, 500), byUs: ms(5, 60) } },
  {
    ...RESTART,
    flushUs: ms(5, 40),
    crash: { everyUs: ms(60, 300), forUs: ms(1, 10) },
    crashAfterFlush: { everyUs: ms(60, 300), forUs: ms(1, 10) },
    partition: { everyUs: ms(50, 300), forUs: ms(20, 150) },
  },
];

/** Elections take no longer than the time between two starts. */
export const QUICK: Partial<RaftOptions> = { electionTimeoutMs: { min: 40, max: 100 }, heartbeatMs: 15 };

const COVERAGE = {
  raised: 'the version is raised',
  lowered: 'the version is lowered',
  newerMessage: 'a message of version 2 is delivered',
  read: 'records of version 2 are read after a crash',
  downgradePrepared: 'the newer release prepares a downgrade',
  back: 'the older release runs again after version 2 was used',
  stuck: 'older software can’t follow a version that was just raised',
} as const;

/**
 * The highest version that a node's release reads, whether the node has ever written version 2, and the version on its
 * disk.
 */
interface NodeVersions {
  readonly node: string;
  readonly highest: number;
  readonly hasWrittenV2: boolean;
  readonly disk: Version;
}

type Matters = (s: RaftState, input: Input<RaftTypes> | null, to: string, message: RaftMessage) => boolean;

const readableMonitor = (matters: Matters): Monitor<RaftTypes, readonly NodeVersions[]> => ({
  name: 'no node receives a format version that it cannot read',
  init: [],
  sometimes: Object.values(COVERAGE),
  observe(nodeVersions, event, report) {
    if (event.type !== 'stepped') return nodeVersions;
    const { node, input, outputs } = event;
    const s = stateOf(event.core);
    const before = ofNode(nodeVersions, node);
    if (input === null) {
      const promised = Math.max(...s.versions.map(({ readable }) => readable));
      if (promised > s.highestVersion) report.broken(`${node} has promised to read ${promised}, and reads less now.`);
      if (s.version.spoken === 2) report.sometimes(COVERAGE.read);
      if (s.highestVersion === 2 && s.settings.maxVersion === 1) report.sometimes(COVERAGE.downgradePrepared);
      if (s.highestVersion === 1 && before?.hasWrittenV2 === true) report.sometimes(COVERAGE.back);
    } else if (input.type === 'receive' && input.message.version === 2) report.sometimes(COVERAGE.newerMessage);
    for (const output of outputs) {
      if (output.type === 'event' && output.event.type === 'version') {
        if (output.event.what === 'refused') report.sometimes(COVERAGE.stuck);
        else if (output.event.what === 'appended' && s.role === 'leader') {
          report.sometimes(output.event.spoken === 2 ? COVERAGE.raised : COVERAGE.lowered);
          checkStep(nodeVersions, s, output.event, report);
        }
      }
      if (output.type !== 'send' || output.message.version === undefined) continue;
      for (const to of [output.to].flat())
        if ((ofNode(nodeVersions, to)?.highest ?? 1) < output.message.version && matters(s, input, to, output.message))
          report.broken(
            `${node} sends ${output.message.type} in version ${output.message.version} to ${to}, which runs the older release.`,
          );
    }
    const { index } = s.version;
    if (index > s.log.lastIndex || (index > s.log.baseIndex && s.log.at(index).kind !== 'version'))
      report.broken(`${node} uses the version of entry ${index}, which was truncated.`);
    if (s.role === 'leader' && s.unsupportedVersion > 0)
      report.broken(`${node} is the leader, but reports an unsupported version.`);
    const hasWrittenV2 = before?.hasWrittenV2 === true || s.version.spoken === 2;
    const disk = s.versions.findLast(({ index }) => index <= s.durable.lastIndex) ?? before?.disk ?? INITIAL_VERSION;
    if (before?.highest === s.highestVersion && before.hasWrittenV2 === hasWrittenV2 && before.disk === disk)
      return nodeVersions;
    return withNode(nodeVersions, { node, highest: s.highestVersion, hasWrittenV2, disk });
  },
  fingerprint: (nodeVersions, rename) =>
    nodeVersions
      .map(
        ({ node, highest, hasWrittenV2, disk }) =>
          `${rename(node)}${highest}${hasWrittenV2}${disk.spoken}${disk.readable}`,
      )
      .join(),
});

/** Checks that a leader changes the version only when the disks of all members allow it. */
function checkStep(
  nodeVersions: readonly NodeVersions[],
  s: RaftState,
  { spoken, readable }: Version,
  report: Report,
): void {
  for (const { id } of allMembers(s.configuration)) {
    const disk = ofNode(nodeVersions, id)?.disk ?? INITIAL_VERSION;
    if (spoken > disk.readable)
      report.broken(`${s.id} writes version ${spoken}, but the disk of ${id} does not require reading it.`);
    if (readable < disk.spoken)
      report.broken(`${s.id} drops support for version ${disk.spoken}, which ${id} may still write.`);
  }
}

/** A node that runs the older release is never sent a format that it cannot read. */
export const noUnreadableMessages: Monitor<RaftTypes, readonly NodeVersions[]> = readableMonitor(() => true);

const QUESTIONS: readonly RaftMessage['type'][] = ['preVote', 'requestVote', 'readIndex'];

/**
 * The same invariant with membership changes. A node that was removed while it was down may have missed a rollback, so
 * its requests and late acknowledgements are exempt. A leader's messages are not, and a response must use the version
 * of its request.
 */
export const noUnreadableResponses: Monitor<RaftTypes, readonly NodeVersions[]> = readableMonitor(
  ({ role }, input, to, { type }) =>
    role === 'leader' || (input?.type === 'receive' && input.from === to && !QUESTIONS.includes(type)),
);

/** Returns whether the node cannot follow until it is upgraded again. */
function isLeftBehind({ executor }: SimNode<RaftTypes>): boolean {
  if (executor === null) return false;
  const { unsupportedVersion, highestVersion } = stateOf(executor.core);
  return unsupportedVersion > highestVersion;
}

/** The same cluster, whose nodes are started as either release. */
export const withMixedReleases = <Op>(cluster: System<RaftTypes, Op>): System<RaftTypes, Op> => ({
  ...cluster,
  software,
  options: (id, start) => ({ ...cluster.options(id, start), ...versionOptions(id, start) }),
  checkAfterRecovery: amongAvailable((node) => !isLeftBehind(node), cluster.checkAfterRecovery!),
});
