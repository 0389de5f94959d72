/**
 * Simulated clients, each with at most one pending operation. After an `info` outcome or a timeout, the result of the
 * operation is unknown. The client then continues under a new process ID, and the old operation stays open in the
 * history.
 */
import { between, type Random } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { PendingOperation } from '../world/operations.ts';

interface Client {
  name: number;
  asked: number;
  waits: boolean;
  /** The node that last responded successfully, or null after a failure. */
  at: NodeId | null;
}

interface ClientPoolOptions {
  readonly clients: number;
  readonly random: Random;
  /** Maximum delay between a response and the next request, in microseconds. */
  readonly thinkUs: number;
  /** Maximum think time in the recovery phase. */
  readonly recoveryThinkUs: number;
  /** Schedules the next request of the client in this slot. */
  readonly scheduleRequest: (inUs: number, place: number) => void;
}

/** Tracks the simulated clients and schedules their requests. */
export class ClientPool {
  acknowledged = 0;
  asked = 0;
  private readonly options: ClientPoolOptions;
  private readonly places: Client[];
  private thinkUs: number;
  private readonly placeOf: Map<number, number> = new Map();

  constructor(options: ClientPoolOptions) {
    this.options = options;
    this.thinkUs = options.thinkUs;
    this.places = Array.from({ length: options.clients }, (_, name) => ({ name, asked: 0, waits: false, at: null }));
    for (const { name } of this.places) this.placeOf.set(name, name);
  }

  /** Schedules each client's first request within `withinUs`. */
  begin(withinUs: number): void {
    for (const place of this.places.keys()) {
      this.options.scheduleRequest(between(this.options.random, 0, withinUs), place);
    }
  }

  makePeace(): void {
    this.thinkUs = this.options.recoveryThinkUs;
  }

  waits(place: number): boolean {
    return this.places[place]!.waits;
  }

  /** Returns the node that last responded to this client, or null after a failure. */
  at(place: number): NodeId | null {
    return this.places[place]!.at;
  }

  /** Starts a request. Returns the client's process ID and the number of its earlier requests. */
  ask(place: number): { readonly name: number; readonly count: number } {
    const client = this.places[place]!;
    client.waits = true;
    this.asked++;
    return { name: client.name, count: client.asked++ };
  }

  scheduleNextRequest(place: number): void {
    this.options.scheduleRequest(between(this.options.random, 1, this.thinkUs), place);
  }

  heard({ client: name, node }: PendingOperation, type: 'ok' | 'fail' | 'info'): void {
    if (type === 'ok') this.acknowledged++;
    const place = this.placeOf.get(name);
    if (place === undefined) return;
    const client = this.places[place]!;
    client.waits = false;
    client.at = type === 'ok' ? node : null;
    if (type === 'info') this.rename(place);
    this.scheduleNextRequest(place);
  }

  /** Times out the client's `count`-th operation. Returns false if that operation has already completed. */
  timeOutOperation(place: number, name: number, count: number): boolean {
    const client = this.places[place]!;
    if (!client.waits || client.name !== name || client.asked !== count + 1) return false;
    client.waits = false;
    client.at = null;
    this.rename(place);
    return true;
  }

  private rename(place: number): void {
    const client = this.places[place]!;
    this.placeOf.delete(client.name);
    client.name += this.places.length;
    this.placeOf.set(client.name, place);
  }
}
