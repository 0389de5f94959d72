/** Reads the initial configuration from a file, and the history from a file or from running replicas. */
import { type Cluster, checkCluster, type PbftCluster, type Transition } from '@dsys/pbft';
import { verifyHistory } from '@dsys/pbft/keys';
import type { OperatorStatus } from '@dsys/pbft/operator';
import { type ClusterFile, checkClusterFile } from '@dsys/pbft/service';
import { Option } from 'commander';
import type { Context } from '../../shared/context.ts';
import { inputError } from '../../shared/exit.ts';
import { type OperatorOptions, Operators, reasonOf } from '../../shared/operators.ts';
import { Source } from '../../shared/source.ts';

/** Far more than the longest history of configurations. */
const MAX_FILE_BYTES = 64 << 20;

export const clusterOption = (description = 'the initial cluster configuration, as JSON'): Option =>
  new Option('--cluster <file>', description).makeOptionMandatory();

/** Reads a text file and parses it. An error of `parse` is reported as a problem with the file. */
export async function readAs<T>(context: Context, file: string, parse: (text: string) => T): Promise<T> {
  const source = new Source(context, file);
  const text = await source.wholeText(MAX_FILE_BYTES);
  try {
    return parse(text);
  } catch (error) {
    // A JSON error quotes the text, which is secret if a key file was passed by mistake.
    throw inputError(`${source.name}: ${error instanceof SyntaxError ? 'not valid JSON' : (error as Error).message}`);
  }
}

export const readCluster = (context: Context, file: string): Promise<Cluster> =>
  readAs(context, file, (text) => {
    const parsed = JSON.parse(text) as PbftCluster & Partial<ClusterFile>;
    // The file of a service has other defaults than the configuration of a `PbftNode`.
    const isService = Array.isArray(parsed?.clients) && parsed.replicas?.[0]?.address !== undefined;
    return isService ? checkClusterFile(parsed as ClusterFile).cluster : checkCluster(parsed);
  });

/** A verified history, and the configuration that it leads to. */
export interface Verified {
  readonly history: readonly Transition[];
  readonly current: Cluster;
}

/** Returns the longest valid history of the listed replicas. */
export async function fetchHistory(context: Context, cluster: Cluster, options: OperatorOptions): Promise<Verified> {
  const operators = new Operators<OperatorStatus, { history?: Transition[] }>(context, 'pbft', options);
  const found: Verified[] = [];
  await Promise.all(
    operators.urls.map(async (url) => {
      try {
        const { history, httpStatus } = await operators.ask(url, 'history');
        if (history === undefined) throw new Error(`HTTP ${httpStatus}; is it a replica of this release?`);
        found.push({ history, current: verifyHistory(cluster, history) });
      } catch (error) {
        context.throwIfStopped();
        context.note(`${url}: ${reasonOf(error)}`);
      }
    }),
  );

  const [longest] = found.sort((a, b) => b.history.length - a.history.length);
  if (longest === undefined) throw inputError('no replica returned a valid history', 'Check --url and --cluster.');
  return longest;
}
