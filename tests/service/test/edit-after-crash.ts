/** A cluster whose members all crash just after a call, and restart with or without an edit of its command. */
import { type PROTOCOL_NAMES, scenario } from './scenario.ts';
import { counter } from './virtual-cluster.ts';

export const EDITED = { commands: { ...counter.commands, add: (state, n) => (state.count += 2 * n) } };

export async function crashingCluster(protocol: (typeof PROTOCOL_NAMES)[number], ids: string[], options = {}) {
  const s = await scenario(protocol, { ids, ...options });
  const starts = new Map<string, { refusal?: Error }>();

  /** Starts or restarts members, and does not wait for them. */
  async function restart(members: string[], changes = {}): Promise<void> {
    for (const id of members) {
      const start = {};
      starts.set(id, start);
      s.start(id, changes).catch((refusal) => Object.assign(start, { refusal }));
    }
    await s.clock.settle();
  }

  async function crash(members = ids): Promise<void> {
    for (const id of members) starts.delete(id);
    await s.run(Promise.all(members.map(s.crash)));
  }

  /** Returns the count that a member serves, or why it serves none. */
  function outcomeOf(id: string) {
    const start = starts.get(id);
    if (start === undefined) return 'down';
    if (start.refusal !== undefined) return (start.refusal.cause ?? start.refusal).code;
    return s.health(id).ready ? s.replica(id)!.runner!.state.count : 'waits';
  }

  const outcomes = (members = ids) => members.map(outcomeOf);
  const untilServing = (members = ids) => s.until(() => outcomes(members).every(Number.isInteger));
  return { ...s, crash, outcomes, restart, untilServing, refusalOf: (id: string) => starts.get(id)!.refusal! };
}
