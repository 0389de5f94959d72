/** Connects the trials of `replicated/trial-runs.ts` to a member. */
import { bindContext } from '../../driver/requests/async-context.ts';
import { TrialRuns } from '../../replicated/trial-runs.ts';
import type { LocalState } from './local-state.ts';
import type { MemberContext } from './member-context.ts';

type TrialContext = Pick<MemberContext, 'clock' | 'settings' | 'signal'> &
  Pick<LocalState, 'machine' | 'quarantine' | 'replaceable' | 'runner'>;

/** Returns null for a custom state machine. Call it in the async context in which the member applies its log. */
export function trialRunsOf(context: TrialContext, fail: (error: Error) => void): TrialRuns | null {
  const { settings, runner, machine, clock, signal, quarantine, replaceable } = context;
  if (!('initialState' in settings.application)) return null;

  return new TrialRuns(settings.application, runner!, machine, {
    clock,
    fail,
    inOwnContext: bindContext((trial) => trial()),
    appliedIndex() {
      const isUnfit = signal.aborted || quarantine.isExcluded || replaceable.isRestoring || replaceable.isReplacing;
      return isUnfit ? null : replaceable.index;
    },
  });
}
