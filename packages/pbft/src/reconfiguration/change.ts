/** Validates configuration changes, and derives the next configuration. */
import { joinBytes, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { checkNodeId } from '@dsys/transport';
import { isQuorum } from '../authentication/certificates.ts';
import { sha256Bytes } from '../authentication/sha256.ts';
import type { Cluster } from '../cluster.ts';
import { MAX_CHANGED_CLIENTS, MAX_CLIENT_BYTES } from '../codec/limits.ts';
import { CHANGE, encodeAs } from '../codec/reconfiguration.ts';
import type { CheckedChange, ConfigurationChange, Transition } from './types.ts';

/** Checks the form of a change and fills in its defaults. Throws a `RangeError` or `TypeError` that names the field. */
export function checkChange(change: ConfigurationChange): CheckedChange {
  const {
    replaceReplica: replica = null,
    addClients = [],
    removeClients = [],
  } = resolveOptions('change', change, { replaceReplica: true, addClients: true, removeClients: true });

  if (replica !== null) {
    resolveOptions('replaceReplica', replica, { id: true, newId: true, publicKey: true });
    checkNodeId('replaceReplica.id', replica.id);
    checkNodeId('replaceReplica.newId', replica.newId ?? replica.id);
  }

  return {
    replaceReplica: replica && {
      id: replica.id,
      newId: replica.newId ?? replica.id,
      publicKey: checkKey('replaceReplica.publicKey', replica.publicKey),
    },
    addClients: checkList('addClients', addClients).map((client, i) => {
      const publicKey = checkKey(`addClients[${i}].publicKey`, client?.publicKey);
      resolveOptions(`addClients[${i}]`, client, { name: true, publicKey: true });
      return { name: checkName(`addClients[${i}].name`, client.name ?? publicKey), publicKey };
    }),
    removeClients: checkList('removeClients', removeClients).map((name, i) => checkName(`removeClients[${i}]`, name)),
  };
}

function checkKey(field: string, key: string): string {
  if (typeof key !== 'string') throw wrongType(field, 'a string', key);
  if (!/^[\da-f]{64}$/i.test(key)) throw outOfRange(field, '64 hexadecimal digits', key);
  return key.toLowerCase();
}

function checkName(field: string, name: string): string {
  if (typeof name !== 'string') throw wrongType(field, 'a string', name);
  if (name === '' || new TextEncoder().encode(name).length > MAX_CLIENT_BYTES) {
    throw outOfRange(field, `1 to ${MAX_CLIENT_BYTES} bytes of UTF-8`, name);
  }
  return name;
}

function checkList<T>(field: string, items: readonly T[]): readonly T[] {
  if (!Array.isArray(items)) throw wrongType(field, 'an array', items);
  if (items.length > MAX_CHANGED_CLIENTS) {
    throw outOfRange(field, `at most ${MAX_CHANGED_CLIENTS} clients`, items.length);
  }
  return items;
}

/** Returns the reason why a change cannot be applied to this configuration, or null if it can. */
export function problemWith({ ids, replicas, retiredKeys }: Cluster, change: CheckedChange): string | null {
  const { replaceReplica, addClients, removeClients } = change;
  const names = [...addClients.map(({ name }) => name), ...removeClients];
  if (new Set(names).size < names.length) return 'the change names a client twice';
  if (replaceReplica === null) return names.length === 0 ? 'the change is empty' : null;
  const { id, newId, publicKey } = replaceReplica;
  if (!ids.includes(id)) return `${id} is not a member; the members are ${ids.join(', ')}`;
  if (newId !== id && ids.includes(newId)) return `${newId} is already a member`;
  if (retiredKeys.includes(publicKey)) return 'the new key was retired in an earlier epoch; generate another key';
  const owner = replicas.find((each) => each.publicKey === publicKey);
  return owner === undefined ? null : `the new key must differ from the current key of ${owner.id}`;
}

/** Whether two changes are equal. */
export const isSameChange = (a: CheckedChange, b: CheckedChange): boolean =>
  encodeAs(CHANGE, a).join() === encodeAs(CHANGE, b).join();

/**
 * Returns the configuration that follows a transition. Its hash covers all earlier configurations, so that no statement
 * or approval is valid in two epochs.
 */
export function nextCluster(
  cluster: Cluster,
  { change, checkpoint }: Pick<Transition, 'change' | 'checkpoint'>,
): Cluster {
  const { replaceReplica: by, addClients, removeClients } = change;
  const replicas = cluster.replicas.map((each) =>
    each.id === by?.id ? { id: by.newId, publicKey: by.publicKey } : each,
  );
  const retired = cluster.replicas.filter(({ id }) => id === by?.id).map(({ publicKey }) => publicKey);
  const clients = new Map(cluster.clients);
  for (const { name, publicKey } of addClients) clients.set(name, publicKey);
  for (const name of removeClients) clients.set(name, null);

  return {
    ...cluster,
    replicas,
    ids: replicas.map(({ id }) => id),
    epoch: cluster.epoch + 1,
    epochMark: sha256Bytes(joinBytes([cluster.epochMark, encodeAs(CHANGE, change)])),
    start: { ...checkpoint, signatures: [] },
    clients,
    retiredKeys: [...cluster.retiredKeys, ...retired],
  };
}

/** Whether a transition can end this epoch. Its signatures must be verified separately. */
export function endsEpoch(
  cluster: Cluster,
  { epoch, change, checkpoint: { sequence }, signatures }: Transition,
): boolean {
  const isCheckpoint = sequence > (cluster.start?.sequence ?? 0) && sequence % cluster.checkpointSlots === 0;
  return (
    epoch === cluster.epoch && isCheckpoint && isQuorum(cluster, signatures) && problemWith(cluster, change) === null
  );
}
