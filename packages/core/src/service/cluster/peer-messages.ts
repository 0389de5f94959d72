import { isDecodeError } from '@dsys/codec';
import { decodeVersioned, type Kinds } from '@dsys/codec/schema';
import type { NodeId, Transport } from '@dsys/transport';

/** Passes a channel's messages to the listener. It drops frames that are malformed, or have a higher version. */
export function onMessages<Message>(
  channel: Pick<Transport, 'receive'>,
  kinds: Kinds<Message>,
  version: number,
  listener: (from: NodeId, message: Message) => void,
): void {
  channel.receive((from, frame) => {
    let message: Message;
    try {
      message = decodeVersioned(kinds, version, frame);
    } catch (error) {
      if (isDecodeError(error)) return;
      throw error;
    }
    listener(from, message);
  });
}
