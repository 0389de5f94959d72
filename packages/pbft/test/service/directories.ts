/** Creates directories like those of `dsys pbft init`. It uses openssl, because the CLI depends on this package. */
import { execFileSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '@dsys/machine-kit/ports';
import { SigningKey } from '@dsys/pbft/keys';
import { type ClusterFile, DIRECTORY_FILES } from '@dsys/pbft/service';

export const MEMBERS = ['n1', 'n2', 'n3', 'n4'];

/** Returns a self-signed certificate for a directory's key. */
export function certificateFor(dir: string, name: string, days = 365): string {
  const args = ['req', '-x509', '-key', DIRECTORY_FILES.key, '-subj', `/CN=${name}`, '-days', `${days}`];
  return execFileSync('openssl', [...args, '-addext', `subjectAltName=DNS:${name}`], { cwd: dir, encoding: 'utf8' });
}

/** Returns the public key. */
export function createDirectory(root: string, name: string): string {
  const dir = join(root, name);
  const key = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });
  mkdirSync(dir);
  writeFileSync(join(dir, DIRECTORY_FILES.key), key);
  writeFileSync(join(dir, DIRECTORY_FILES.unused), '');
  writeFileSync(join(dir, DIRECTORY_FILES.certificate), certificateFor(dir, name));
  return `${SigningKey.from(key).publicKey}`;
}

export async function createCluster(root: string, clientNames: readonly string[]): Promise<ClusterFile> {
  const replicas = [];
  for (const id of MEMBERS)
    replicas.push({ id, address: `127.0.0.1:${await freePort()}`, publicKey: createDirectory(root, id) });
  const clients = clientNames.map((name) => ({ name, publicKey: createDirectory(root, name) }));
  return { name: 'test', replicas, clients };
}
