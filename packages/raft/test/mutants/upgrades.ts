import type { Row } from '@dsys/mutation-kit';

const VERSIONS = ['test/versions.test.ts'];

/** Versions that are spoken too early, too long, or to the wrong ones (R45): faults that upgrades invite. */
export const upgrades: readonly Row[] = [
  {
    id: 'R45',
    sentence: 'The version is raised without asking a learner.',
    file: 'src/upgrading.ts',
    find: 'for (const { speaks } of s.progress.values()) if (speaks < announced) announced = speaks;',
    replace:
      'for (const [id, { speaks }] of s.progress)\n    if (speaks < announced && s.configuration.voters.some((each) => each.id === id)) announced = speaks;',
    killedBy: VERSIONS,
    regression: 'R45: not while a learner speaks less',
    unshowable:
      'The older software does not take that entry: it stays behind and says so, like one that is started in that very moment.',
  },
  {
    id: 'R45a',
    sentence: 'The version is raised by what was announced before a restart.',
    file: 'src/upgrading.ts',
    find: '  if (round < progress.ackedRound || round === 0) return;\n  if (round > progress.ackedRound || progress.speaks === 0 || speaks < progress.speaks) progress.speaks = speaks;',
    replace: '  progress.speaks = speaks;',
    killedBy: VERSIONS,
    regression:
      'R45: by what is announced now, and not by what came late from before a node was started as older software',
    unshowable:
      'The older software does not take that entry: it stays behind and says so, like one that is started in that very moment.',
  },
  {
    id: 'R45b',
    sentence: 'The version is raised while a member is away, which comes back as older software.',
    file: 'src/upgrading.ts',
    find: ' || now - heardAt >= max',
    replace: '',
    killedBy: VERSIONS,
    regression: 'R45: not while a member is silent: it may come back as older software',
    unshowable:
      'The older software does not take that entry: it stays behind and says so, like one that is started in that very moment.',
  },
  {
    id: 'R45c',
    sentence: 'A version is spoken before everybody’s disk says that it must be read.',
    file: 'src/upgrading.ts',
    find: ' || matchIndex < index',
    replace: '',
    killedBy: VERSIONS,
    regression: 'R45: nobody speaks a version before all have promised to read it',
  },
  {
    id: 'R45d',
    sentence: 'The version is lowered too early: older software may run while others still speak the newer one.',
    file: 'src/upgrading.ts',
    find: 'if (spoken > wanted) return { spoken: wanted, readable };',
    replace: 'if (spoken > wanted) return { spoken: wanted, readable: wanted };',
    killedBy: VERSIONS,
    regression: 'R45: nobody may forget a version before all have ceased to speak it',
  },
  {
    id: 'R45e',
    sentence: 'Older software takes the entry that says it must read more than it can.',
    file: 'src/append-entries.ts',
    find: "if (entry.kind === 'version' && isTooNew(s, decodeVersion(entry.bytes), entry.index, out)) break;",
    replace: '',
    killedBy: VERSIONS,
    regression:
      'R45: that was started in that very moment follows up to there, says so once, and goes on when the newer one is back',
  },
  {
    id: 'R45f',
    sentence: 'Older software starts on a disk that has promised to read more.',
    file: 'src/replay.ts',
    find: '  if (needed > highest) throw new NewerDisk(needed, highest);\n',
    replace: '  if (needed > 255) throw new NewerDisk(needed, highest);\n',
    killedBy: VERSIONS,
    regression: 'R45: does not start where it was promised to read version 2, though nothing was written in it',
  },
  {
    id: 'R45g',
    sentence: 'A new member is spoken to in the version in force, whatever it runs.',
    file: 'src/version.ts',
    find: 'progress !== undefined && progress.matchIndex >= s.version.index',
    replace: 'progress !== undefined',
    killedBy: VERSIONS,
    regression: 'R45: is refused as a new voter, with what to do; newer software on its disk is taken',
  },
  {
    id: 'R45h',
    sentence: 'A snapshot forgets which version is spoken.',
    file: 'src/compaction.ts',
    find: 'version: versionAt(s, index)',
    replace: 'version: { ...versionAt(s, index), spoken: 1, readable: 1 }',
    killedBy: VERSIONS,
    regression: 'R45: takes no snapshot that it could not go on from',
  },
  {
    id: 'R45i',
    sentence: 'A version stays in force when its entry has fallen.',
    file: 'src/version.ts',
    find: '  if (s.version.index < index) return;\n',
    replace: '  if (s.version.index >= 0) return;\n',
    killedBy: VERSIONS,
    regression: 'R45: what is spoken falls with the log’s tail, like who takes part',
  },
  {
    id: 'R45k',
    sentence: 'A leader goes on saying that it misses a version, which was never committed.',
    file: 'src/leader.ts',
    find: '  s.missedVersion = 0;',
    replace: ' ',
    killedBy: VERSIONS,
    regression: 'R45: misses nothing any more when it leads: what it could not take was never committed',
  },
  {
    id: 'R45l',
    sentence: 'Who missed that the version was lowered answers in that of before, and an older leader never hears it.',
    file: 'src/version.ts',
    find: ': !asksInLess(s, input, id)',
    replace: ': true',
    killedBy: VERSIONS,
    regression: 'R45: who was away while it was left out, and the version lowered, is fed by an older leader',
  },
  {
    id: 'R45m',
    sentence: 'Who can’t read a version is sent all that follows it, over and over.',
    file: 'src/replication.ts',
    find: ' || nextIndex > doubtfulVersion(s, progress)',
    replace: '',
    killedBy: VERSIONS,
    regression: 'R45: is sent that one entry with each heartbeat, and nothing behind it',
    unshowable: 'It takes what links carry, and comes to the same end.',
  },
  {
    id: 'R45n',
    sentence:
      'A version is spoken while a member’s disk still ends with what another leader wrote, and says that it need not be read.',
    file: 'src/upgrading.ts',
    find: ' || log.termAt(matchIndex) !== term',
    replace: '',
    killedBy: ['test/versions-scenarios.test.ts'],
    regression:
      'R45: a member whose own tail still lowers the version is told nothing newer: the older release can start on its disk',
  },
];
