/** Four replicas that replace a member, rotate a key and remove a client. `npm run sim -- pbft-reconfiguration` */
import { below } from '@dsys/core';
import type { Monitor, System, World, WorldGuard } from '@dsys/sim';
import { bytesToHex } from '@noble/hashes/utils.js';
import { approvalText } from '../src/authentication/statement.ts';
import { decodeMessage } from '../src/codec/messages.ts';
import { type Cluster, checkCluster, encodeRequest, type PbftEntry, type PbftTypes } from '../src/index.ts';
import { checkChange, nextCluster } from '../src/reconfiguration/change.ts';
import { reconfigurationRequest } from '../src/reconfiguration/request.ts';
import { checkRecovery, clusterOf, pbftSystem, SHOW } from './cluster.ts';
import { withJoiner } from './joiner.ts';
import { stateOf } from './monitors.ts';
import { stepMonitor } from './request-monitors.ts';
import { guardOf, symbolic } from './symbolic.ts';
import type { Op } from './workload.ts';

export { MINIMUM_ACTIVITY as minimumActivity, RUN as options } from './cluster.ts';
export { judge } from './workload.ts';

const JOINER = 'n5';
const REMOVED = 'c2';
const NODES = ['n1', 'n2', 'n3', 'n4', JOINER];
/** The replicas that are members in every epoch. */
const STAYING = ['n2', 'n3', 'n4'];

/** The change that ends each epoch. The replaced replica keeps running. */
const CHANGES = [
  { replaceReplica: { id: 'n1', newId: JOINER, publicKey: '5'.padStart(64, '0') } },
  { replaceReplica: { id: 'n2', publicKey: '6'.padStart(64, '0') } },
  { removeClients: [REMOVED] },
].map(checkChange);

/** The configuration of each epoch. What it signs depends on the changes, but not on the checkpoints. */
const CLUSTERS: Cluster[] = [checkCluster(clusterOf(4))];
for (const change of CHANGES)
  CLUSTERS.push(nextCluster(CLUSTERS.at(-1)!, { change, checkpoint: { sequence: 0, bytes: 0, digest: '' } }));

/** The approved request for each change. */
const REQUESTS = CHANGES.map((change, epoch) => {
  const cluster = CLUSTERS[epoch]!;
  const signatures = [1, 2, 3].map((replica) => {
    const signature = symbolic(cluster.ids[replica]!, approvalText(cluster, change, replica));
    return { replica, signature: bytesToHex(signature) };
  });
  return encodeRequest(reconfigurationRequest(epoch, { change, signatures }));
});

/** Signs and verifies each frame in the configuration of its epoch. */
function guard(id: string): WorldGuard {
  const guards = CLUSTERS.map((cluster) => guardOf(cluster, [id]));
  const guardFor = (frame: Uint8Array) => guards[decodeMessage(CLUSTERS[0]!, frame).epoch ?? 0];
  return {
    seal: (to, bytes) => guardFor(bytes)!.seal(to, bytes),
    open: (from, frame) => guardFor(frame)?.open(from, frame) ?? null,
  };
}

const STARTED = ['a replica is replaced', 'a key is rotated', 'a client is removed'];
const JOINER_VOTES = 'the new replica votes';
const SKIPPED = 'a replica enters an epoch before it has executed the previous one';
const RESTARTED = 'a replica restarts in a later epoch';

const epochs = stepMonitor(
  NODES,
  {
    name: 'a configuration takes effect',
    only: ['event', 'apply', 'send', 'recover'],
    sometimes: [...STARTED, JOINER_VOTES, SKIPPED, RESTARTED],
  },
  ({ node, input, outputs }, { cluster, lastExecuted }, report) => {
    if (input === null && cluster.epoch > 0) report.sometimes(RESTARTED);
    for (const output of outputs) {
      if (output.type === 'event' && output.event.type === 'reconfigured') {
        report.sometimes(STARTED[output.event.epoch - 1]!);
        if (lastExecuted < cluster.start!.sequence) report.sometimes(SKIPPED);
      } else if (output.type === 'send' && output.message.type === 'commit') {
        if (!cluster.ids.includes(node))
          report.broken(`${node} votes in epoch ${cluster.epoch} without being a member.`);
        if (node === JOINER) report.sometimes(JOINER_VOTES);
      } else if (output.type === 'apply' && cluster.epoch === CHANGES.length) {
        if ((output.entries as readonly PbftEntry[]).some(({ client }) => client === REMOVED))
          report.broken(`${node} executes a request of a removed client.`);
      }
    }
  },
);

const hasJoined = (core: unknown): boolean => stateOf(core) !== undefined;

/** Hides the steps that the new replica takes before it has joined. */
const afterJoining = <S>(monitor: Monitor<PbftTypes, S>): Monitor<PbftTypes, S> => ({
  ...monitor,
  observe: (state, event, report) =>
    event.type === 'stepped' && !hasJoined(event.core) ? state : monitor.observe(state, event, report),
});

/** Checks that all members of the latest configuration have entered its epoch, and that no epoch change is stuck. */
function checkAfterRecovery(world: World<PbftTypes, Op>): string | null {
  const stateAt = (id: string) => stateOf(world.nodes.get(id)!.executor!.core);
  const epoch = Math.max(...STAYING.map((id) => stateAt(id).cluster.epoch));
  const { ids } = CLUSTERS[epoch]!;
  const late = ids.find((id) => stateAt(id)?.cluster.epoch !== epoch || stateAt(id).pendingChange !== null);
  return late === undefined ? checkRecovery(world, ids) : `${late} is not running in epoch ${epoch}.`;
}

/** An operator's request to end an epoch. It appears in the history as a read without a result. */
type OperatorOp = Op & { readonly ends?: number };

const plain = pbftSystem({
  name: 'pbft-reconfiguration',
  protocol: (of) => withJoiner(of, JOINER),
  nodes: NODES,
  monitors: [epochs],
});
const workload = plain.workload!;

export const system: System<PbftTypes, Op> = {
  ...plain,
  guard,
  monitors: plain.monitors!.map(afterJoining),
  checkAfterRecovery,
  workload: {
    ...workload,
    acceptsClients: (id) => STAYING.includes(id),
    next(random, client, count, isRecovering): OperatorOp {
      if (client % 4 !== 0 || isRecovering) return workload.next(random, client, count, isRecovering);
      return { f: 'read', key: 0, client, timestamp: count + 1, isAgain: false, ends: below(random, CHANGES.length) };
    },
    input: (op: OperatorOp, ref, diskOf) =>
      op.ends === undefined
        ? workload.input(op, ref, diskOf)
        : { type: 'propose', commands: [{ ref, bytes: REQUESTS[op.ends]! }] },
  },
};

export const show: typeof SHOW = { ...SHOW, core: (core) => (hasJoined(core) ? SHOW.core!(core) : 'not a member') };
