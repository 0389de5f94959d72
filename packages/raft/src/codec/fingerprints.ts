/**
 * Fingerprints of messages and records, for the model checker. Two fingerprints differ if a core can distinguish the
 * values. The checker can rename nodes for symmetry reduction.
 *
 * Entry times are omitted. No core depends on them, and including them would make the state space infinite. Session
 * expiry does depend on them, so test it in the simulator.
 */
import { unreachable } from '@dsys/codec';
import type { Rename } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import type { Configuration, Member } from '../configuration.js';
import type { LogEntry } from '../entry.js';
import type { RaftMessage } from '../message.js';
import { type ReadsRecords, replay, THIS_RELEASE } from '../replay.js';
import type { SnapshotPoint } from '../snapshot-point.js';
import { decodeConfiguration } from './configuration.js';

const asItIs: Rename = (id) => id;

/** Returns the fingerprint of an in-flight message. */
export function fingerprintMessage(message: RaftMessage, rename: Rename = asItIs): string {
  const { type, term, incarnation } = message;
  const head = `${type} ${term} ${incarnation}${message.version === undefined ? '' : ` v${message.version}`}`;
  switch (type) {
    case 'preVote':
      return `${head} ${message.lastIndex} ${message.lastTerm}`;
    case 'requestVote':
      return `${head} ${message.lastIndex} ${message.lastTerm} ${message.transfer}`;
    case 'preVoteResult':
    case 'vote':
      return `${head} ${message.granted}`;
    case 'appendEntries': {
      const { prevLogIndex, prevLogTerm, commitIndex, round } = message;
      return `${head} ${prevLogIndex} ${prevLogTerm} ${commitIndex} ${round} ${fingerprintEntries(message.entries, rename)}`;
    }
    case 'appendEntriesResult':
      return `${head} ${message.boot} ${message.round} ${message.speaks} ${Object.values(message.result).join(' ')}`;
    case 'installSnapshot':
      return `${head} ${fingerprintSnapshot(message.snapshot, rename)} ${message.offset} ${hex(message.bytes)} ${message.isLast} ${message.round}`;
    case 'installSnapshotResult':
      return `${head} ${message.index} ${message.snapshotTerm} ${message.offset} ${message.round}`;
    case 'timeoutNow':
      return `${head} ${message.round}`;
    case 'inDoubt':
      return `${head} ${message.boot} ${Object.values(message.result).join(' ')}`;
    case 'doubtResult':
      return `${head} ${message.asker} ${message.boot} ${message.index}`;
    case 'readIndex':
      return `${head} ${message.boot} ${message.number}`;
    case 'readIndexResult':
      return `${head} ${message.asker} ${message.boot} ${message.number} ${message.index}`;
    default:
      return unreachable(message);
  }
}

/**
 * Returns the fingerprint of the state that `recover` rebuilds from these records: term, vote, entries, snapshot and
 * identity.
 */
export function fingerprintRecords(
  stored: readonly StoredRecord[],
  rename: Rename = asItIs,
  codec: ReadsRecords = THIS_RELEASE,
): string {
  // Replay in corruption-tolerant mode, because the disk may be corrupted. An intact disk gives the same result.
  const { identity, term, votedFor, snapshot, entries, doubtIndex, settledIndex } = replay(stored, true, codec);
  const whose =
    identity === null
      ? ''
      : `${JSON.stringify(identity.cluster)} ${identity.group} ${shownId(identity.id, rename)} ${identity.incarnation}`;
  const vote = votedFor === null ? null : shownId(votedFor, rename);
  const base = snapshot === null ? '' : fingerprintSnapshot(snapshot, rename);
  return `${whose} | ${term} ${vote} | ${base} | ${fingerprintEntries(entries, rename)}${doubtIndex === null ? '' : ` | ${doubtIndex}?`}${settledIndex === 0 ? '' : ` | ${settledIndex}#`}`;
}

/** Returns the fingerprint of the entries in a log, message or record. */
export function fingerprintEntries(entries: readonly LogEntry[], rename: Rename = asItIs): string {
  let text = '';
  for (const entry of entries) text += `${fingerprintEntry(entry, rename)},`;
  return text;
}

/**
 * Caches fingerprints per entry, because logs, messages and forked states share entries. A configuration entry has one
 * fingerprint per renaming.
 */
const known = /* @__PURE__ */ new WeakMap<Rename, WeakMap<LogEntry, string>>();

function fingerprintEntry(entry: LogEntry, rename: Rename): string {
  const { index, term, kind, bytes } = entry;
  const names = kind === 'configuration' ? rename : asItIs;
  let texts = known.get(names);
  if (texts === undefined) {
    texts = new WeakMap();
    known.set(names, texts);
  }
  let text = texts.get(entry);
  if (text === undefined) {
    const shown = kind === 'configuration' ? fingerprintConfiguration(decodeConfiguration(bytes), rename) : hex(bytes);
    text = `${index}:${term}:${kind}:${shown}`;
    texts.set(entry, text);
  }
  return text;
}

function fingerprintSnapshot(snapshot: SnapshotPoint, rename: Rename): string {
  const { name, index, term, configurationIndex, version, bytes, checksum } = snapshot;
  const configuration = fingerprintConfiguration(snapshot.configuration, rename);
  return `${name} ${index} ${term} ${configurationIndex} ${configuration} ${version.spoken}/${version.readable} ${bytes} ${checksum}`;
}

/** Returns the fingerprint of a configuration, with its members sorted by their new names. */
export function fingerprintConfiguration(configuration: Configuration, rename: Rename = asItIs): string {
  const shown = (members: readonly Member[]): string =>
    members
      .map(({ id, incarnation, address }) => `${shownId(id, rename)}/${incarnation}@${JSON.stringify(address)}`)
      .sort()
      .join();
  const { voters, outgoing, learners } = configuration;
  return `(${shown(voters)};${outgoing === null ? '' : shown(outgoing)};${shown(learners)})`;
}

const shownId = (id: string, rename: Rename): string => JSON.stringify(rename(id));

function hex(bytes: Uint8Array): string {
  let text = '';
  for (let i = 0; i < bytes.length; i++) text += (bytes[i]! + 0x100).toString(16).slice(1);
  return text;
}
