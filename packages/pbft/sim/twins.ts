/**
 * The Twins method (Bano et al., 2020): one replica runs twice, with the same ID and key. Both copies follow the
 * protocol, but neither knows what the other has sent. The replica therefore equivocates whenever the network delivers
 * different messages to its copies.
 */
import type { Output, Protocol } from '@dsys/core';
import { type PbftCluster, type PbftTypes, pbft } from '../src/index.ts';
import { stateless, withLayer } from './layer.ts';

const TWIN = 'n1';
/** The simulator's node ID for the second copy. */
export const SECOND = 'n1b';

/** Wraps the protocol for a simulation in which the second copy is a separate node. */
export function withTwins(of: PbftCluster): Protocol<PbftTypes> {
  const protocol = pbft(of);
  const renamed: Protocol<PbftTypes> = {
    ...protocol,
    recover: (options, recovery, records, now) =>
      protocol.recover(options, { ...recovery, id: nameOf(recovery.id) }, records, now),
  };
  return withLayer(renamed, () =>
    stateless({
      start: (_core, outputs) => outputs.map(toBoth),
      step: (core, input, now) =>
        core.step(input.type === 'receive' ? { ...input, from: nameOf(input.from) } : input, now).map(toBoth),
    }),
  );
}

const nameOf = (id: string): string => (id === SECOND ? TWIN : id);

/** A message to the twin goes to both copies. */
function toBoth(output: Output<PbftTypes>): Output<PbftTypes> {
  if (output.type !== 'send') return output;
  const to = [output.to].flat() as string[];
  return to.includes(TWIN) ? { ...output, to: [...to, SECOND] } : output;
}
