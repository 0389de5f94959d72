import type { Transport, WatchedTransport } from '@dsys/transport';
import type { MetricSet } from './metric-set.ts';

export const isWatched = (transport: Transport): transport is WatchedTransport =>
  'counters' in transport && 'on' in transport;

/** Defines the metrics of the traffic between members. A cluster in memory has none. */
export function observePeers(metrics: MetricSet, transport: Transport): void {
  if (!isWatched(transport)) return;

  const bytes = (name: string, description: string, read: () => number): void =>
    metrics.observe('counter', { name: `dsys.service.peer.${name}`, unit: 'By', description }, (put) => put(read()));
  bytes('sent', 'Size of the frames to other members.', () => transport.counters().bytesSent);
  bytes('received', 'Size of the frames from other members.', () => transport.counters().bytesReceived);

  const failures = metrics.counter({
    name: 'dsys.service.peer.send_failures',
    unit: '{frame}',
    description: 'Frames that were dropped because the peer was disconnected or its queue was full.',
    labels: ['peer'],
  });

  transport.on('dropped', ({ peer, frames, reason }) => {
    if (reason === 'down' || reason === 'full') failures(peer).value += frames;
  });
}
