/** Runs cores on a network that delivers messages in random order. Some nodes are Byzantine or have crashed. */
import { below, seededRandom } from '@dsys/core';

/**
 * Runs until every loyal node has decided, or for at most `steps` steps, and returns the decisions. `lie(frame, to,
 * random)` returns the frame that a traitor sends instead of `frame`, or null to send nothing.
 */
export function inAnyOrder({
  protocol,
  nodes,
  optionsOf,
  faulty = [],
  lie = () => null,
  seed,
  steps = 20_000,
  asked = nodes,
}) {
  const random = seededRandom(seed);
  const cores = new Map(
    nodes.map((id) => [id, protocol.recover({ agreement: 'a', nodes, ...optionsOf(id) }, { id, boot: 1 }, [], 0).core]),
  );
  const frames = [];
  const decided = new Map();
  const perform = (from, outputs) => {
    for (const output of outputs) {
      if (output.type === 'event') decided.set(from, output.event.value);
      if (output.type !== 'send') continue;
      const message = faulty.includes(from) ? lie(output.message, output.to, random) : output.message;
      if (message !== null) frames.push({ from, to: output.to, bytes: protocol.encodeMessage(message) });
    }
  };
  for (const id of asked) perform(id, cores.get(id).step({ type: 'begin', ref: 1 }, 0));
  const loyal = nodes.filter((id) => !faulty.includes(id));
  let taken = 0;
  for (; taken < steps && frames.length > 0 && loyal.some((id) => !decided.has(id)); taken++) {
    const i = below(random, frames.length);
    const { from, to, bytes } = frames[i];
    frames[i] = frames.at(-1);
    frames.pop();
    perform(to, cores.get(to).step({ type: 'receive', from, message: protocol.decodeMessage(bytes) }, 0));
  }
  return { decisions: loyal.map((id) => decided.get(id)), taken, cores };
}

export const named = (count) => Array.from({ length: count }, (_, i) => `n${i + 1}`);
