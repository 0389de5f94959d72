/** PBFT's row. Its keys are pinned, so a renewal is another self-signed certificate for the same key. */
import { execFileSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { SigningKey } from '@dsys/pbft/keys';
import { connect, defineService, DIRECTORY_FILES as FILES, type PbftMember, replicate } from '@dsys/pbft/service';
import { onTestFinished } from 'vitest';
import { until } from '../src/waiting.ts';
import { type Deployment, QUIET } from './every-service.ts';

const IDS = ['n1', 'n2', 'n3', 'n4'];
const DAYS = { first: 1, second: 2 };
const counter = defineService({ state: { count: 0 }, commands: { add: (state) => ++state.count } });

export async function deployPbft(): Promise<Deployment> {
  const root = newFolder('every-service-');
  function newKey(name: string): string {
    const key = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });
    mkdirSync(join(root, name));
    writeFileSync(join(root, name, FILES.key), key);
    writeFileSync(join(root, name, FILES.unused), '');
    return `${SigningKey.from(key).publicKey}`;
  }
  function issue(name: string, days: number) {
    const path = join(root, name, FILES.key);
    const cert = execFileSync('openssl', ['req', '-x509', '-key', path, '-subj', `/CN=${name}`, '-days', `${days}`]);
    return { cert, key: readFileSync(path) };
  }
  const replicaOf = async (id: string) => ({ id, address: `127.0.0.1:${await freePort()}`, publicKey: newKey(id) });
  const clients = [{ name: 'app', publicKey: newKey('app') }];
  const cluster = { name: 'shop', replicas: await Promise.all(IDS.map(replicaOf)), clients };

  let members: PbftMember[] = [];

  return {
    async revokeClient() {
      await members[0]!.node.reconfigure(members.map(({ node }) => node.approve({ removeClients: ['app'] })));
      await until('all members have reconfigured', () => members.every(({ node }) => node.history().length === 1));
    },
    credentials(role) {
      const name = role === 'client' ? 'app' : 'n1';
      return {
        first: issue(name, DAYS.first),
        second: issue(name, DAYS.second),
        invalid: issue('n2', DAYS.second),
      } as never;
    },
    async start(role, generation, telemetry = QUIET) {
      function install(name: string) {
        writeFileSync(join(root, name, FILES.certificate), issue(name, DAYS[generation]).cert);
        return { cluster, dir: join(root, name), ...(name === 'app' || name === 'n1' ? telemetry : QUIET) };
      }
      if (role === 'client') {
        const subject = await connect<typeof counter>({ ...install('app'), timeoutMs: 120_000 });
        onTestFinished(() => subject.close());
        return { subject, call: () => subject.call.add() };
      }
      members = await Promise.all(
        IDS.map((id) => replicate({ ...counter, ...install(id), accept: () => true, nodeOptions: { threads: 0 } })),
      );
      // The members together are the endpoint of a client. They make no calls themselves.
      const close = async () => void (await Promise.all(members.map((member) => member.close())));
      onTestFinished(close);
      return { subject: members[0]!, endpoint: { setCredentials() {}, close } };
    },
  };
}
