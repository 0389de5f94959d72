/** Bundles from end to end: their format, their signatures, and the client's use of them. */
import { requestReply } from '@dsys/transport';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { bundledAs, guardOf, signAs, signBundle } from '../../sim/symbolic.ts';
import { requestDigest } from '../../src/authentication/digest.ts';
import type { PbftClient } from '../../src/clients/index.ts';
import { decodeReply } from '../../src/clients/wire-format.ts';
import { decodeRequests, encodeBundle } from '../../src/codec/bundles.ts';
import { decodeMessage, encodeMessage } from '../../src/codec/messages.ts';
import type { PbftNodeOptions } from '../../src/driver/index.ts';
import { bundleText, checkCluster, encodeRequest, type Request, signaturesIn, UNSIGNED } from '../../src/index.ts';
import frozen from '../codec/frozen-v3.json' with { type: 'json' };
import { Harness } from '../harness.ts';
import { bytes, Cluster, clusterOf, keyOf, Ledger, textOf } from '../node-parts.ts';
import { clusterOf as frozenCluster } from '../samples.ts';

const cluster = checkCluster(frozenCluster(4));
const at = (...timestamps: number[]) =>
  timestamps.map((timestamp) => ({ timestamp, operation: bytes(`${timestamp}`) }));
const upTo = (count: number) => Array.from({ length: count }, (_, i) => i + 1);
const MALFORMED = expect.objectContaining({ name: 'DecodeError' });

describe('the format of a bundle', () => {
  const encoded = bundledAs(cluster, 'c1', at(1, 300));

  test('is frozen', () => {
    expect(encoded.toHex()).toBe(frozen.bundle);
    expect(decodeRequests(cluster, encoded)).toMatchObject(at(1, 300));
  });

  test('rejects every truncated or extended encoding', () => {
    for (let end = 0; end < encoded.length; end++)
      expect(() => decodeRequests(cluster, encoded.subarray(0, end))).toThrow(MALFORMED);
    expect(() => decodeRequests(cluster, Uint8Array.of(...encoded, 0))).toThrow(MALFORMED);
  });

  test.each([
    ['one request', 'c1', at(1)],
    ['65 requests', 'c1', at(...upTo(65))],
    ['a repeated timestamp', 'c1', at(1, 1)],
    ['descending timestamps', 'c1', at(2, 1)],
    ['the empty client name of a reconfiguration', '', at(1, 2)],
  ])('rejects %s', (_, client, requests) => {
    expect(() => decodeRequests(cluster, bundledAs(cluster, client, requests))).toThrow(MALFORMED);
  });

  test('cannot be dropped silently by encodeRequest', () => {
    expect(() => encodeRequest(decodeRequests(cluster, encoded)[0]!)).toThrow(/without a bundle/);
  });
});

describe('the signature of a bundle', () => {
  const [a, b] = signBundle(cluster, 'c1', at(1, 2)) as [Request, Request];
  const frameOf = (requests: readonly Request[]) => encodeMessage(cluster, { type: 'requests', requests });
  const isAccepted = (...requests: Request[]) => guardOf(cluster, ['n1']).open('n2', frameOf(requests)) !== null;

  test('is verified once for adjacent requests, and covers each of them alone', () => {
    expect(signaturesIn(cluster, frameOf([a, b]))).toHaveLength(1);
    expect([isAccepted(a, b), isAccepted(b), isAccepted(b, a)]).toEqual([true, true, true]);
  });

  test('does not cover a request that is not in the bundle', () => {
    const other = { ...b, operation: bytes('other') };
    expect([isAccepted(other), isAccepted(a, other), isAccepted(a, { ...b, timestamp: 3 })]).not.toContain(true);
  });

  test('does not cover a changed list of digests', () => {
    const other = { ...b, operation: bytes('other') };
    expect(isAccepted(a, { ...other, bundle: [a.bundle![0]!, requestDigest(cluster, other)] })).toBe(false);
  });

  test('does not cover a request of another client', () => {
    const victim = { ...b, client: 'c2' };
    const bundle = [a.bundle![0]!, requestDigest(cluster, victim)];
    const shared = { bundle, signature: signAs('c1', bundleText(cluster, 'c1', bundle)) };
    expect([isAccepted({ ...a, ...shared }), isAccepted({ ...a, ...shared }, { ...victim, ...shared })]).toEqual([
      true,
      false,
    ]);
  });

  test('cannot belong to the empty client name, even in a message that is not verified', () => {
    const frame = encodeMessage(cluster, { type: 'batch', sequence: 1, batch: [{ ...a, client: '' }] });
    expect(() => decodeMessage(cluster, frame)).toThrow(MALFORMED);
  });

  test('may be invalid in a vouched request, which the primary still orders', () => {
    const harness = new Harness();
    const request = { ...a, bundle: [b.bundle![1]!] };
    const vouches = [1, 2].map((replica) => ({ digest: a.bundle![0]!, replica, signature: UNSIGNED }));
    const frame = encodeMessage(cluster, { type: 'vouch', vouches, requests: [request] });
    const message = decodeMessage(cluster, guardOf(cluster, cluster.ids).seal('n1', frame));
    harness.inject({ from: 'n2', to: 'n1', message });
    harness.settle();
    expect(cluster.ids.map(harness.executed)).toEqual(new Array(4).fill(['1']));
    const proposal = harness.sent.find(({ message }) => message.type === 'prePrepare')!.message;
    // The simulated authenticator ignores a `DecodeError` while signing, but a node would stop.
    expect(() => signaturesIn(cluster, encodeMessage(cluster, proposal))).not.toThrow();
  });
});

describe('a client with concurrent requests', () => {
  const clusters: Cluster[] = [];
  afterEach(async () => {
    for (const each of clusters.splice(0)) await each.close();
  });

  /** Starts four replicas and a client, and waits for the negotiation if all replicas accept bundles. */
  async function start(optionsOf: (id: string) => Partial<PbftNodeOptions> = () => ({}), limits = {}) {
    const c = new Cluster(clusterOf(4, limits));
    clusters.push(c);
    for (const { id } of c.of.replicas) await c.start(id, 'bootstrap', optionsOf(id));
    const key = keyOf(100);
    const name = `${key.publicKey}`;
    const sign = (text: Uint8Array) => key.sign(text);
    const probes = encodeBundle(checkCluster(c.of), name, at(1, 2), sign);
    if (optionsOf('n4').acceptBundles !== false)
      for (const node of c.nodes.values()) while ((await node.request(probes)).outcome !== 'applied') await nextTurn();
    const client = c.client(100, { key, broadcastAfterMs: 60_000 });
    await client.propose(bytes('first'));
    return { c, client, signatures: vi.spyOn(key, 'sign'), probes };
  }

  const nextTurn = () => new Promise(setImmediate);

  async function proposeAll(client: PbftClient, operations: readonly string[]): Promise<string[]> {
    const results = await Promise.all(operations.map((each) => client.propose(bytes(each))));
    return results.map((result) => (result.outcome === 'applied' ? textOf(result.answer) : result.outcome));
  }

  const operations = upTo(10).map((i) => `pay ${i}`);

  /** Expects that all replicas have executed each operation once, at the line that its answer names. */
  async function expectExecuted(c: Cluster, answers: readonly string[], before = 3): Promise<void> {
    for (const lines of await c.lines(before + operations.length)) {
      expect(answers.map((line) => lines[Number(line) - 1])).toEqual(operations);
      expect(lines).toHaveLength(before + operations.length);
    }
  }

  test('signs them once, and gets the result of each', async () => {
    const { c, client, signatures } = await start();
    await expectExecuted(c, await proposeAll(client, operations));
    expect(signatures).toHaveBeenCalledTimes(1);
  });

  test('splits them into bundles that fit in requestBytes', async () => {
    const { c, client, signatures } = await start(undefined, { requestBytes: 120 });
    await expectExecuted(c, await proposeAll(client, operations));
    expect(signatures).toHaveBeenCalledTimes(4);
  });

  test('signs each of them if one replica does not accept bundles', async () => {
    const { c, client, signatures } = await start((id) => ({ acceptBundles: id !== 'n4' }));
    await expectExecuted(c, await proposeAll(client, operations), 1);
    expect(signatures).toHaveBeenCalledTimes(11);
  });

  test('has each executed once if the replicas admit only a part of the bundle', { tags: 'extended' }, async () => {
    const { c, client } = await start(() => ({ maxRequestsPerClient: 8 }));
    await expectExecuted(c, await proposeAll(client, operations));
  });

  class Verbose extends Ledger {
    override apply(entries: Parameters<Ledger['apply']>[0]) {
      return super.apply(entries).map((line) => bytes(textOf(line).padEnd(450_000))); // Ten exceed the recent results too.
    }
  }

  test('gets results that exceed both one reply and the reply cache', { tags: 'extended' }, async () => {
    const { c, client } = await start(() => ({ stateMachine: new Verbose() }));
    await expectExecuted(c, await proposeAll(client, operations));
  });

  test('gets such results if a backup holds them later than the primary', async () => {
    const { c, client } = await start(() => ({ stateMachine: new Verbose() }));
    const backup = c.nodes.get('n2')!;
    const requestInTurn = backup.requestInTurn.bind(backup);
    vi.spyOn(backup, 'requestInTurn').mockImplementationOnce(async (...call) => {
      const result = await requestInTurn(...call);
      await new Promise((resolve) => setTimeout(resolve, 200));
      return result;
    });
    await expectExecuted(c, await proposeAll(client, operations));
  });

  test('is not affected by a change to an operation’s bytes after the call', async () => {
    const { c, client } = await start();
    const buffers = operations.map(bytes);
    const results = Promise.all(buffers.map((each) => client.propose(each)));
    for (const each of buffers) each.fill(0);
    await results;
    expect((await c.lines(13))[0]!.slice(3)).toEqual(operations);
  });

  test('does not send a request that is aborted before its bundle', async () => {
    const { c, client } = await start();
    const controller = new AbortController();
    const aborted = client.propose(bytes('aborted'), { signal: AbortSignal.abort() });
    const answers = proposeAll(client, operations);
    const late = client.propose(bytes('late'), { signal: controller.signal });
    controller.abort();
    await expectExecuted(c, await answers);
    expect([(await aborted).outcome, (await late).outcome]).toEqual(['failed', 'unknown']);
  });

  test('cannot replay the bundle of another client, or forge one', { tags: 'extended' }, async () => {
    const { c, probes } = await start();
    const endpoint = c.clientNetwork.join(`${keyOf(101).publicKey}`);
    const calls = requestReply(endpoint, { boot: 1 });
    const forged = encodeBundle(checkCluster(c.of), endpoint.self, at(1, 2), (text) => keyOf(102).sign(text));
    for (const bundle of [probes, forged]) {
      const reply = await calls.request('n1', bundle, { signal: new AbortController().signal });
      expect(decodeReply(reply)).toMatchObject({ type: 'refused', reason: 'not-signed' });
    }
    await calls.close();
    await endpoint.close();
  });
});
