/** etcd's Maintenance service. */
import { createHash } from 'node:crypto';
import { paddingAfter } from '../../driver/backup/backup-trailer.ts';
import { etcdError, GrpcError, Status } from '../grpc/index.ts';
import { ENUMS } from '../proto/index.ts';
import { optionsOf, rethrow } from './cluster.ts';
import { ETCD_VERSION, type Handlers, type ServerContext } from './handlers.ts';

const NOSPACE = ENUMS.AlarmType.indexOf('NOSPACE');
/** Far below the 4 MiB that gRPC clients accept by default. */
const MAX_BLOB_BYTES = 256 * 1024;

export function maintenanceHandlers(context: ServerContext): Handlers {
  const { member } = context;
  const { backend, members, memberId } = member;

  return {
    async Status(_, { metadata, signal }) {
      const all = await members.list({ stale: true });
      const wanted = metadata?.statusOf;
      const other = all.find((each) => member.memberIdOf(each).toString(16) === wanted);
      if (wanted !== undefined && other === undefined) throw etcdError('member-not-found');

      const report = await member.statusReports.of((other ?? member).id, signal);
      if (report === null) throw new GrpcError(Status.UNAVAILABLE, `The member ${wanted} does not respond.`);

      const { role, term, commitIndex, appliedIndex, revision, usedBytes, isFull, reasons, warnings } = report;
      const reporter = other === undefined ? memberId : member.memberIdOf(other);
      const leader = all.find(({ id }) => id === report.leader);
      return {
        header: { ...context.header(revision), member_id: reporter, raft_term: term },
        version: ETCD_VERSION,
        dbSize: usedBytes,
        dbSizeInUse: usedBytes,
        leader: leader === undefined ? 0n : member.memberIdOf(leader),
        raftIndex: commitIndex,
        raftTerm: term,
        raftAppliedIndex: appliedIndex,
        isLearner: role === 'learner',
        // The texts for a missing leader and for an alarm are etcd's.
        errors: [
          ...reasons.map(({ code, detail }) => (code === 'no-leader' ? etcdError('no-leader').message : detail)),
          ...(isFull ? [`memberID:${reporter} alarm:NOSPACE `] : []),
          ...warnings.map(({ detail }) => `warning: ${detail}`),
        ],
      };
    },

    /** NOSPACE follows the store's size, so it can be neither raised nor disarmed. DEACTIVATE lists what it cleared. */
    async Alarm({ action, alarm }, call) {
      if (ENUMS.AlarmAction[action] === 'ACTIVATE') {
        throw new GrpcError(
          Status.UNIMPLEMENTED,
          'Alarms cannot be activated. NOSPACE is active while the store is full.',
        );
      }
      await backend.sync(optionsOf(call));
      const isListed =
        ENUMS.AlarmAction[action] === 'GET' && (alarm === 0 || alarm === NOSPACE) && backend.status().isFull;
      return { header: context.header(), alarms: isListed ? [{ memberID: memberId, alarm: NOSPACE }] : [] };
    },

    async Hash() {
      const { hash, revision } = await backend.hash();
      return { header: context.header(revision), hash };
    },

    async HashKV({ revision }) {
      const header = context.header();
      const { hash, compactRevision } = await backend.hash(Math.max(0, revision));
      return { header, hash, compact_revision: compactRevision || -1 };
    },

    /** Compaction frees memory by itself. A snapshot also lets the member delete the log that precedes it. */
    Defragment() {
      member.node.takeSnapshot();
      return {};
    },

    async MoveLeader({ targetID }, call) {
      if (member.leader !== member.id) throw etcdError('not-leader');
      const target = (await members.list(optionsOf(call))).find((each) => member.memberIdOf(each) === targetID);
      if (target?.state !== 'voter') throw etcdError('bad-transferee');
      await member.transferLeadership(target.id, optionsOf(call)).catch(rethrow);
      return {};
    },

    async *Snapshot(_, call) {
      const backup = await member.backup(optionsOf(call)).catch(rethrow);
      const padding = paddingAfter(backup.byteLength);
      const digest = createHash('sha256');
      let remaining = backup.byteLength + padding.length;

      function* responses(chunk: Uint8Array): Generator<{ remaining_bytes: number; blob: Uint8Array }> {
        digest.update(chunk);
        for (let at = 0; at < chunk.length; at += MAX_BLOB_BYTES) {
          const blob = chunk.subarray(at, at + MAX_BLOB_BYTES);
          remaining -= blob.length;
          yield { remaining_bytes: remaining, blob };
        }
      }

      for await (const chunk of backup) yield* responses(chunk);
      yield* responses(padding);
      yield { blob: digest.digest() };
    },
  };
}
