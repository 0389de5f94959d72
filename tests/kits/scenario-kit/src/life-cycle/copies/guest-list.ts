/** A service that appends unique names to a list, so that its state is its history, and a record of what clients saw. */
import { pick } from '@dsys/core';
import { type Service, type ServiceNode, type ServiceProtocol, startSimulated } from '@dsys/core/service';
import type { ServiceEnv } from '@dsys/sim';
import { NODE_OPTIONS } from '../system.ts';
import type { Deployment } from '../types.ts';
import { Volumes } from './volumes.ts';

type Commands = { add(names: string[], name: string): void };
export type Db = Service<string[], Commands, unknown, ServiceNode>;

/** The service in one run. It survives crashes. */
export class GuestList {
  readonly volumes = new Volumes();
  /** The names that each machine's latest process has applied, as of its last command. */
  readonly applied = new Map<string, readonly string[]>();
  /** The names that every later read must return. Each acknowledged write is added. */
  required: string[] = [];
  /** The first read that lacked a required name, or null. */
  staleRead: string | null = null;

  open(protocol: ServiceProtocol<ServiceNode>, env: ServiceEnv, { name, members }: Deployment): Promise<Db> {
    const add = (names: string[], guest: string): void => {
      names.push(guest);
      this.applied.set(env.id, names);
    };
    this.applied.set(env.id, []);

    // Compaction hides contradictions, so it is frequent in some processes, and absent in others.
    const nodeOptions = {
      ...NODE_OPTIONS,
      snapshotAfterBytes: pick(env.random, [1_000, 1_000_000]),
      keepBytes: pick(env.random, [0, 1_000_000]),
    };
    // State checks are off, so that the outcomes show what the protocol alone detects.
    const options = { name, members, nodeOptions, timeoutMs: 1_500, checkIntervalMs: 0 };
    const storage = this.volumes.mount(env);
    return startSimulated(protocol, { ...env, storage }, { ...options, state: [] as string[], commands: { add } });
  }

  async write(db: Db, name: string): Promise<void> {
    const { required } = this;
    await db.call.add(name);
    required.push(name);
  }

  /** Makes a linearizable read, and checks it against the writes that were acknowledged before it. */
  async read(db: Db): Promise<readonly string[]> {
    const required = [...this.required];
    const names = await db.read((state) => [...state]);
    const missing = required.filter((name) => !names.includes(name));
    if (missing.length > 0) this.staleRead ??= `A read on ${db.id} lacks ${missing.join(', ')}.`;
    return names;
  }
}
