/**
 * One process lifetime of a service, from start to crash. Each lifetime has its own clock, transport and storage, so
 * that a late promise or listener cannot affect the restarted service.
 */
import { type Random, seededRandom, split } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { type MemoryDisk, type MemoryStorage, openMemory } from '@dsys/wal';
import { LifeClock } from './clock.ts';
import { serve } from './globals/fetch.ts';
import type { RequestData, ResponseData } from './globals/http-messages.ts';
import { type GlobalsHost, ProcessGlobals } from './globals/process-globals.ts';
import { type ObservedProcess, SharedService } from './shared-state.ts';
import type { ServiceEnv, ServiceSystem } from './system.ts';
import { LifeTransport, PeerListTransport } from './transport.ts';

/** The callbacks through which a process reaches its node. */
export interface LifeHost extends GlobalsHost {
  readonly seed: number;
  /** Number of the current disk. The boot count restarts at 1 on each disk. */
  readonly disks: number;
  readonly shared: unknown;
  /** What `start` has returned so far in this run. */
  readonly services: WeakMap<object, SharedService>;
  localMs(): number;
  suspendedMs(): number;
  flushing(): void;
  noted(what: string, value: unknown): void;
  exited(reason: string): void;
}

/** A running service process and its environment. */
export class Life<S> {
  readonly clock: LifeClock;
  readonly transport: LifeTransport;
  readonly storage: MemoryStorage;
  /** The service, after `start` has resolved. */
  service: S | null = null;
  isOver = false;
  private readonly env: ServiceEnv;
  private readonly globals: ProcessGlobals | null;
  private readonly controller = new AbortController();
  private readonly host: LifeHost;
  private readonly observed: ObservedProcess;
  private sharing: SharedService | undefined;
  /** Resolves the pending flush. */
  private complete: (() => void) | null = null;

  constructor(id: NodeId, disk: MemoryDisk, system: ServiceSystem<S>, host: LifeHost) {
    this.host = host;
    this.observed = { node: id, inputs: new Set(), firstRequests: [] };
    this.clock = new LifeClock(
      () => host.localMs(),
      () => host.suspendedMs(),
    );
    this.transport = new (system.enforcesPeers === false ? LifeTransport : PeerListTransport)(
      id,
      host.carrier,
      system.limits,
    );
    this.storage = openMemory(disk, { flushTakes: () => this.flush() });

    const life = host.disks === 1 ? `${disk.boot}` : `${host.disks}.${disk.boot}`;
    const random: Random = split(seededRandom(host.seed), `service ${id} ${life}`);
    this.env = Object.freeze({
      id,
      boot: disk.boot,
      transport: this.transport,
      storage: this.storage,
      clock: this.clock,
      random,
      signal: this.controller.signal,
      ...(host.shared !== undefined && { shared: host.shared }),
      note: (what: string, value?: unknown) => {
        if (!this.isOver) host.noted(what, value);
      },
      exit: (reason: string) => {
        if (!this.isOver) host.exited(reason);
      },
    });

    this.globals =
      system.globals === 'simulated' ? new ProcessGlobals(this.env, host, (request) => this.serve(request)) : null;
  }

  /** Runs service code with the simulated globals of this process, if it has them. */
  run<T>(code: (life: this) => T, used?: Set<string>): T {
    return this.globals === null ? code(this) : this.globals.run(() => code(this), used);
  }

  /** Runs the code that answers a request. If other processes have the same service, their answers are compared. */
  answer<T, Result extends Promise<T> | null>(
    request: unknown,
    code: () => Result,
    contentOf: (answer: T) => unknown,
  ): Result {
    const { sharing, observed } = this;
    if (sharing === undefined || sharing.processCount < 2) return this.run(code);

    const text = JSON.stringify(request ?? null);
    const used = new Set<string>();
    sharing.addRequest(observed, text);

    const result = this.run(code, used);

    const compare = (answer: T): void => {
      const error = this.isOver ? null : sharing.addAnswer(observed, text, JSON.stringify(contentOf(answer)), used);
      if (error !== null) this.host.escaped(error);
    };

    result?.then(compare).catch(() => undefined); // The caller handles a rejection.
    return result;
  }

  /** Delivers a frame to the simulated `fetch` or to the transport. */
  arrive(from: NodeId, frame: Uint8Array): void {
    if (this.globals?.arrive(from, frame) !== true) this.transport.arrive(from, frame);
  }

  /** Starts the service. Calls `failed` if `start` throws or rejects. */
  start(system: ServiceSystem<S>, started: (service: S) => void, failed: (error: unknown) => void): void {
    const { inputs } = this.observed;
    const env = new Proxy(this.env, {
      get(target, name: keyof ServiceEnv) {
        inputs.add(String(name));
        return target[name];
      },
    });

    void this.run(async () => system.start(env), inputs).then((service) => {
      if (this.isOver) return;
      this.service = service;
      this.register(service);
      started(service);
    }, failed);
  }

  /** Whether a flush is pending. */
  get isFlushing(): boolean {
    return this.complete !== null;
  }

  /** Completes the pending flush. The service observes this in a later microtask. */
  completeFlush(): void {
    const complete = this.complete!;
    this.complete = null;
    complete();
  }

  /** Ends the process and aborts `env.signal`. Pending promises from `env` never settle. */
  end(): void {
    this.isOver = true;
    this.clock.end();
    this.transport.end();
    this.complete = null;
    this.run(() => this.controller.abort(new Error(`${this.env.id} has crashed`)));
  }

  private register(service: unknown): void {
    if (Object(service) !== service) return;
    this.sharing = this.host.services.get(service as object) ?? new SharedService();
    this.host.services.set(service as object, this.sharing);
    this.sharing.processCount++;
  }

  private serve(request: RequestData): Promise<ResponseData> | null {
    const refuse = (what: string): void =>
      this.host.escaped(
        new TypeError(
          `start returned ${what} on ${this.env.id}, but node:http cannot be simulated. Return a (request) => Response ` +
            'handler or an app with a fetch method, such as Hono, or test the real server with @dsys/chaos',
        ),
      );

    return this.answer(
      request,
      () => serve(this.service, request, refuse),
      ({ status, body }: ResponseData) => ({ status, body }),
    );
  }

  private flush(): Promise<void> {
    return new Promise((resolve) => {
      if (this.isOver) return;
      this.complete = resolve;
      this.host.flushing();
    });
  }
}
