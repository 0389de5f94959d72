/**
 * Decides how a node with an empty disk starts, from the replies of the listed members.
 *
 * 1. If a member is running, its ring counts, and not the `members` option. A node in the first ring bootstraps with that
 *    ring, and any other node joins. The peers admit and refill the disk in both cases.
 * 2. If all listed members are empty and have the same options, the cluster is new.
 * 3. Otherwise the node waits. Silence never means that the cluster is new.
 *
 * One round is enough, because the first epoch needs all initial members, and no node is ready before it.
 */
import type { Peer } from '@dsys/core';
import { StartupFailed } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { NodeId } from '@dsys/transport';
import { checkNodesSuffice } from '../configuration/prefix-config.ts';
import { idsOf } from '../topology/topology.ts';
import { type InitialSettings, initialSettingsFrom } from './added-prefixes.ts';
import { checkNewId, type Settings } from './options.ts';

const ROUND_INTERVAL_MS = 100;

type Answers = ReadonlyMap<NodeId, shared.Answer>;

interface Discovered {
  /** The `nodes` option of the `QuorumNode`. The node bootstraps if the list includes it, and joins otherwise. */
  readonly nodes: Peer[];
  readonly initial: InitialSettings;
}

export async function discover(settings: Settings, sender: shared.Sender, waits: shared.WaitLog): Promise<Discovered> {
  const { id, name, members, create, replication } = settings;
  if (members.length === 1 && create !== 'if-all-empty') throw shared.createRequired(id);

  for (;;) {
    const answers = await shared.askAll(sender, shared.mergePeers(id, members), { type: 'status' });
    sender.signal.throwIfAborted();
    shared.checkAccepted(name, answers);

    const ring = latestRingIn(answers);
    if (ring !== undefined) {
      const latest = members.filter((member) => answers.get(member.id) === ring);
      const initial = ring.rules === settings.rules ? settings : await initialSettingsFrom(latest, settings, sender);
      if (initial !== null) return { nodes: await nodesFrom(ring, { ...settings, ...initial }, sender), initial };
    }

    const obstacle = ring === undefined ? obstacleToCreating(settings, answers) : 'a member to list the added prefixes';
    if (obstacle === null) {
      for (const member of members) checkNewId('members', member.id);
      checkNodesSuffice({ cluster: name, nodes: members, ...replication });
      return { nodes: [...members], initial: settings };
    }

    waits.waitingFor(obstacle, shared.problemsIn(answers));
    await shared.pause(sender.clock, ROUND_INTERVAL_MS, sender.signal);
  }
}

/** Returns the reply of the running member with the latest epoch. */
export const latestRingIn = (answers: Answers): shared.RingReply | undefined =>
  [...answers.values()]
    .flatMap((answer) => (answer.type === 'ring' && !answer.isEmpty ? [answer] : []))
    .sort((a, b) => b.epoch - a.epoch)[0];

async function nodesFrom(ring: shared.RingReply, settings: Settings, sender: shared.Sender): Promise<Peer[]> {
  const { id, name, address, rules, replaceDisk } = settings;
  if (ring.rules !== rules) {
    throw new StartupFailed(
      'wrong-cluster',
      `The cluster "${name}" was created with a different n or prefixes. Use the same values as the other members, and list a new prefix only after addPrefix.`,
    );
  }

  const self = ring.nodes.find((node) => node.id === id);
  if (self !== undefined && self.address !== address) {
    const answersAtOwnAddress = await shared.askAll(sender, [self], { type: 'status' });
    if (latestRingIn(answersAtOwnAddress) !== undefined) throw shared.duplicateId(id);
  }

  // Before the first epoch, this may be an initial member that starts late.
  if (self !== undefined && ring.epoch > 0 && !replaceDisk) throw shared.replacementDisabled(id);
  return ring.nodes.filter((node) => node !== self || ring.ringVersion === 1);
}

/** Returns what the node must wait for, or null if it may create the cluster. */
function obstacleToCreating({ members, create, rules }: Settings, answers: Answers): string | null {
  if (create === 'never') return "a running member, because create is 'never'";

  const listed = idsOf(members);
  const silent = [...answers].filter(([, answer]) => answer.type !== 'ring').map(([id]) => id);
  if (silent.length > 0) return `${silent.join(', ')} to respond, because a new cluster needs all listed members`;

  for (const [id, answer] of answers as ReadonlyMap<NodeId, shared.RingReply>) {
    const theirs = idsOf(answer.nodes);
    if (!answer.mayCreate) return `a running member, because create is 'never' on ${id}`;
    if (JSON.stringify(theirs) !== JSON.stringify(listed)) {
      return `all nodes to list the same members: ${id} lists ${theirs.join(', ')}, and this node ${listed.join(', ')}`;
    }
    if (answer.rules !== rules) return `${id} to have the same n and prefixes as this node`;
  }

  return null;
}
