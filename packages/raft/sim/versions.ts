/**
 * Nodes that are started as this release and as the next one, in any order; the monitor checks that no node is told
 * something that it can't read.
 */
import { below, type Input, seededRandom, split } from '@dsys/core';
import type { Monitor, NodeStart, Profile, Report, SimNode, System } from '@dsys/sim';
import type { RaftMessage, RaftOptions, RaftState, RaftTypes, Version } from '../src/index.js';
import { allMembers } from '../src/quorum.js';
import { type MockUpgrade, mockUpgrade, needsNewer } from '../src/upgrade-testing.js';
import { AT_FIRST } from '../src/version.js';
import { ofNode, withNode } from './by-node.js';
import { ms } from './cluster.js';
import { amongThoseWho } from './convergence.js';
import { stateOf } from './variants.js';

/**
 * The older release ignores frames that were on their way to the newer one. `nobodyIsToldMore` checks that no node
 * *sends* it a frame that it can't read.
 */
export const RELEASES: MockUpgrade = /* @__PURE__ */ mockUpgrade({ cluster: 'sim' });

/** The software that an operator wants a node to run from this start on. */
type Plan = 'newer' | 'newer, speaking version 1' | 'older';

/** The draw takes the disk's last position too, which differs from seed to seed. */
function planOf(id: string, { boot, records }: NodeStart): Plan {
  const drawn = below(split(seededRandom(1), `${id} ${boot} ${records.at(-1)?.position}`), 20);
  return drawn < 12 ? 'newer' : drawn < 14 ? 'newer, speaking version 1' : 'older';
}

/** Older software that is refused by its disk gives way to the newer one, which prepares the way back. */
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

/** Little happens but that nodes are started, as another release each time; and their earlier messages come late. */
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

const SIGHTS = {
  raised: 'the version is raised',
  lowered: 'the version is lowered',
  said: 'a message of version 2 is delivered',
  read: 'records of version 2 are read after a crash',
  wayBack: 'newer software prepares the way back',
  back: 'older software runs again where version 2 was spoken',
  stuck: 'older software can’t follow a version that was just raised',
} as const;

/**
 * The highest version that a node's software reads, whether the node has ever spoken version 2, and the version on its
 * disk.
 */
interface Speaker {
  readonly node: string;
  readonly highest: number;
  readonly hasSpoken: boolean;
  readonly disk: Version;
}

type Matters = (s: RaftState, input: Input<RaftTypes> | null, to: string, message: RaftMessage) => boolean;

const tellingNoMore = (matters: Matters): Monitor<RaftTypes, readonly Speaker[]> => ({
  name: 'nobody is told what it can’t read',
  init: [],
  sometimes: Object.values(SIGHTS),
  observe(speakers, event, report) {
    if (event.type !== 'stepped') return speakers;
    const { node, input, outputs } = event;
    const s = stateOf(event.core);
    const before = ofNode(speakers, node);
    if (input === null) {
      const promised = Math.max(...s.versions.map(({ readable }) => readable));
      if (promised > s.highestVersion) report.broken(`${node} has promised to read ${promised}, and reads less now.`);
      if (s.version.spoken === 2) report.sometimes(SIGHTS.read);
      if (s.highestVersion === 2 && s.settings.maxVersion === 1) report.sometimes(SIGHTS.wayBack);
      if (s.highestVersion === 1 && before?.hasSpoken === true) report.sometimes(SIGHTS.back);
    } else if (input.type === 'receive' && input.message.version === 2) report.sometimes(SIGHTS.said);
    for (const output of outputs) {
      if (output.type === 'event' && output.event.type === 'version') {
        if (output.event.what === 'refused') report.sometimes(SIGHTS.stuck);
        else if (output.event.what === 'appended' && s.role === 'leader') {
          report.sometimes(output.event.spoken === 2 ? SIGHTS.raised : SIGHTS.lowered);
          checkStep(speakers, s, output.event, report);
        }
      }
      if (output.type !== 'send' || output.message.version === undefined) continue;
      for (const to of [output.to].flat())
        if ((ofNode(speakers, to)?.highest ?? 1) < output.message.version && matters(s, input, to, output.message))
          report.broken(
            `${node} says ${output.message.type} of version ${output.message.version} to ${to}, which runs older software.`,
          );
    }
    const { index } = s.version;
    if (index > s.log.lastIndex || (index > s.log.baseIndex && s.log.at(index).kind !== 'version'))
      report.broken(`${node} speaks as entry ${index} says, which has fallen.`);
    if (s.role === 'leader' && s.missedVersion > 0) report.broken(`${node} leads, and says that it can't follow.`);
    const hasSpoken = before?.hasSpoken === true || s.version.spoken === 2;
    const disk = s.versions.findLast(({ index }) => index <= s.durable.lastIndex) ?? before?.disk ?? AT_FIRST;
    if (before?.highest === s.highestVersion && before.hasSpoken === hasSpoken && before.disk === disk) return speakers;
    return withNode(speakers, { node, highest: s.highestVersion, hasSpoken, disk });
  },
  fingerprint: (speakers, rename) =>
    speakers
      .map(
        ({ node, highest, hasSpoken, disk }) => `${rename(node)}${highest}${hasSpoken}${disk.spoken}${disk.readable}`,
      )
      .join(),
});

/** A leader takes a step when the disks of all members allow it. */
function checkStep(speakers: readonly Speaker[], s: RaftState, { spoken, readable }: Version, report: Report): void {
  for (const { id } of allMembers(s.configuration)) {
    const disk = ofNode(speakers, id)?.disk ?? AT_FIRST;
    if (spoken > disk.readable)
      report.broken(`${s.id} speaks version ${spoken}; the disk of ${id} does not say that it must be read.`);
    if (readable < disk.spoken) report.broken(`${s.id} forgets version ${disk.spoken}, which ${id} may speak.`);
  }
}

/** A node that runs older software is told nothing that it can’t read. */
export const nobodyIsToldMore: Monitor<RaftTypes, readonly Speaker[]> = tellingNoMore(() => true);

const QUESTIONS: readonly RaftMessage['type'][] = ['preVote', 'requestVote', 'readIndex'];

/**
 * The same where members change. A node that was away while it was removed may have missed that the version was
 * lowered. Its questions and late acknowledgements may be lost. Leaders know better, and an answer has the version of
 * its question.
 */
export const nobodyIsAnsweredMore: Monitor<RaftTypes, readonly Speaker[]> = tellingNoMore(
  ({ role }, input, to, { type }) =>
    role === 'leader' || (input?.type === 'receive' && input.from === to && !QUESTIONS.includes(type)),
);

/** Whether the node can't follow until it is started as the newer release again. */
function isLeftBehind({ executor }: SimNode<RaftTypes>): boolean {
  if (executor === null) return false;
  const { missedVersion, highestVersion } = stateOf(executor.core);
  return missedVersion > highestVersion;
}

/** The same cluster, whose nodes are started as either release. */
export const ofTwoReleases = <Op>(cluster: System<RaftTypes, Op>): System<RaftTypes, Op> => ({
  ...cluster,
  software,
  options: (id, start) => ({ ...cluster.options(id, start), ...versionOptions(id, start) }),
  atPeace: amongThoseWho((node) => !isLeftBehind(node), cluster.atPeace!),
});
