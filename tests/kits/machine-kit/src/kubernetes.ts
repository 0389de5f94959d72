/** Runs Kubernetes' API server. */
import { spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFailed, onTestFinished } from 'vitest';
import { Authority } from './certificates.ts';
import { freePort } from './ports.ts';
import { command, type Program, pathOf } from './programs.ts';

export const APISERVER: Program = command('kube-apiserver', "(not in Debian: use conda-forge's kubernetes-server)");

/** An administrator's access to the API server. */
export interface ApiServer {
  send(method: string, path: string, body?: object): Promise<IncomingMessage>;
  /** The path of a configuration file for `kubectl` and the controllers. */
  readonly kubeconfig: string;
}

/** Starts the API server on loopback, and stops it when the current test ends. It needs `APISERVER` and `OPENSSL`. */
export async function startApiServer(etcdUrl: string): Promise<ApiServer> {
  const [folder, authority, port] = [mkdtempSync(join(tmpdir(), 'kubernetes-')), new Authority(), await freePort()];

  const file = (name: string, content: string) => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };

  const serving = authority.issue({ names: ['IP:127.0.0.1'], commonName: 'apiserver' });
  const admin = authority.issue({ commonName: 'admin' });
  authority.dispose();

  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const accountKey = file('accounts.key', privateKey.export({ type: 'pkcs1', format: 'pem' }) as string);
  const flags = {
    'etcd-servers': etcdUrl,
    'etcd-compaction-interval': '2s',
    // By default, it listens on all interfaces. A loopback address requires that the reconciler is off.
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'endpoint-reconciler-type': 'none',
    'secure-port': port,
    'service-cluster-ip-range': '127.99.0.0/24',
    'tls-cert-file': file('serving.crt', serving.cert),
    'tls-private-key-file': file('serving.key', serving.key),
    'client-ca-file': file('ca.crt', admin.ca),
    'anonymous-auth': false,
    'service-account-issuer': `https://127.0.0.1:${port}`,
    'service-account-key-file': accountKey,
    'service-account-signing-key-file': accountKey,
  };

  const child = spawn(
    pathOf(APISERVER),
    Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
    { stdio: ['ignore', 'ignore', 'pipe'] },
  );
  const exited = once(child, 'exit');
  let log = '';
  child.stderr.on('data', (chunk) => (log = (log + chunk).slice(-4000)));
  onTestFailed(() => console.error(log));
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await exited;
    rmSync(folder, { recursive: true });
  });

  const send: ApiServer['send'] = async (method, path, body) => {
    const sent = request({
      ...admin,
      host: '127.0.0.1',
      port,
      method,
      path,
      headers: { 'content-type': 'application/json' },
    });
    return (await once(sent.on('error', () => undefined).end(body && JSON.stringify(body)), 'response'))[0];
  };

  const base64 = (pem: string) => Buffer.from(pem).toString('base64');
  const cluster = { server: `https://127.0.0.1:${port}`, 'certificate-authority-data': base64(admin.ca) };
  const user = { 'client-certificate-data': base64(admin.cert), 'client-key-data': base64(admin.key) };
  const kubeconfig = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'test', cluster }],
    users: [{ name: 'test', user }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace: 'default' } }],
    'current-context': 'test',
  };
  return { send, kubeconfig: file('kubeconfig', JSON.stringify(kubeconfig)) };
}
