/**
 * The Twins method (Bano et al., 2020): one replica runs twice, with the same ID and key. Both copies follow the
 * protocol, but neither knows what the other has sent. The replica therefore equivocates whenever the network delivers
 * different messages to its copies.
 */
import type { CoreOf, Input, Output, Protocol } from '@dsys/core';
import { type PbftCluster, type PbftCore, type PbftTypes, pbft } from '../src/index.js';

const TWIN = 'n1';
/** The simulator's node ID for the second copy. */
export const SECOND = 'n1b';

/** Wraps the protocol for a simulation in which the second copy is a separate node. */
export function withTwins(of: PbftCluster): Protocol<PbftTypes> {
  const protocol = pbft(of);
  return {
    ...protocol,
    recover(options, recovery, records, now) {
      const id = nameOf(recovery.id);
      const { core, outputs } = protocol.recover(options, { ...recovery, id }, records, now);
      return { core: new Wrapped(core as PbftCore), outputs: outputs.map(toBoth) };
    },
  };
}

const nameOf = (id: string): string => (id === SECOND ? TWIN : id);

/** A message to the twin goes to both copies. */
function toBoth(output: Output<PbftTypes>): Output<PbftTypes> {
  if (output.type !== 'send') return output;
  const to = [output.to].flat() as string[];
  return to.includes(TWIN) ? { ...output, to: [...to, SECOND] } : output;
}

class Wrapped implements CoreOf<PbftTypes> {
  private readonly core: PbftCore;

  constructor(core: PbftCore) {
    this.core = core;
  }

  get state(): PbftCore['state'] {
    return this.core.state;
  }

  step(input: Input<PbftTypes>, now: number): Output<PbftTypes>[] {
    const heard = input.type === 'receive' ? { ...input, from: nameOf(input.from) } : input;
    return this.core.step(heard, now).map(toBoth);
  }

  deadline(): number | null {
    return this.core.deadline();
  }

  clone(): this {
    return new Wrapped(this.core.clone()) as this;
  }

  fingerprint(now: number): string {
    return this.core.fingerprint(now);
  }
}
