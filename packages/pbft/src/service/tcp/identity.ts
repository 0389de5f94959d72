/** Finds the member to which a directory's key belongs. */
import type { Clock, Log } from '@dsys/core/driver';
import { StartupFailed } from '@dsys/core/service';
import { pause } from '@dsys/core/service/internal';
import type { NodeId } from '@dsys/transport';
import { nextCluster } from '../../reconfiguration/change.ts';
import type { Transition } from '../../reconfiguration/types.ts';
import { type CheckedClusterFile, clientWithKey } from './cluster-file.ts';
import type { Directory } from './directory.ts';
import { surveyHistory } from './history-exchange.ts';

const RETRY_MS = 500;
const ATTEMPTS_PER_LOG_LINE = 20;

export interface MemberIdentity {
  readonly id: NodeId;
  readonly address: string;
  readonly history: readonly Transition[];
}

/** An unused key that is not in the cluster file waits until a reconfiguration has made it a member. */
export async function identifyMember(
  file: CheckedClusterFile,
  directory: Directory,
  { clock, log, signal }: { readonly clock: Clock; readonly log: Log; readonly signal: AbortSignal | undefined },
): Promise<MemberIdentity> {
  const { path, publicKey } = directory;
  const known = identityIn(file, (await directory.readHistory(file.cluster)).history, publicKey);
  if (known !== null) return known;

  const client = clientWithKey(file, file.cluster, publicKey);
  if (client !== undefined) {
    throw new StartupFailed('wrong-directory', `${path} belongs to the client ${client}. Pass a member's directory.`);
  }
  if (await directory.isKeyUsed()) {
    throw new StartupFailed(
      'wrong-cluster',
      `The key in ${path} is not a member of ${file.cluster.name}, and cannot join, because it is used or a client's. Check cluster and dir.`,
    );
  }

  for (let attempt = 0; ; attempt++) {
    const { longest, problems } = await surveyHistory(file, directory, clock, signal);
    signal?.throwIfAborted();
    const identity = identityIn(file, longest.history, publicKey);
    if (identity !== null) {
      await directory.writeHistory(identity.history);
      return identity;
    }

    if (attempt % ATTEMPTS_PER_LOG_LINE === 0) {
      log('warn', `the key in ${path} is not in the cluster file; waiting for dsys pbft reconfigure to add it`, {
        publicKey,
        problems,
      });
    }

    await pause(clock, RETRY_MS, signal);
  }
}

function identityIn(file: CheckedClusterFile, history: readonly Transition[], key: string): MemberIdentity | null {
  for (let cluster = file.cluster; ; cluster = nextCluster(cluster, history[cluster.epoch]!)) {
    const position = cluster.replicas.findIndex(({ publicKey }) => publicKey === key);
    if (position !== -1) return { id: cluster.ids[position]!, address: file.addresses[position]!, history };
    if (cluster.epoch === history.length) return null;
  }
}
