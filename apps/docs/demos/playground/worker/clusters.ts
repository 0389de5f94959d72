/** Starts the `testCluster` of each protocol, and names its frames with the protocol's own decoder. */
import { ByteReader, readString } from '@dsys/codec';
import type { ServiceEvents, TestClusterOptions } from '@dsys/core/service';
import { multiPaxos } from '@dsys/paxos';
import { testCluster as paxosCluster } from '@dsys/paxos/service-testing';
import { pbft } from '@dsys/pbft';
import { testCluster as pbftCluster } from '@dsys/pbft/service-testing';
import { raft } from '@dsys/raft';
import { testCluster as raftCluster } from '@dsys/raft/service-testing';
import { MAX_CHANNEL_NAME_BYTES } from '@dsys/transport';
import type { ProtocolName } from '../model.ts';
import type { Service } from './definition.ts';

export type Client = Record<'call' | 'query', Record<string, (...args: unknown[]) => Promise<unknown>>>;

export interface Cluster {
  member(id: string): {
    readonly leader: string | null;
    on(name: 'closed', listener: (event: ServiceEvents['closed']) => void): unknown;
  };
  stateOf(id: string): unknown;
  /** Returns how much of the log a member has applied. */
  positionOf(id: string): number;
  /** Returns the type of a frame between members. */
  typeOf(frame: Uint8Array): string;
  /** Lets the members compare their states. PBFT does that only at its checkpoints. */
  checkState?(id: string): Promise<unknown>;
  connect(): Promise<unknown>;
  crash(id: string): Promise<void>;
  restart(id: string, changes?: object): Promise<unknown>;
}

type Options = Service & Pick<TestClusterOptions, 'clock' | 'intercept' | 'log' | 'timeoutMs'>;
type Decoder = { decodeMessage(bytes: Uint8Array): { readonly type: string; readonly entries?: readonly unknown[] } };

const NAME = 'playground';

/** A frame of `replicate()` starts with the names of its channels: `requests`, or the cluster's ID and a purpose. */
function typeOfServiceFrame(frame: Uint8Array, protocol: Decoder): string {
  const reader = new ByteReader(frame);
  const nextChannel = (): string => readString(reader, 'channel', MAX_CHANNEL_NAME_BYTES);
  if (nextChannel() === 'requests') return 'status';
  const purpose = nextChannel();
  if (purpose !== 'log') return purpose;
  const { type, entries } = protocol.decodeMessage(frame.subarray(reader.offset));
  return entries?.length === 0 ? 'heartbeat' : type;
}

export async function startCluster(protocol: ProtocolName, given: Options): Promise<Cluster> {
  const options = { ...given, name: NAME };
  if (protocol === 'PBFT') {
    const cluster = await pbftCluster({ ...options, accept: () => true });
    const decoder = pbft(cluster.member('n1').node.configuration());
    return {
      ...cluster,
      positionOf: (id) => cluster.member(id).node.status().executed,
      typeOf: (frame) => decoder.decodeMessage(frame).type,
    };
  }
  // Periodic state checks would put entries into the log that the reader has not asked for.
  const quiet = { ...options, checkIntervalMs: 3_600_000 };
  const cluster = await (protocol === 'Raft' ? raftCluster(quiet) : paxosCluster(quiet));
  const decoder = (protocol === 'Raft' ? raft : multiPaxos)({ cluster: NAME });
  return {
    ...cluster,
    positionOf: (id) => cluster.member(id).node.status().appliedIndex,
    checkState: (id) => cluster.member(id).checkState(),
    typeOf: (frame) => typeOfServiceFrame(frame, decoder),
  };
}
