/** The directory of a member or client, as `dsys pbft init` creates it. */
import { open, readFile, rename, unlink, writeFile } from 'node:fs/promises';
import { resolveOptions, wrongType } from '@dsys/codec';
import type { Log } from '@dsys/core/driver';
import { StartupFailed } from '@dsys/core/service';
import { CredentialMonitor } from '@dsys/core/service/internal';
import { PinnedCertificate } from '@dsys/transport/port';
import type { Cluster } from '../../cluster.ts';
import { checkHistory } from '../../keys/history.ts';
import { SigningKey } from '../../keys/index.ts';
import type { Transition } from '../../reconfiguration/types.ts';
import type { PinnedCredentials } from '../types.ts';
import { type CheckedClusterFile, type ClusterFile, checkClusterFile } from './cluster-file.ts';

/**
 * The names in a directory. The first start deletes `unused`, so a key that was copied on its own counts as used.
 *
 * @internal
 */
export const DIRECTORY_FILES = {
  key: 'signing.key',
  certificate: 'certificate.pem',
  unused: 'key-is-unused',
  history: 'history.json',
  log: 'log',
} as const;

export type VerifiedHistory = ReturnType<typeof checkHistory>;

export class Directory {
  readonly path: string;
  readonly key: SigningKey;
  readonly publicKey: string;
  readonly certificate: PinnedCertificate;
  readonly #pem: { readonly cert: string; readonly key: string };

  /** @throws StartupFailed if the key or the certificate is missing. */
  static async open(path: string | undefined): Promise<Directory> {
    if (typeof path !== 'string' || path === '') throw wrongType('dir', 'a directory from dsys pbft init', path);
    const read = async (name: string): Promise<string> => {
      const text = await readText(`${path}/${name}`);
      if (text !== null) return text;
      throw new StartupFailed(
        'wrong-directory',
        `${path} has no ${name}. Check the path and its volume, or run dsys pbft init. The members must approve a new key.`,
      );
    };
    return new Directory(path, { key: await read(DIRECTORY_FILES.key), cert: await read(DIRECTORY_FILES.certificate) });
  }

  private constructor(path: string, pem: { readonly cert: string; readonly key: string }) {
    this.path = path;
    this.key = SigningKey.from(pem.key);
    this.publicKey = `${this.key.publicKey}`;
    this.certificate = new PinnedCertificate(pem);
    this.#pem = pem;
  }

  pathOf(file: keyof typeof DIRECTORY_FILES): string {
    return `${this.path}/${DIRECTORY_FILES[file]}`;
  }

  async isKeyUsed(): Promise<boolean> {
    return (await readText(this.pathOf('unused'))) === null;
  }

  async markKeyUsed(): Promise<void> {
    await unlink(this.pathOf('unused'));
    await this.sync();
  }

  /** @throws StartupFailed if the saved history belongs to another cluster. */
  async readHistory(cluster: Cluster): Promise<VerifiedHistory> {
    const path = this.pathOf('history');
    const saved = (await readJson(path)) ?? [];
    try {
      return checkHistory(cluster, saved as Transition[]);
    } catch {
      const remedy = "Check the cluster file. After a restore, delete this file from each client's directory.";
      throw new StartupFailed('wrong-cluster', `${path} is not a history of ${cluster.name}. ${remedy}`);
    }
  }

  async writeHistory(history: readonly Transition[]): Promise<void> {
    const draft = `${this.pathOf('history')}.${Math.random().toString(36).slice(2)}`;
    await writeFile(draft, JSON.stringify(history), { flush: true });
    await rename(draft, this.pathOf('history'));
    await this.sync();
  }

  /** Returns the monitor of the certificate. Its `replace` needs no key. */
  monitor(
    options: { readonly owner: string; readonly role: 'member' | 'client'; readonly log: Log },
    apply: (pair: Required<PinnedCredentials>) => void,
  ): CredentialMonitor {
    const tls = this.#pem;
    class PinnedMonitor extends CredentialMonitor {
      override replace(given: PinnedCredentials): void {
        const names = { cert: true, key: true } as const;
        const { cert, key = tls.key } = resolveOptions('setCredentials', given, names);
        super.replace({ cert, key });
      }
    }

    return new PinnedMonitor({
      ...options,
      tls,
      required: ['cert'],
      isPinned: true,
      apply: (_, given) => apply(given),
    });
  }

  private async sync(): Promise<void> {
    // Windows cannot sync a directory; its journal preserves the order.
    if (process.platform === 'win32') return;
    const handle = await open(this.path);
    await handle.sync().finally(() => handle.close());
  }
}

export async function readClusterFile(given: string | ClusterFile): Promise<CheckedClusterFile> {
  if (typeof given !== 'string') return checkClusterFile(given);
  const file = await readJson(given);
  if (file === null) throw wrongType('cluster', 'the path of an existing cluster.json', given);
  return checkClusterFile(file as ClusterFile);
}

async function readJson(path: string): Promise<unknown> {
  const text = await readText(path);
  try {
    return text === null ? null : JSON.parse(text);
  } catch (error) {
    // The message can quote the text, which is secret if a key file was passed by mistake.
    const position = /at position \d+.*$/.exec((error as Error).message)?.[0];
    const problem = position === undefined ? 'is not valid JSON' : `is not valid JSON ${position}`;
    throw new StartupFailed('wrong-cluster', `${path} ${problem}. Check its commas, and save it as UTF-8.`);
  }
}

/** Returns null if the file does not exist. The decoder drops a byte order mark. */
async function readText(path: string): Promise<string | null> {
  try {
    return new TextDecoder().decode(await readFile(path));
  } catch (error) {
    if ((error as { readonly code?: string }).code === 'ENOENT') return null;
    throw error;
  }
}
