/** Wraps a protocol so that a layer with its own state sits between the simulator and each core. */
import type { CoreOf, Input, Output, Protocol, Recovery } from '@dsys/core';
import type { PbftCore, PbftTypes } from '../src/index.ts';

export type Outputs = Output<PbftTypes>[];

/** Intercepts the inputs and outputs of one core. A crash discards it. */
export interface Layer {
  step(core: PbftCore, input: Input<PbftTypes>, now: number): Outputs;
  /** Converts the outputs of recovery. By default, they are unchanged. */
  start?(core: PbftCore, outputs: Outputs): Outputs;
  clone(): Layer;
  fingerprint(): string;
}

/** `layerOf` returns the layer for one start of a node, or null for none. */
export const withLayer = (
  protocol: Protocol<PbftTypes>,
  layerOf: (recovery: Recovery) => Layer | null,
): Protocol<PbftTypes> => ({
  ...protocol,
  recover(options, recovery, records, now) {
    const recovered = protocol.recover(options, recovery, records, now);
    const layer = layerOf(recovery);
    if (layer === null) return recovered;
    const core = recovered.core as PbftCore;
    const outputs = [...recovered.outputs];
    return { core: new LayeredCore(core, layer), outputs: layer.start?.(core, outputs) ?? outputs };
  },
});

class LayeredCore implements CoreOf<PbftTypes> {
  private readonly core: PbftCore;
  private readonly layer: Layer;

  constructor(core: PbftCore, layer: Layer) {
    this.core = core;
    this.layer = layer;
  }

  get state(): PbftCore['state'] {
    return this.core.state;
  }

  step(input: Input<PbftTypes>, now: number): Outputs {
    return this.layer.step(this.core, input, now);
  }

  deadline(): number | null {
    return this.core.deadline();
  }

  clone(): this {
    return new LayeredCore(this.core.clone(), this.layer.clone()) as this;
  }

  fingerprint(now: number): string {
    return `${this.core.fingerprint(now)} ${this.layer.fingerprint()}`;
  }
}

/** Returns a layer without state. */
export function stateless(parts: Pick<Layer, 'step' | 'start'>): Layer {
  const layer: Layer = { ...parts, clone: () => layer, fingerprint: () => '' };
  return layer;
}
