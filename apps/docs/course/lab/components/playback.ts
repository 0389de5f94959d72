/**
 * Converts a recorded run into the inputs of the player's two pictures. The cluster picture needs a `World`, so it gets
 * one with inert nodes, into whose network this module puts the recorded messages.
 */
import type { Core, ProtocolTypes } from '@dsys/core';
import type { Arrow, Diagram, Down } from '@dsys/drawing';
import { named, type System, World } from '@dsys/sim';
import type { Scene, Stage, Variant } from '../../../demos/player/scene.ts';
import { type Message, type Step, sentAt } from '../model.ts';

/** A message is only its label. */
type Labels = Omit<ProtocolTypes, 'message'> & { message: string };

/** The cluster after one step. */
export interface Picture {
  readonly scene: Scene<Labels>;
  readonly stage: Stage<Labels>;
  /** The player's action that delivers the next step's message, if that is in the picture. */
  readonly coming: readonly string[];
}

const INERT: Core<never, never> = {
  step: () => [],
  deadline: () => null,
  clone() {
    return this;
  },
  fingerprint: () => '',
};

const PROTOCOL: System<Labels>['protocol'] = {
  name: 'recording',
  recover: () => ({ core: INERT, outputs: [] }),
  encodeMessage: (label) => new TextEncoder().encode(label),
  decodeMessage: (bytes) => new TextDecoder().decode(bytes),
  encodeRecords: () => [],
  fingerprintMessage: (label) => label,
  fingerprintRecords: () => '',
};

const TONES = { follower: 'plain', candidate: 'asks', leader: 'leads', down: 'plain' } as const;

export function pictureAt(steps: readonly Step[], index: number): Picture {
  const { nodes } = steps[index]!;
  const system = { name: 'lab', protocol: PROTOCOL, nodes: nodes.map(({ id }) => id), options: () => ({}) };
  const world = new World(system).boot();
  for (const { id, role } of nodes)
    if (role === 'down') world.perform(named({ type: 'crash', node: id, survivors: 0 }));

  const coming: string[] = [];
  for (const { key, from, to, label } of inFlight(steps, index)) {
    const frame = world.network.send(from, to, PROTOCOL.encodeMessage(label), 'control')!;
    if (key === steps[index + 1]?.received?.key) coming.push(`deliver ${frame.id}`);
  }

  const variant: Variant<Labels> = { id: 'lab', title: '', fault: null, system, exported: '' };
  const scene: Scene<Labels> = {
    name: 'lab',
    version: 1,
    from: '',
    variants: [variant],
    look(node) {
      const { role, term } = nodes.find(({ id }) => id === node.id)!;
      return { role, tone: TONES[role], badge: `term ${term}`, memory: '', disk: '' };
    },
    label: (label) => label,
    asks: () => [],
    goals: [],
  };
  return { scene, stage: { world, variant, events: index, held: new Set(), timers: new Map() }, coming };
}

/** Returns the messages that this step has sent, and the earlier ones that will still arrive. */
function inFlight(steps: readonly Step[], index: number): Message[] {
  const arriving = new Set(steps.slice(index + 1).map(({ received }) => received?.key));
  const earlier = steps.slice(0, index).flatMap(({ sent }) => sent.filter(({ key }) => arriving.has(key)));
  return [...earlier, ...steps[index]!.sent];
}

const MARKS: Partial<Record<Step['type'], string>> = {
  timeout: 'timer',
  request: 'request',
  saved: 'saved',
  crash: 'crashes',
  restart: 'restarts',
  folded: 'repeats',
};

/** The diagram has only the messages that arrive, because the others would crowd it. */
export function diagramOf(steps: readonly Step[]): Diagram {
  const arrows: Arrow[] = [];
  const downs: Down[] = [];

  for (const [event, { type, node, received }] of steps.entries()) {
    if (received !== null) {
      const { from, to, label } = received;
      arrows.push({ key: `${event}`, from, to, label, sentAt: sentAt(steps, received), endedAt: event, isLost: false });
    }
    if (type === 'crash') {
      const restart = steps.findIndex((step, i) => i > event && step.type === 'restart' && step.node === node);
      downs.push({ node: node!, from: event, to: restart === -1 ? null : restart });
    }
  }

  const rows = steps.map(({ type, node }, event) => ({ event, node, mark: MARKS[type] ?? null })).slice(1);
  return { rows, arrows, downs };
}
