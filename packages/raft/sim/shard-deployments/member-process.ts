/** One process of a shard's member, with the checks and the crashes that follow its log. */

import { between, chance, nextUint32 } from '@dsys/core';
import { hasCode, NODE_OPTIONS, withPausingReaders } from '@dsys/scenario-kit/life-cycle';
import type { ServiceEnv } from '@dsys/sim';
import { FormatRange } from '../../../core/src/replicated/format-level.ts';
import type { Registry } from '../../../core/src/replicated/registry.ts';
import { shardService } from '../../../core/src/replicated/shards/definition.ts';
import type { ShardState } from '../../../core/src/replicated/shards/state.ts';
import { startClient } from '../../../core/src/service/client/client.ts';
import { networkOver, type Requester } from '../../../core/src/service/cluster/network.ts';
import { Member } from '../../../core/src/service/member/member.ts';
import type { Replica } from '../../../core/src/service/member/replica.ts';
import { listenerOf } from '../../../core/src/service/member/request-handler.ts';
import { type AnyService, serviceOf } from '../../../core/src/service/member/service.ts';
import { peersOf, settingsOf } from '../../../core/src/service/options.ts';
import { addressesOf } from '../../../core/src/service/testing/memory-cluster.ts';
import { Connections } from '../../../core/src/shards/connections.ts';
import { startShardMember } from '../../../core/src/shards/member.ts';
import { decodeValue } from '../../../core/src/values/values.ts';
import { RaftNode } from '../../src/driver/index.ts';
import { BUILDS, type Build } from './builds.ts';
import { CASES, crashAfter, INVARIANTS, PROBES, SHARDS, type Site, type Step, shardOfMember } from './site.ts';

export const CALL_MS = 3_000;
const POLL_MS = 100;
const REPAIR_STEP =
  /^(excluded this|the exclusion|stored the|copying the|The replaced state|wrote a snapshot|repaired this)/;
const AS_CLIENT = { isClient: true, isMember: false, names: null };

/** The clients share the process's network, so they must not close it. */
export function connectionsOf(
  { clock, random }: ServiceEnv,
  { shards }: Pick<Site, 'shards'>,
  { request }: Requester,
  timeoutMs = CALL_MS,
): Connections {
  return new Connections(SHARDS.length, clock, timeoutMs, (shard, signal) =>
    startClient({
      name: `shard-${shard}`,
      members: peersOf(addressesOf(shards[shard]!)),
      network: { request, close: async () => undefined },
      clock,
      random: () => nextUint32(random),
      timeoutMs,
      signal,
    }),
  );
}

/** A simulated transport cannot reach its own node. */
export const withLoopback = (network: Requester, id: string, member: Member<RaftNode>): Requester => ({
  ...network,
  request: (to, body, signal) =>
    to.id === id ? listenerOf(member)(body, AS_CLIENT) : network.request(to, body, signal),
});

const versionOf = ({ releases }: Registry): number => releases?.active.stateVersion ?? 1;

function stepBetween(before: Registry, after: Registry): Step | null {
  const [was, is] = [before.migrations, after.migrations];
  if (versionOf(after) > versionOf(before)) return 'the commit';
  if (is.attempt?.number !== was.attempt?.number) return is.attempt === null ? 'an abort' : 'the start';
  if (is.attempt?.vote !== was.attempt?.vote) return 'the vote';
  return is.reports.length > was.reports.length ? 'a report' : null;
}

export class MemberProcess {
  private readonly env: ServiceEnv;
  private readonly site: Site;
  private readonly shard: number;
  private readonly build: Build;
  private readonly isHeld: boolean;
  private service: AnyService<RaftNode> | null = null;
  private isActivating = false;
  /** Whether the member has logged its exclusion, but not its repair. */
  private isExcluded = false;

  constructor(env: ServiceEnv, site: Site) {
    this.env = env;
    this.site = site;
    this.shard = shardOfMember(env.id);
    this.build = site.refused.has(env.id) ? 'new' : site.builds.get(env.id)!;
    this.isHeld = site.held.has(env.id);
  }

  /** Resolves with the member's connections to all shards. */
  async start(): Promise<Connections> {
    const { env, site, shard, build, isHeld } = this;
    const { id, storage, clock } = withPausingReaders(env);
    while (site.absent === id) await clock.sleep(POLL_MS);
    site.started.set(id, build);
    const random = (): number => nextUint32(env.random);
    const network = networkOver(env.transport, random());
    const settings = settingsOf({
      ...shardService(BUILDS[build], shard, SHARDS.length),
      name: `shard-${shard}`,
      id,
      members: addressesOf(site.shards[shard]!),
      create: 'if-all-empty',
      ...(site.beganHeld && { maxFormatLevel: new FormatRange(7, isHeld ? 7 : 8) as never }),
      activation: site.activation,
      checkIntervalMs: 1_500,
      nodeOptions: { ...NODE_OPTIONS, snapshotAfterBytes: 8_000 },
      log: (level, message, fields) => this.onLog(level, message, fields),
    });
    const member = new Member<RaftNode>(settings, { storage, clock, random, network });
    env.signal.addEventListener('abort', () => site.running.delete(id));
    void this.followOperator();
    try {
      const running = await site.repairs.start(env, member, RaftNode, () => {
        if (this.isExcluded) env.note(INVARIANTS.serving, `${id} sends its snapshot while it is excluded`);
      });
      const { replica } = running;
      const service = serviceOf(member, running);
      const connections = connectionsOf(env, site, withLoopback(network, id, member));
      this.observe(replica);
      service.on('closed', ({ error }) => error && this.onFailure(error));
      await startShardMember(service as never, shard, connections, () => undefined);
      this.service = service;
      site.running.set(id, { build, isHeld, registry: replica.registry, health: service.health });
      return connections;
    } catch (error) {
      this.onFailure(error);
      return new Promise(() => undefined);
    }
  }

  /** Only an edited command, a snapshot that it wrote, or a rollback while the shard has voted, may be refused. */
  private onFailure(error: unknown): void {
    const mayBeWrong = this.env.id === this.site.canary || this.site.repairs.hasSupport();
    const isMismatch = this.site.fault.endsWith('edit') && mayBeWrong && hasCode(error, 'replay-mismatch');
    if (!isMismatch && !String(error).includes('has voted')) throw error;
    if (!isMismatch) this.site.refused.add(this.env.id);
    void this.restartRefused(isMismatch && this.build === 'old');
  }

  /** The refusal of correct code says to start the member while a repair waits for it. */
  private async restartRefused(needsRepair: boolean): Promise<void> {
    do await this.env.clock.sleep(300);
    while (needsRepair && !this.site.repairs.isRepairing);
    this.restart([this.env.id]);
  }

  private onLog(level: string, message: string, fields: Readonly<Record<string, unknown>>): void {
    const { env, site } = this;
    const isRepairStep = REPAIR_STEP.test(message);
    if (isRepairStep || level === 'warn') env.note('logs', `${message} ${JSON.stringify(fields)}`);
    if (isRepairStep && site.repairs.isRepairing) this.maybeCrash(String(fields['donor'] ?? env.id));
    if (message === 'repaired this member' || message === 'resumed serving') this.isExcluded = false;
    if (message.startsWith('postponing the migration')) env.note('covered', CASES.expired);
    if (!['excluded this member', 'the exclusion changed', 'stopped serving'].includes(message)) return;
    this.isExcluded = true;
    const reason = String(fields['reason']);
    site.repairs.onExcluded(env.id, reason);
    // Without a majority, the correct members of the canary's shard stop too.
    const sharesCause =
      /no majority|no state has a majority/i.test(reason) && this.shard === shardOfMember(site.canary);
    const hasCause = env.id === site.canary || sharesCause ? site.mayBeExcluded : site.repairs.hasSupport();
    if (!hasCause) env.note(INVARIANTS.exclusion, `${env.id} was excluded`);
    if (this.build === 'edited migration') env.note('covered', CASES.replayed);
  }

  private maybeCrash(id: string): void {
    const { env, site } = this;
    if (site.remainingRepairCrashes === 0 || !chance(env.random, 0.1)) return;
    site.remainingRepairCrashes--;
    env.clock.setTimer(between(env.random, 0, 20), () => this.restart([id], between(env.random, 10_000, 1_000_000)));
  }

  private async followOperator(): Promise<void> {
    const { env, site } = this;
    while (site.builds.get(env.id) === this.build || site.refused.has(env.id)) {
      if (site.running.get(env.id)?.registry().migrations.attempt === null) site.refused.delete(env.id);
      if (site.activator === env.id) void this.activate();
      if (site.absent === env.id || site.held.has(env.id) !== this.isHeld) return this.restart([env.id]);
      if (site.absent !== null) this.prepareWrongSnapshot().catch(() => undefined);
      if (site.repairer === env.id) {
        site.repairer = null;
        void site.repairs.request(env);
      }
      void this.probe();
      await env.clock.sleep(POLL_MS);
    }
    // A member that closes takes a snapshot, and would not replay the migration.
    if (site.builds.get(env.id) !== 'edited migration' && chance(env.random, 0.7)) await this.service?.close();
    this.restart([env.id]);
  }

  /** The canary takes a snapshot as a follower, because a leader would keep the log for the absent member. Then it leads. */
  private async prepareWrongSnapshot(): Promise<void> {
    const { env, service, site } = this;
    const { absent, canary } = site;
    if (service === null || this.shard !== shardOfMember(canary)) return;
    const leader = site.hasWrongSnapshot
      ? canary
      : site.shards[this.shard]!.find((id) => id !== canary && id !== absent)!;
    if (service.leader === env.id) {
      if (leader !== env.id) await service.node.transferLeadership(leader);
      else if (leader === canary) site.absent = null;
    } else if (!site.hasWrongSnapshot && site.repairs.faultOn(env.id) !== '') {
      await service.snapshot();
      site.hasWrongSnapshot = true;
    }
  }

  private async activate(): Promise<void> {
    if (this.service === null || this.isActivating) return;
    this.isActivating = true;
    await this.service.activate().catch(() => undefined);
    await this.env.clock.sleep(1_000);
    this.isActivating = false;
  }

  private restart(ids: readonly string[], downUs = 10_000): void {
    for (const id of ids) {
      this.site.run.inject(`crash ${id} 0`);
      this.site.run.inject(`restart ${id}`, downUs);
    }
  }

  /** An edited command may give wrong answers until it is outvoted, and an edited migration never. */
  private async probe(): Promise<void> {
    const { env, site, service } = this;
    // A wrong state may return to service only if another member has it too, or the operator has chosen it.
    const isKnown = this.isExcluded || (site.outvoted.has(env.id) && !site.repairs.hasSupport());
    if (service === null || (!isKnown && this.build !== 'edited migration')) return;
    const queries = service.with({ stale: true }).query as { isWrong(...args: unknown[]): Promise<Uint8Array | null> };
    const answer = await queries.isWrong([PROBES[this.shard]], null).catch((error: unknown) => {
      if (hasCode(error, 'diverged')) env.note('covered', CASES.refused);
      return null;
    });
    if (answer !== null && decodeValue(answer)) env.note(INVARIANTS.serving, `${env.id} answered from a wrong state`);
  }

  private observe({ machine, runner }: Replica<RaftNode>): void {
    const apply = machine.apply.bind(machine);
    machine.apply = async (entries) => {
      const before = machine.registry;
      const results = await apply(entries);
      this.onReports(machine.registry);
      const step = stepBetween(before, machine.registry);
      if (step !== null) this.onStep(step, before, runner!.state as ShardState);
      return results;
    };
  }

  /** It counts the reports itself, so that it does not depend on the code under test. */
  private onReports({ checksums }: Registry): void {
    const own = checksums.find(({ id }) => id === this.env.id);
    const others = checksums.filter(({ checksum }) => checksum !== own?.checksum);
    if (own === undefined || others.length < 2 || others[0]!.checksum !== others[1]!.checksum) return;
    this.site.outvoted.add(this.env.id);
    void this.probe();
  }

  private onStep(step: Step, before: Registry, { locks }: ShardState): void {
    const { env, site, shard } = this;
    if (step === 'the commit' && !site.mayMigrate) env.note(INVARIANTS.activation, `shard ${shard} has migrated`);
    if (step === 'the start' && locks.size > 0) env.note('covered', CASES.locked);
    if (step === 'an abort' && shard > 0 && before.migrations.attempt!.vote) env.note('covered', CASES.released);
    if (site.crash?.step !== step || site.crash.shard !== shard) return;
    site.crash = null;
    env.note('covered', crashAfter(step, shard));
    const downUs = chance(env.random, 0.4) ? 5_000_000 : between(env.random, 10_000, 1_000_000);
    this.restart(chance(env.random, 0.3) ? site.shards[shard]! : [env.id], downUs);
  }
}
