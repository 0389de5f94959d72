/** Counts the bytes on each link, as evidence that a network fault touched something. */
import type { FaultTraffic } from './cluster-types.ts';

export type Link = readonly [from: string, to: string];

export class Traffic {
  private readonly totals = new Map<string, number>();
  private meters: { readonly links: ReadonlySet<string>; readonly traffic: { bytes: number } }[] = [];

  add(link: Link, bytes: number): void {
    const name = String(link);
    this.totals.set(name, (this.totals.get(name) ?? 0) + bytes);
    for (const { links, traffic } of this.meters) if (links.has(name)) traffic.bytes += bytes;
  }

  /** Returns a live count of the bytes on `links`, from now until `stopMeters`. */
  startMeter(links: readonly Link[]): FaultTraffic {
    const isUsed = (link: Link): boolean => (this.totals.get(String(link)) ?? 0) > 0;
    const traffic = {
      bytes: 0,
      get isUnused(): boolean {
        return !links.some(([from, to]) => isUsed([from, to]) || isUsed([to, from]));
      },
    };
    this.meters.push({ links: new Set(links.map(String)), traffic });
    return traffic;
  }

  stopMeters(): void {
    this.meters = [];
  }
}
