/**
 * Makes the log of a cluster below the format floor. Its members stay in their start, because their peers answer like
 * older members that set `maxFormatLevel`. The test appends the entries that those would have written.
 */
import { FORMAT_LEVEL, FormatRange } from '@dsys/core/service/internal';
import { manifestsOf } from '../../../packages/core/src/replicated/definition.ts';
import { decodeCallResult, encodeCall } from '../../../packages/core/src/replicated/log-format.ts';
import { deadlineIn } from '../../../packages/core/src/service/deadline.ts';
import { type Scenario, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

/** Options that let members serve at level 6, which has no transactions, so that a test can write such a log through the API. */
export const AT_LEVEL_6 = { maxFormatLevel: new FormatRange(6) };

/** Makes these members announce a lower level, and all others their own. */
export function holdLevel(s: Scenario, ids: readonly string[], announced = 1, supported = FORMAT_LEVEL): void {
  s.faults.intercept = async ({ type, to }, deliver) => ({
    ...(await deliver()),
    ...(type === 'level' && ids.includes(to) && { announced, supported }),
  });
}

export async function clusterAtLevel(protocol: Parameters<typeof scenario>[0], level: number, options: object = {}) {
  const s = await scenario(protocol, { ...options, isStarted: false });
  const registry = (id = 'n1') => s.replica(id).registry();

  /** Appends a system command in the current epoch. */
  async function append(command: object) {
    await s.run(s.replica('n1').sync());
    await s.run(s.replica('n1').trySystem({ ...command, epoch: registry().epoch } as never));
    await s.advance(100);
  }

  holdLevel(s, IDS, level);
  const starting = Object.fromEntries(IDS.map((id) => [id, s.startInBackground(id)]));
  await s.advance(20);
  await s.until(() => IDS.every((id) => s.replica(id)?.registry().members.length === IDS.length));
  if (level > 1) await append({ type: 'raiseLevel', level });

  return {
    ...s,
    starting,
    registry,
    append,
    leader: () => s.replica('n1').leader!,
    async call(name: string, ...args: unknown[]) {
      const call = s.replica('n1').caller.call(encodeCall(name, args), deadlineIn(s.clock, 5_000));
      return decodeCallResult(name, await s.run(call));
    },
    /** Appends a state check, and each member's report. */
    async check() {
      await append({ type: 'check' });
      for (const id of IDS) {
        const [checksum] = await s.run(s.replica(id).runner!.serializer.checksums(level));
        await append({ type: 'report', id, index: registry().checkIndex, checksum });
      }
    },
    /** Publishes the code of every member, with a dry run that has passed. */
    async publishCode() {
      for (const { id, diskId } of registry().members) {
        const manifests = manifestsOf(s.replica(id).runner!.handlers);
        const deployment = { id, diskId, manifests, isManual: false, dryRun: 'passed', error: '' };
        await append({ type: 'deploy', deployment });
      }
    },
    /** Restarts members, which catch up and then wait again. */
    async restartHeld(changes: Record<string, unknown>, ids = IDS) {
      for (const id of ids) starting[id] = s.startInBackground(id, changes);
      await s.advance(1_500);
    },
    /** Stops all members, and starts these without the hold. */
    async upgrade(changes: Record<string, unknown> = {}, ids = IDS) {
      await s.run(Promise.all(IDS.map(s.crash)));
      holdLevel(s, []);
      return s.run(Promise.all(ids.map((id) => s.start(id, changes))));
    },
  };
}
