/** The members of `dsys kv dev`, the commands that stop and start them, and the events that it prints. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import type { Context } from '../../shared/context.ts';
import { EXIT } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { DevMember, type DevObserver, HOST, isPortTaken } from './dev-member.ts';
import { logOf } from './running.ts';

const IDS = ['n1', 'n2', 'n3'];
const MAX_ATTEMPTS = 5;
export const USAGE = 'Type stop, start or restart and a member, such as "stop n1" or "restart leader".';

export class DevCluster {
  members: readonly DevMember[] = [];
  private readonly exit = Promise.withResolvers<number>();
  /** Resolves with the exit code after a signal, or when a member fails. */
  readonly ended: Promise<number> = this.exit.promise;
  private readonly context: Context;
  private readonly json: boolean;
  private isReporting = false;
  private isClosed = false;
  private lastLeader = '';

  constructor(context: Context, json: boolean) {
    this.context = context;
    this.json = json;
    context.io.signal.addEventListener('abort', () => this.exit.resolve(EXIT.ok), { once: true });
  }

  /** Another program can take a port between its selection and its use. The cluster then starts over with other ports. */
  async start(folder: string, port: number): Promise<void> {
    const { signal } = this.context.io;
    const log = logOf(this.context, ['error'], this.json);
    for (let attempt = 1; ; attempt++) {
      const members = await freeAddresses();
      signal.throwIfAborted();
      this.members = IDS.map((id, i) => {
        const options = { name: 'dev', id, dir: join(folder, `${attempt}`, id), members, log };
        return new DevMember(options, port === 0 ? 0 : port + i, this.observer);
      });

      try {
        await Promise.race([Promise.all(this.members.map((member) => member.start())), this.ended]);
        return signal.throwIfAborted();
      } catch (error) {
        await this.stopAll();
        if (!isPortTaken(error) || attempt === MAX_ATTEMPTS) throw error;
      }
    }
  }

  /** Prints events from now on, and runs the user's commands in order. */
  async interact(lines: AsyncIterable<string>): Promise<void> {
    this.isReporting = true;
    this.reportLeader();
    for await (const line of lines) if (line.trim() !== '') await this.execute(line.trim());
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.stopAll();
  }

  private readonly observer: DevObserver = {
    onLeader: () => this.reportLeader(),
    note: (text) => this.context.note(text),
    onClosed: (id, reason, error) => {
      if (reason === 'removed') this.report(`${id} was removed from the cluster`);
      if (reason !== 'failed') return;
      this.context.printError({ message: `${id} has failed: ${error?.message}` });
      this.exit.resolve(EXIT.finding);
    },
  };

  private async execute(line: string): Promise<void> {
    const [, verb, name] = /^(stop|start|restart)\s+(\S+)$/.exec(line.toLowerCase()) ?? [];
    if (name === undefined) {
      return this.context.printError({ message: `unknown command: ${showText(line)}`, hint: USAGE });
    }

    const id = name === 'leader' ? this.leader()?.id : name;
    const member = this.members.find((each) => each.id === id);
    if (id === undefined) return this.context.note('there is no leader');
    if (member === undefined) return this.context.note(`${showText(id)} is not one of ${IDS.join(', ')}`);
    if (verb === 'stop' && member.isStopped) return this.context.note(`${id} is already stopped`);
    if (verb === 'start' && !member.isStopped) return this.context.note(`${id} is already running`);

    if (!member.isStopped) {
      await member.stop();
      this.report(`${id} has stopped`);
      this.reportLeader();
    }

    if (verb === 'stop' || this.isClosed) return;

    this.report(`${id} is starting`);

    // The member may wait for a majority that only the next command provides.
    member.start().then(
      (isReady) => isReady && this.report(`${id} serves ${member.url}`),
      (error: Error) => this.context.note(`${id} cannot start: ${error.message}`),
    );
  }

  private leader(): { readonly id: string; readonly term: number } | undefined {
    const all = this.members.flatMap(({ kv }) => kv?.status() ?? []);
    return all.filter(({ role }) => role === 'leader').sort((a, b) => b.term - a.term)[0];
  }

  private reportLeader(): void {
    if (!this.isReporting) return;
    const leader = this.leader();
    const text = leader === undefined ? 'there is no leader' : `${leader.id} is the leader in term ${leader.term}`;
    if (text !== this.lastLeader) this.report(text);
    this.lastLeader = text;
  }

  /** With `--json`, stdout has only the one document, so events go to the log. */
  private report(text: string): void {
    const { context } = this;
    if (this.isClosed) return;
    if (this.json) {
      logOf(context, ['info'], true)('info', text, {});
    } else {
      context.write(`${context.dim(new Date().toISOString())} ${text}\n`).catch(() => undefined);
    }
  }

  private async stopAll(): Promise<void> {
    await Promise.all(this.members.map((member) => member.stop()));
  }
}

async function freeAddresses(): Promise<Record<string, string>> {
  const servers = IDS.map(() => createServer().listen(0, HOST));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const addresses = servers.map((server, i) => [IDS[i]!, `${HOST}:${(server.address() as AddressInfo).port}`] as const);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return Object.fromEntries(addresses);
}
