/** Holds the cluster's frames for one hop, so that the page can draw them, and loses those on a link that is cut. */
import type { TestClusterOptions } from '@dsys/core/service';
import { CLIENT, linkOf, type Message } from '../model.ts';

const ROUTINE = /^(?:heartbeat|status|failover|version|bundle)/;
const ACKNOWLEDGEMENTS = ['appendEntriesResult', 'accepted'];

const nodeOf = (id: string): string => (id.startsWith(CLIENT) ? CLIENT : id);

export class Network {
  readonly cutLinks = new Set<string>();
  /** The members that have sent a reply to the client. */
  readonly repliers = new Set<string>();
  /** The traffic so far, without routine messages. */
  readonly total = { messages: 0, bytes: 0 };
  /** Names a frame between members. The frames of a cluster that is still starting are not shown. */
  typeOf: (frame: Uint8Array) => string = () => 'status';
  private held: { readonly message: Message; deliver(): void }[] = [];
  private delivered: readonly Message[] = [];

  readonly intercept: NonNullable<TestClusterOptions['intercept']> = (sent, deliver) => {
    const [from, to] = [nodeOf(sent.from), nodeOf(sent.to)];
    const type = this.classify(from, to, sent.frame);
    const name = type[0]!.toUpperCase() + type.slice(1);
    const bytes = sent.frame.length;
    const isRoutine = ROUTINE.test(type);
    const isLost = this.cutLinks.has(linkOf(from, to));
    this.held.push({ message: { from, to, name, bytes, isRoutine, isLost }, deliver });
    if (to === CLIENT) this.repliers.add(from);
    if (isRoutine) return;
    this.total.messages++;
    this.total.bytes += bytes;
  };

  get inFlight(): Message[] {
    return this.held.map(({ message }) => message);
  }

  deliver(): void {
    const arriving = this.held.splice(0).filter(({ message }) => !message.isLost);
    this.delivered = arriving.map(({ message }) => message);
    for (const { deliver } of arriving) deliver();
  }

  private classify(from: string, to: string, frame: Uint8Array): string {
    if (from === CLIENT) return 'request';
    if (to === CLIENT) return 'reply';
    const type = this.typeOf(frame);
    if (!ACKNOWLEDGEMENTS.includes(type)) return type;
    const hadEntries = this.delivered.some((cause) => cause.from === to && cause.to === from && !cause.isRoutine);
    return hadEntries ? type : 'heartbeatReply';
  }
}
