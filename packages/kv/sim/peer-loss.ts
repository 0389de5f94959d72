/** A simulated transport that reports lost peers, which makes members give their nodes leader-down hints. */
import { between, chance } from '@dsys/core';
import type { ServiceEnv } from '@dsys/sim';
import type { NodeId, Transport } from '@dsys/transport';

/** Slightly more than the heartbeat interval, so that a slow or partitioned leader is reported like a crashed one. */
const SILENCE_MS = 170;
/** Probability that a check reports a peer whose frames are arriving. */
const FALSE_SHARE = 0.05;

/** Reports come at random times, and repeat for as long as a peer is silent. */
export function withPeerLoss({ transport, clock, random }: ServiceEnv): Transport {
  const heardAt = new Map<NodeId, number>();
  return {
    self: transport.self,
    maxFrameBytes: transport.maxFrameBytes,
    send: (to, frame, lane) => transport.send(to, frame, lane),
    writable: (to, lane) => transport.writable(to, lane),
    close: () => transport.close(),
    receive: (onFrame) =>
      transport.receive((from, frame) => {
        heardAt.set(from, clock.now());
        onFrame(from, frame);
      }),
    onPeerLost(listener) {
      const check = (): void => {
        for (const [peer, at] of heardAt)
          if (clock.now() - at > SILENCE_MS || chance(random, FALSE_SHARE)) listener(peer);
        cancel = clock.wakeAfter(between(random, 1, 300), check);
      };
      let cancel = clock.wakeAfter(SILENCE_MS, check);
      return () => cancel();
    },
  };
}
