/** The access to a member's log that migration attempts need. */
import type { Clock } from '../../driver/time/clock.ts';
import { encodeSystemCommand } from '../../replicated/log-format.ts';
import type { Registry, SystemCommand } from '../../replicated/registry.ts';
import type { ServiceMachine } from '../../replicated/service-machine.ts';
import { deadlineIn } from '../deadline.ts';
import type { Forwarder } from '../member/calls/forwarder.ts';

/** The key under which a service offers its {@link AttemptLog} to the shards. */
export const ATTEMPT_LOG: unique symbol = Symbol.for('@dsys/core attemptLog');

const PROPOSAL_TIMEOUT_MS = 10_000;

export interface AttemptLog {
  registry(): Registry;
  /** Tries to apply a command whose duplicates have no effect. It never rejects. */
  append(command: SystemCommand): Promise<void>;
  /** Tries to start an attempt, unless the epoch has ended. */
  start(epoch: number, round: string | null): Promise<void>;
}

export function attemptLogOf(member: {
  readonly clock: Clock;
  readonly machine: Pick<ServiceMachine, 'now' | 'registry'>;
  readonly forwarder: Pick<Forwarder, 'submit'>;
}): AttemptLog {
  const { clock, machine, forwarder } = member;

  // The entries bypass the member's session, because waiting calls may have filled it.
  const append = async (command: SystemCommand): Promise<void> => {
    await forwarder.submit(encodeSystemCommand(command), deadlineIn(clock, PROPOSAL_TIMEOUT_MS)).catch(() => undefined);
  };

  return {
    registry: () => machine.registry,
    append,
    start(epoch, round) {
      const now = Math.max(machine.now, Math.floor(clock.wallNow?.() ?? Date.now()));
      return append({ type: 'startAttempt', now, round, epoch });
    },
  };
}
