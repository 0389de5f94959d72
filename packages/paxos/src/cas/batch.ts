/** Collects a step's output, so that all keys share messages. */
import type { NodeId } from '@dsys/transport';
import { MAX_PARTS } from './codec/limits.ts';
import { bytesOf, type CasMessage, type CasPart } from './message.ts';
import type { CasState, Outputs, Turn } from './state.ts';

export const newTurn = (now: number): Turn => ({
  now,
  out: [],
  members: null,
  toOthers: [],
  toOne: new Map(),
  toSelf: [],
  dropped: [],
  changed: [],
});

/** Packs the collected parts into messages. */
export function sendParts(s: CasState, { out, toOthers, toOne }: Turn): void {
  const others = s.nodes.filter((id) => id !== s.id);
  if (others.length > 0) send(s, out, others, toOthers);
  for (const [id, parts] of toOne) send(s, out, [id], parts);
}

/** Splits the parts at `batchBytes` and `MAX_PARTS`, because an oversized message would be dropped on every retry. */
function send(s: CasState, out: Outputs, to: readonly NodeId[], parts: readonly CasPart[]): void {
  let from = 0;
  let bytes = 0;
  for (let i = 0; i < parts.length; i++) {
    const part = parts[i]!;
    bytes += bytesOf(part);
    if ((bytes <= s.settings.batchBytes && i - from < MAX_PARTS) || i === from) continue;
    out.push({ type: 'send', to, message: messageOf(s, parts.slice(from, i)) });
    from = i;
    bytes = bytesOf(part);
  }

  if (from < parts.length) {
    out.push({ type: 'send', to, message: messageOf(s, from === 0 ? parts : parts.slice(from)) });
  }
}

/** Builds a message for the current configuration epoch. */
export const messageOf = (
  { group, configurationHash, members: { era } }: CasState,
  parts: readonly CasPart[],
): CasMessage => ({
  ...(configurationHash !== group.mark && { mark: configurationHash }),
  ...(era !== 1 && { era }),
  parts,
});
