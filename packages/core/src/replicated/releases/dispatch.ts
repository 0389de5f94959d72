/** Selects the version that runs a call. It depends only on the registry, so all members give the same answer. */

import type { NodeId } from '@dsys/transport';
import type { Call } from '../log-format.ts';
import type { Registry } from '../registry.ts';
import { activeVersions, dueMigration, isPermitted } from './activation.ts';
import { readyMigration } from './attempts.ts';
import type { Implementation, Versions } from './format.ts';
import type { Release } from './types.ts';
import { isAmong, manifestFor, releaseOf } from './versions.ts';

type Kind = 'commands' | 'queries';
type Callee = Pick<Call, 'name' | 'signature'>;

export class Dispatch {
  readonly release: Release;
  /** Whether the leader should migrate. This field applies below format level 5, and the next one from that level. */
  readonly isMigrationDue: boolean;
  readonly isAttemptDue: boolean;
  private readonly registry: Registry;
  private readonly active: Versions;
  /** Versions by name and signature. It holds only calls that all members implement, so clients cannot make it grow. */
  private readonly accepted: Record<Kind, Map<string, Map<number, number>>> = {
    commands: new Map(),
    queries: new Map(),
  };

  constructor(registry: Registry) {
    this.registry = registry;
    this.active = activeVersions(registry);
    this.release = releaseOf(this.active);
    this.isMigrationDue = dueMigration(registry) !== null;
    this.isAttemptDue = readyMigration(registry) !== null && isPermitted(registry.releases!);
  }

  /** Returns the version that runs the call, or null if the call is rejected. */
  versionOf(kind: Kind, { name, signature }: Callee): number | null {
    const accepted = this.accepted[kind];
    const cached = accepted.get(name)?.get(signature);
    if (cached !== undefined) return cached;

    const { deployments = [] } = this.registry.releases ?? {};
    // Below format level 3, members do not publish their queries.
    if (kind === 'queries' && deployments.length === 0) return 1;

    const wanted =
      kind === 'queries' ? { name, signature, version: 1 } : this.active.commands.find(isFor({ name, signature }));
    if (wanted === undefined) return null;

    const { stateVersion } = this.active;
    if (!deployments.every(({ manifests }) => isAmong(manifestFor(manifests, stateVersion)![kind])(wanted))) {
      return null;
    }

    accepted.set(name, new Map(accepted.get(name)).set(signature, wanted.version));
    return wanted.version;
  }

  /**
   * Explains why a call is rejected. The text is a replicated result, and its length can decide where a batch ends, so it
   * must not change. Add advice in `withHint` instead.
   */
  rejectionOf(kind: Kind, callee: Callee): string {
    const { name, signature } = callee;
    const subject = `The ${kind === 'commands' ? 'command' : 'query'} "${name.slice(0, 100)}"`;
    const current = this.currentOf(kind).filter((each) => each.name === name);
    if (current.some((each) => each.signature > signature)) {
      return `${subject} no longer accepts signature ${signature}. Update the caller, and pass the service's definition to connect().`;
    }

    const call = signature === 1 ? subject : `${subject} with signature ${signature}`;
    const membersWithout = this.membersWithout(kind, callee).join(', ');
    if (membersWithout !== '') {
      return `${call} is not implemented by ${membersWithout}. Deploy it to every member, or remove those members.`;
    }
    return `${call} is not active yet. status().release shows what the activation is waiting for.`;
  }

  private currentOf(kind: Kind): readonly Implementation[] {
    if (kind === 'commands') return this.active.commands;
    const { stateVersion } = this.active;
    return this.registry.releases!.deployments.flatMap(
      ({ manifests }) => manifestFor(manifests, stateVersion)!.queries,
    );
  }

  /** Returns the members whose newest definition does not have the function. */
  private membersWithout(kind: Kind, callee: Callee): NodeId[] {
    const { releases, members } = this.registry;
    if (releases === null) {
      return members.filter(({ commands }) => commands?.every(({ name }) => name !== callee.name)).map(({ id }) => id);
    }
    const membersWithout = releases.deployments.filter(({ manifests: [newest] }) => !newest![kind].some(isFor(callee)));
    return membersWithout.map(({ id }) => id).sort();
  }
}

const isFor =
  ({ name, signature }: Callee) =>
  (implementation: Implementation): boolean =>
    implementation.name === name && implementation.signature === signature;
