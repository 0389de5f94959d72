/** Simulates membership changes of `RaftNode`s, with enforced peer lists, long outages and an unwise operator. */
import { keyValue, linearizable } from '@dsys/check';
import { logProtocol, membershipSystem } from '@dsys/scenario-kit/membership';
import { RaftNode } from '../src/driver/index.ts';

export const { system, options, judge, minimumActivity } = membershipSystem(
  'raft-peers',
  logProtocol(RaftNode),
  (history) => linearizable(history, keyValue),
);
