// biome-ignore-all lint/suspicious/noTemplateCurlyInString: patches are text, and a placeholder in them is the source's own.
import type { Mutant } from '@dsys/mutation-kit';

const SERVICE = ['test/service.test.ts'];
const FAULTS = ['test/faults.test.ts'];

/**
 * Mutation tests for simulated services: processes that survive a crash, overly reliable transports, sandbox leaks and
 * faults without effect.
 */
export const mutants: readonly Mutant[] = [
  {
    id: 'S30',
    sentence: 'Timers of a crashed process still fire.',
    file: 'src/services/clock.ts',
    find: 'if (this.endedAt === null) this.timers.add(timer.atMs, timer);',
    replace: 'this.timers.add(timer.atMs, timer);\n    if (this.endedAt !== null) run();',
    killedBy: SERVICE,
  },
  {
    id: 'S31',
    sentence: 'A crashed process writes to the disk of its successor.',
    file: 'src/services/node.ts',
    find: '    this.disk = this.disk.clone();\n',
    replace: '',
    killedBy: SERVICE,
  },
  {
    id: 'S32',
    sentence: 'A crashed process still sends.',
    file: 'src/services/life.ts',
    find: '    this.transport.end();\n',
    replace: '',
    killedBy: SERVICE,
  },
  {
    id: 'S33',
    sentence: 'A crashed process still notifies invariants.',
    file: 'src/services/life.ts',
    find: 'if (!this.isOver) host.noted(what, value);',
    replace: 'host.noted(what, value);',
    killedBy: SERVICE,
  },
  {
    id: 'S34',
    sentence: 'Each start gets the same random numbers.',
    file: 'src/services/life.ts',
    find: '`service ${id} ${life}`',
    replace: '`service ${id}`',
    killedBy: SERVICE,
  },
  {
    id: 'S35',
    sentence: 'A frame is delivered though a later one of its lane was.',
    file: 'src/services/world.ts',
    find: 'return number >= (this.delivered.get(`${from}>${to} ${lane}`) ?? 0);',
    replace: 'return lane !== null;',
    killedBy: SERVICE,
  },
  {
    id: 'S36',
    sentence: 'Frames sent before a crash reach the restarted node.',
    file: 'src/world/network.ts',
    find: 'if (frame.to === to) this.drop(frame.id);',
    replace: 'if (frame.to === "") this.drop(frame.id);',
    killedBy: SERVICE,
  },
  {
    id: 'S37',
    sentence: 'The scheduler delivers a frame that is no longer in flight.',
    file: 'src/services/world.ts',
    find: 'this.network.get(id)?.number !== number || ',
    replace: '',
    killedBy: SERVICE,
  },
  {
    id: 'S38',
    sentence: 'A call to a real timer goes undetected if the service catches the error.',
    file: 'src/services/sandbox.ts',
    find: '  caller.caught(error);\n',
    replace: '',
    killedBy: SERVICE,
  },
  {
    id: 'S39',
    sentence: 'Unrelated code in the process is attributed to the service.',
    file: 'src/services/sandbox.ts',
    find: 'function leave(): void {\n  inside = null;',
    replace: 'function leave(): void {',
    killedBy: SERVICE,
  },
  {
    id: 'S40',
    sentence: 'An unhandled rejection goes undetected.',
    file: 'src/services/sandbox.ts',
    find: 'if (last !== null) {\n        last.rejected(thrown);',
    replace: 'if (last !== null) {\n        return;',
    killedBy: SERVICE,
  },
  {
    id: 'S41',
    sentence: 'A decoder may throw any error.',
    file: 'src/world/sim-node.ts',
    find: '      this.failed(unreadable(error));\n',
    replace: '',
    killedBy: FAULTS,
  },
  {
    id: 'S42',
    sentence: 'The queue of a bandwidth-limited link is unbounded.',
    file: 'src/scheduler/links.ts',
    find: '+ byteCount > queueBytes) return null;',
    replace: '+ byteCount > 1e9) return null;',
    killedBy: FAULTS,
  },
  {
    id: 'S43',
    sentence: 'Any node may lose its disk.',
    file: 'src/faults/faults.ts',
    find: 'this.victims.slice(0, damage?.nodes ?? 0)',
    replace: 'this.victims.slice(damage === null ? 1 : 0)',
    killedBy: FAULTS,
  },
  {
    id: 'S44',
    sentence: 'A paused node never crashes.',
    file: 'src/faults/faults.ts',
    find: "const node = this.some(random, ({ isUp, state }) => isUp || state === 'paused');\n    return node !== null && this.crashFor",
    replace: 'const node = this.randomRunningNode(random);\n    return node !== null && this.crashFor',
    killedBy: FAULTS,
  },
  {
    id: 'S45',
    sentence: 'Frames are corrupted although corruption is not tolerated.',
    file: 'src/faults/profile.ts',
    find: 'return chance(draws, 0.3) && garbled ? often : 0;',
    replace: 'return chance(draws, 0.3) ? often : 0;',
    killedBy: FAULTS,
  },
  {
    id: 'S46',
    sentence: 'Tampered frames are not counted.',
    file: 'src/faults/tamper.ts',
    find: 'if (out.length !== 1 || out[0] !== said) this.count++;',
    replace: '',
    killedBy: FAULTS,
  },
];
