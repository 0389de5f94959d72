/** A client without retries or interpretation, which records what a server sends. */
import { systemClock } from '@dsys/core/driver';
import { Call, encodeRequest } from '../../src/etcd/client/call.ts';
import { Connection } from '../../src/etcd/client/connection.ts';
import type { Failure } from '../../src/etcd/client/failure.ts';
import { clientSettingsOf } from '../../src/etcd/client/options.ts';
import type { Message, MessageInit, MethodName, RequestInitOf, ResponseOf } from '../../src/etcd/proto/index.ts';

export type Refusal = { refusal: { code: number; message: string } };

/** What a watch has received since it was last compared. */
export interface WatchLog {
  readonly events: Message<'Event'>[];
  /** The response that ended it. */
  end?: Message<'WatchResponse'>;
  lastRevision: number;
}

const SETTINGS = { isRepeatable: false, requiresLeader: false, token: null };

export class WireClient {
  /** By watch ID. */
  readonly logs = new Map<bigint, WatchLog>();
  /** The revisions whose events were spread over several responses, or arrived out of order. */
  readonly splitRevisions: number[] = [];
  readonly #connection: Connection;
  readonly #watch: Call<'Watch'>;
  #onCreated: (response: Message<'WatchResponse'>) => void = () => undefined;

  private constructor(connection: Connection) {
    this.#connection = connection;
    this.#watch = new Call(connection, 'Watch', SETTINGS);
    // It ends with an error when the connection closes. An earlier end shows as missing events.
    this.#receive().catch(() => undefined);
  }

  static async connect(url: string): Promise<WireClient> {
    const settings = clientSettingsOf({ endpoints: url });
    const connection = new Connection(settings.endpoints[0]!, settings, systemClock(), () => undefined);
    await connection.ready;
    return new WireClient(connection);
  }

  call<M extends MethodName>(method: M, message: RequestInitOf<M>): Promise<ResponseOf<M> | Refusal> {
    return new Call(this.#connection, method, SETTINGS)
      .exchange(encodeRequest(method, message))
      .catch((failure: Failure) => {
        return { refusal: { code: failure.status?.status ?? -1, message: (failure.status ?? failure).message } };
      });
  }

  createWatch(create_request: MessageInit<'WatchCreateRequest'>): Promise<Message<'WatchResponse'>> {
    this.#watch.send(encodeRequest('Watch', { create_request }));
    return new Promise((resolve) => {
      this.#onCreated = resolve;
    });
  }

  cancelWatch(watch_id: bigint): void {
    this.#watch.send(encodeRequest('Watch', { cancel_request: { watch_id } }));
  }

  close(): void {
    this.#connection.destroy('the test has ended');
  }

  async #receive(): Promise<void> {
    for (let response = await this.#watch.next(); response !== null; response = await this.#watch.next()) {
      const { watch_id, created, canceled, events } = response;
      if (created && !canceled) this.logs.set(watch_id, { events: [], lastRevision: 0 });
      if (created) this.#onCreated(response);
      const log = this.logs.get(watch_id);
      if (log === undefined || created) continue;
      // etcd can confirm a cancellation twice.
      if (canceled) log.end ??= response;
      if (events.length === 0) continue;
      // No response of a run is large enough to be fragmented.
      if (events[0]!.kv!.mod_revision <= log.lastRevision) this.splitRevisions.push(log.lastRevision);
      log.lastRevision = events.at(-1)!.kv!.mod_revision;
      log.events.push(...events);
    }
  }
}
