/** Adds the common header to a message and sends it. */
import type { Lane, NodeId } from '@dsys/transport';
import type { LogMessage, LogMessageBody } from './message.ts';
import type { LogState, Outputs } from './state.ts';

export function send(
  { configurationHash, diskGeneration }: LogState,
  to: NodeId | readonly NodeId[],
  body: LogMessageBody,
  out: Outputs,
  lane?: Lane,
): void {
  const message = { mark: configurationHash, disk: diskGeneration, ...body } as LogMessage;
  out.push(lane === undefined ? { type: 'send', to, message } : { type: 'send', to, message, lane });
}
