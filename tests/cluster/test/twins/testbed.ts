/** Runs a service in the simulator without random faults, so that a script can disturb and measure it. */
import type { Members } from '@dsys/core/service';
import { mbits, type NarrowTransport, narrowed } from '@dsys/scenario-kit/narrow-links';
import { type Endpoint, type Figures, Probes, type Subject } from '@dsys/scenario-kit/recovery';
import {
  NO_FAULTS,
  type ServiceClock,
  type ServiceEnv,
  type ServiceRun,
  type ServiceSystem,
  simulateService,
} from '@dsys/sim';

export type Log = (level: string, message: string) => void;

export interface Machine extends Endpoint {
  snapshot?(): unknown;
  readonly members?: Members;
  transferLeadership?(to: string): unknown;
}

export interface StartOptions {
  readonly log: Log;
  readonly avoidLeadership?: true;
}

/** One deployment of a service. */
export interface Deployed {
  start(env: ServiceEnv, options: StartOptions): Promise<Machine>;
  /** Describes the background work of a settled cluster. */
  status?(): string[];
  /** Waits for a fixed phase of the periodic work, so that both twins lose a member in the same situation. */
  beforeLoss?(probes: Probes, clock: ServiceClock): Promise<void>;
  /** Measures how the background work survives the loss of a member. */
  afterLoss?(lost: string, probes: Probes): Promise<Figures>;
}

/** A column of the table. */
export interface Service {
  readonly members: readonly string[];
  readonly clients: readonly string[];
  readonly globals?: 'simulated';
  /** Whether a member cannot rejoin with an empty disk. */
  readonly needsDisk?: true;
  /** Factor for the number of calls in a burst, for a service whose calls are expensive to simulate. */
  readonly burstScale?: number;
  deploy(): Deployed;
}

/** The machine that runs the script. It is never disturbed. */
const OPERATOR = 'operator';
const MAX_RUN_US = 600_000_000;

export class Testbed implements Subject<Machine> {
  readonly run: ServiceRun;
  readonly service: Service;
  readonly members: readonly string[];
  readonly clients: readonly string[];
  readonly deployed: Deployed;
  readonly probes: Probes<Machine>;
  readonly links: { bytesPerMs: number; readonly lanes: 1 | 2; readonly reportsActivity: boolean };
  /** The extra time that each slow disk needs for a write. */
  readonly diskDelaysMs = new Map<string, number>();
  /** The warnings and errors that have been logged. */
  readonly logged: string[] = [];
  clock!: ServiceClock;
  private readonly processes = new Map<string, { env: ServiceEnv; endpoint: Machine }>();
  private readonly transports: NarrowTransport[] = [];

  constructor(run: ServiceRun, service: Service, reportsActivity: boolean) {
    this.run = run;
    this.service = service;
    this.members = service.members;
    this.clients = service.clients;
    this.deployed = service.deploy();
    this.probes = new Probes(this);
    this.links = { bytesPerMs: mbits(1_000), lanes: reportsActivity ? 2 : 1, reportsActivity };
  }

  process(id: string) {
    return this.processes.get(id);
  }

  /** Returns the machines that can make calls now. */
  callers(): string[] {
    return this.probes.machines.filter((id) => this.process(id)?.endpoint.write !== undefined);
  }

  /** Spreads concurrent writes over some callers, and returns the duration of the slowest. */
  burstMs(calls: number, bytes: number, ids = this.callers()): Promise<number> {
    return this.probes.writeMs(bytes, Math.ceil((calls * (this.service.burstScale ?? 1)) / ids.length), ids);
  }

  sentBytes(): number {
    return this.transports.reduce((sum, transport) => sum + transport.sentBytes(), 0);
  }

  async start(env: ServiceEnv, avoidLeadership: boolean): Promise<void> {
    const { id, clock, storage, signal } = env;
    const transport = narrowed(env.transport, clock, this.links);
    this.transports.push(transport);

    const append = storage.append.bind(storage);
    storage.append = async (...args) => {
      const appended = await append(...args);
      if (this.diskDelaysMs.has(id)) await clock.sleep(this.diskDelaysMs.get(id)!);
      return appended;
    };

    const log: Log = (level, message) => {
      if (level === 'warn' || level === 'error') this.logged.push(`${id}: ${message}`);
    };

    signal.addEventListener('abort', () => this.processes.delete(id));
    const options = { log, ...(avoidLeadership && { avoidLeadership }) };
    this.processes.set(id, { env, endpoint: await this.deployed.start({ ...env, transport }, options) });
  }
}

/** Starts a cluster, and returns the result of a script. It rejects if the script or any process throws. */
export async function inTestbed(
  service: Service,
  {
    seed,
    reportsActivity,
    avoidingMember,
  }: { readonly seed: number; readonly reportsActivity: boolean; readonly avoidingMember?: string },
  script: (bed: Testbed) => Promise<Figures>,
): Promise<Figures> {
  let figures: Figures | undefined;
  const system: ServiceSystem<object> = {
    name: 'twins',
    nodes: [...service.members, ...service.clients, OPERATOR],
    globals: service.globals ?? 'forbidden',
    // The defaults of the real transports.
    limits: { maxFrameBytes: 8 << 20, maxQueueBytes: 32 << 20, maxQueueFrames: 65_536 },
    prepare: (run) => new Testbed(run, service, reportsActivity),
    async start(env) {
      const bed = env.shared as Testbed;
      if (env.id === OPERATOR) {
        bed.clock = env.clock;
        figures = await script(bed);
        bed.run.finish();
      } else {
        await bed.start(env, env.id === avoidingMember);
      }
      return {};
    },
  };

  const { violation } = await simulateService(system, { seed, profile: NO_FAULTS, maxUs: MAX_RUN_US });
  if (violation !== null || figures === undefined) throw new Error(violation?.detail ?? 'The script did not finish.');
  return figures;
}
