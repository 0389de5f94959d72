/** The events and messages of etcd-io/raft's traces, as its `tla/Traceetcdraft.tla` and `state_trace.go` define them. */
import type { NodeId } from '@dsys/transport';
import type { RaftMessage } from '../message.ts';

/** One trace event, with etcd's field and role names. Node IDs are unchanged, and `"0"` means no node. */
export interface EtcdEvent {
  /** The event name, such as `BecomeLeader`. */
  readonly name: string;
  /** The node on which the event happened. */
  readonly nid: NodeId;
  /** The node's term, vote and commit index. */
  readonly state: { readonly term: number; readonly vote: string; readonly commit: number };
  /** The node's role. */
  readonly role: 'StateFollower' | 'StateCandidate' | 'StateLeader';
  /** The index of the last log entry. */
  readonly log: number;
  /** The voters, and the outgoing voters during joint consensus. */
  readonly conf: readonly [readonly NodeId[], readonly NodeId[]];
  /** The message that was sent or received. */
  readonly msg?: EtcdMessage;
}

/** A message, with etcd's field names. */
export interface EtcdMessage {
  readonly type: 'MsgApp' | 'MsgAppResp' | 'MsgVote' | 'MsgVoteResp' | 'MsgSnap';
  readonly term: number;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly entries: number;
  readonly logTerm: number;
  readonly index: number;
  readonly commit: number;
  readonly vote: string;
  readonly reject: boolean;
  readonly rejectHint: number;
}

/** The name of each message type in its `Send…` and `Receive…` events. */
export const RPC = {
  MsgApp: 'AppendEntriesRequest',
  MsgSnap: 'AppendEntriesRequest',
  MsgAppResp: 'AppendEntriesResponse',
  MsgVote: 'RequestVoteRequest',
  MsgVoteResp: 'RequestVoteResponse',
} as const;

/** Returns a message whose other fields have their zero values. */
export const bare = (type: EtcdMessage['type'], term: number, from: NodeId, to: NodeId): EtcdMessage => ({
  type,
  term,
  from,
  to,
  entries: 0,
  logTerm: 0,
  index: 0,
  commit: 0,
  vote: '0',
  reject: false,
  rejectHint: 0,
});

/** Converts a message to etcd's form. Returns null if the model has no such message. */
export function messageOf(message: RaftMessage, from: NodeId, to: NodeId): EtcdMessage | null {
  const of = (type: EtcdMessage['type'], more: Partial<EtcdMessage>): EtcdMessage => ({
    ...bare(type, message.term, from, to),
    ...more,
  });

  switch (message.type) {
    case 'requestVote':
      return of('MsgVote', { index: message.lastIndex, logTerm: message.lastTerm });
    case 'vote':
      return of('MsgVoteResp', { reject: !message.granted });
    case 'appendEntries': {
      const { prevLogIndex, prevLogTerm, entries, commitIndex } = message;
      // The model caps the commit index at the message's last entry.
      const commit = Math.min(commitIndex, prevLogIndex + entries.length);
      return of('MsgApp', { index: prevLogIndex, logTerm: prevLogTerm, entries: entries.length, commit });
    }
    case 'appendEntriesResult': {
      const { result } = message;
      if (result.matched) return of('MsgAppResp', { index: result.matchIndex });
      const { rejectedIndex, conflictIndex, conflictTerm } = result;
      return of('MsgAppResp', { reject: true, index: rejectedIndex, rejectHint: conflictIndex, logTerm: conflictTerm });
    }
    case 'installSnapshot':
      // In the model, a snapshot is one message that contains all entries up to its index.
      return message.isLast ? of('MsgSnap', { entries: message.snapshot.index }) : null;
    case 'installSnapshotResult':
      return message.offset === null ? of('MsgAppResp', { index: message.index }) : null;
    default:
      return null;
  }
}
