/** A ledger client. It signs its requests and does not trust any single replica. */
import { checkServerIdentity } from 'node:tls';
import type { PbftCluster } from '@dsys/pbft';
import { clientCredentials, PbftClient } from '@dsys/pbft/clients';
import { SigningKey } from '@dsys/pbft/keys';
import { openWebSocket } from '@dsys/transport/websocket';
import { WebSocket } from 'ws';
import type { Answer, Operation } from './ledger.ts';

export interface ClientSettings {
  readonly cluster: PbftCluster;
  /** The client's name, as configured on the replicas. */
  readonly name: string;
  /** The private key, in PEM format. */
  readonly signingKey: string;
  /** Client endpoint (`wss://…`) of each replica, by ID. */
  readonly doors: Readonly<Record<string, string>>;
  /** The CA that signed the replicas' certificates. */
  readonly ca: string | Uint8Array;
  /** Request timeout including retries, in milliseconds. Default 30,000. */
  readonly tryMs?: number;
}

export class LedgerClient {
  readonly client: PbftClient;

  constructor({ cluster, name, signingKey, doors, ca, tryMs = 30_000 }: ClientSettings) {
    const key = SigningKey.from(signingKey);
    const idOf = new Map(Object.entries(doors).map(([id, url]) => [url, id]));
    /** Verifies the certificate against the replica's ID instead of its host name. */
    class Socket extends WebSocket {
      constructor(url: string) {
        super(url, {
          ca,
          checkServerIdentity: (_host, certificate) => checkServerIdentity(idOf.get(url)!, certificate),
        });
      }
    }
    const peers = new Map(Object.entries(doors));
    const transport = openWebSocket({ ...clientCredentials(cluster, key, name), peers, WebSocket: Socket });
    this.client = PbftClient.open({ cluster, key, transport, timeoutMs: tryMs });
  }

  /** Throws if the outcome is unknown. The payment may then have been made, so check the balance before repeating it. */
  async ask(operation: Operation): Promise<Answer> {
    const proposed = await this.client.propose(Buffer.from(JSON.stringify(operation)));
    if (proposed.outcome === 'unknown') throw new Error(`the outcome is unknown: ${proposed.reason}`);
    if (proposed.outcome !== 'applied') return { refused: `${proposed.outcome}: ${proposed.reason}` };
    return JSON.parse(String(Buffer.from(proposed.answer))) as Answer;
  }

  close(): Promise<void> {
    return this.client.close();
  }
}
