import { expect, test } from 'vitest';
import { ManualClock } from '../../src/driver/index.ts';
import { PAYLOAD_KIND } from '../../src/replicated/log-format.ts';
import { EMPTY_REGISTRY } from '../../src/replicated/registry.ts';
import { decodeReply, encodeRequest } from '../../src/replicated/wire-format.ts';
import { Admission } from '../../src/service/client/admission.ts';
import { CallQueue } from '../../src/service/client/call-queue.ts';
import { listenerOf, type Responder } from '../../src/service/member/request-handler.ts';
import { decodeCommand, encodeCommand, type SessionCommand } from '../../src/sessions/commands.ts';
import { decodeResult, encodeResult } from '../../src/sessions/results.ts';

/** A member's request handler. Its log accepts every command. */
function memberWith(sessionKey: string) {
  const log: Uint8Array[] = [];
  const submit = async (command: Uint8Array) => {
    const session = log.push(command);
    const isOpen = (decodeCommand(command) as SessionCommand).type === 'open';
    const result = encodeResult(isOpen ? { outcome: 'opened', session } : { outcome: 'applied', result: command });
    return { result, isOnlyAttempt: true };
  };
  const registry = () => ({ ...EMPTY_REGISTRY, sessionKey });
  const clock = new ManualClock();
  const clientCommands = new CallQueue(new Admission(clock), { maxCalls: 1 });
  const caller = { sizeRefusal: () => null };
  const replica = {
    clusterId: 'c',
    clock,
    clientCommands,
    runner: null,
    caller,
    forwarder: { submit },
    quarantine: {},
    registry,
  };
  const listener = listenerOf({
    settings: { name: 'shop', id: 'n1' },
    running: { replica },
    isReady: true,
  } as unknown as Responder);
  async function send(command: SessionCommand, ticket: Uint8Array = new Uint8Array(0)) {
    const body = { type: 'submit', clusterId: 'c', command: encodeCommand(command), ticket, timeoutMs: 1_000 } as const;
    const request = encodeRequest({ cluster: 'shop', to: 'n1', ...body });
    const reply = decodeReply(await listener(request, { isClient: true, names: null }));
    if (reply.type !== 'result') throw new Error(JSON.stringify(reply));
    return { outcome: decodeResult(reply.result).outcome, ticket: reply.ticket };
  }
  return { log, send };
}

const commandIn = (session: number): SessionCommand => ({
  type: 'command',
  session,
  sequence: 1,
  firstUnanswered: 1,
  payload: Uint8Array.of(PAYLOAD_KIND.custom),
});

test("a client's command reaches the log only with the ticket of its own session", async () => {
  const { log, send } = memberWith('key');
  const first = await send({ type: 'open' });
  const second = await send({ type: 'open' });
  for (const ticket of [undefined, second.ticket, first.ticket.subarray(0, 8)])
    expect(await send(commandIn(1), ticket)).toEqual({ outcome: 'session-expired', ticket: new Uint8Array(0) });
  expect((await send({ type: 'close', session: 1 }, second.ticket)).outcome).toBe('session-expired');
  expect(log).toHaveLength(2);
  expect((await send(commandIn(1), first.ticket)).outcome).toBe('applied');
});

test('a ticket is valid on every member, but not in a cluster that was created again', async () => {
  const { ticket } = await memberWith('key').send({ type: 'open' });
  expect((await memberWith('key').send(commandIn(1), ticket)).outcome).toBe('applied');
  expect((await memberWith('another key').send(commandIn(1), ticket)).outcome).toBe('session-expired');
});
