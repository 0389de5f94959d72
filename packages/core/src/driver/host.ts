import type { NodeId } from '@dsys/transport';
import type { Host } from '../executor/host.ts';
import type { ProtocolTypes } from '../protocol/protocol-types.ts';
import type { Peers } from './network/peers.ts';
import type { Sender } from './network/sender.ts';
import type { StalePeers } from './network/stale-peers.ts';
import type { Outstanding } from './requests/outstanding.ts';
import type { SnapshotChunks } from './snapshots/snapshot-chunks.ts';
import type { ApplyWorker } from './state-machine/apply-worker.ts';
import type { Flushes } from './storage/flushes.ts';
import type { Observer } from './telemetry/observer.ts';

/** The components that perform an executor's side effects. */
export interface HostParts<V extends ProtocolTypes> {
  readonly id: NodeId;
  readonly peers: Peers;
  /** Returns null if the node takes no part in the peer exchange. */
  readonly stalePeers: () => StalePeers | null;
  readonly sender: Sender<V['message']>;
  readonly flushes: Flushes<V>;
  readonly work: ApplyWorker<V>;
  readonly chunks: SnapshotChunks<V>;
  readonly outstanding: Outstanding<V>;
  readonly observer: Observer<V>;
}

/** Combines the driver's components into the executor's `Host`. */
export function hostOf<V extends ProtocolTypes>(parts: HostParts<V>): Host<V> {
  const { id, peers, stalePeers, sender, flushes, work, chunks, outstanding, observer } = parts;
  return {
    send: (to, message, lane) => sender.send(to, message, lane),
    flush: (flush) => flushes.begin(flush),
    apply: (item) => work.begin(item),
    answer: (ref, answer) => outstanding.answer(ref, answer),
    readSnapshot: (request) => chunks.read(request),
    writeSnapshot: (chunk) => chunks.write(chunk),
    removeSnapshot: (name) => chunks.remove(name),
    setPeers: (all) => (stalePeers() ?? peers).set(all.filter((peer) => peer.id !== id)),
    emit: (event) => observer.emit(event),
    stepped: (input, outputs, now) => {
      observer.stepped(input, outputs, now);
      stalePeers()?.stepped(now);
    },
  };
}
