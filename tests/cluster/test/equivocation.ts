/** An equivocating primary. The node is correct, but its transport alters the messages to some replicas. */
import { createHash } from 'node:crypto';
import { checkCluster, type PbftCluster, pbft, signFrame, UNSIGNED } from '@dsys/pbft';
import type { SigningKey } from '@dsys/pbft/keys';
import type { Transport } from '@dsys/transport';

/** The digest of a batch without requests. */
const NOTHING = createHash('sha256').digest('hex');

/** Sends half of the other replicas a validly signed empty batch instead of the real one. */
export function twoStories(transport: Transport, of: PbftCluster, key: SigningKey, onLie: () => void): Transport {
  const [cluster, { encodeMessage, decodeMessage }] = [checkCluster(of), pbft(of)];
  const fooled = cluster.ids.filter((id) => id !== transport.self).slice(0, cluster.ids.length >> 1);
  const liar = Object.create(transport) as { -readonly [Name in keyof Transport]: Transport[Name] };
  liar.send = (to, frame, lane) => {
    const message = decodeMessage(frame);
    if (message.type !== 'prePrepare' || !fooled.includes(to)) return transport.send(to, frame, lane);
    onLie();
    const vote = { ...message.vote, digest: NOTHING, signature: UNSIGNED };
    const other = encodeMessage({ ...message, vote, batch: [] });
    return transport.send(
      to,
      signFrame(cluster, other, (text) => key.sign(text)),
      lane,
    );
  };
  return liar;
}
