/**
 * Build-time data for the landing page: a hash ring before and after a node leaves. The rings are precomputed so that
 * the page does not load the package.
 */
import { build } from 'esbuild';
import { arcsOf } from '../../demos/hashring/picture.ts';

export interface RingPicture {
  readonly arcs: readonly { readonly start: number; readonly end: number; readonly slot: number }[];
}

export interface LandingData {
  readonly before: RingPicture;
  readonly after: RingPicture;
  /** Slot of the node that leaves. */
  readonly gone: number;
  /** Shares of 100,000 keys that move, 0..1. */
  readonly movedByRing: number;
  readonly movedByModulo: number;
}

declare const data: LandingData;

export { data };

/** Bundles the packages from their sources. A plain import would load their builds, which may not exist yet. */
async function importSources(): Promise<typeof import('@dsys/hash') & typeof import('@dsys/hashring')> {
  const { outputFiles } = await build({
    stdin: { contents: "export * from '@dsys/hash'; export * from '@dsys/hashring';", resolveDir: '.' },
    conditions: ['@dsys/source'],
    bundle: true,
    format: 'esm',
    target: 'es2025',
    write: false,
  });
  return import(`data:text/javascript,${encodeURIComponent(outputFiles[0]!.text)}`);
}

export default {
  async load(): Promise<LandingData> {
    const { xxh32, Ring } = await importSources();
    const nodes = Array.from({ length: 5 }, (_, slot) => ({ id: `cache-${slot + 1}`, weight: 1, slot }));
    const gone = 2;
    const before = Ring.of(nodes, { pointsPerNode: 12 });
    const after = before.without(nodes[gone]!.id);
    const keys = Array.from({ length: 100_000 }, (_, i) => `/products/${i}`);
    const share = (moved: (key: string) => boolean): number => keys.filter(moved).length / keys.length;
    return {
      before: { arcs: arcsOf(before) },
      after: { arcs: arcsOf(after) },
      gone,
      movedByRing: share((key) => before.owner(key) !== after.owner(key)),
      movedByModulo: share((key) => nodes[xxh32(key) % 5] !== nodes.filter((_, i) => i !== gone)[xxh32(key) % 4]),
    };
  },
};
