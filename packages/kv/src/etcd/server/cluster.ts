/**
 * etcd's Cluster service. A member's name is its node ID, and its one peer URL is `http://` followed by its address.
 * Client URLs are in the store's metadata.
 */
import { isError } from '@dsys/codec';
import { type MemberInfo, NotApplied, OutcomeUnknown } from '@dsys/core/service';
import type { KvMember } from '../../driver/kv-member.ts';
import { etcdError, GrpcError, Status } from '../grpc/index.ts';
import type { MessageInit } from '../proto/index.ts';
import type { Call, Handlers, ServerContext } from './handlers.ts';

const CLIENT_URLS = 'client-urls/';
const clientUrlsItem = (memberId: bigint): string => CLIENT_URLS + memberId.toString(16);

const PUBLISH_RETRY_MS = 1_000;

/**
 * Makes a member's client URLs known to the others, and drops those of former members. A member that has diverged does
 * that after its repair, because its server must start and report the problem.
 */
export async function publishClientUrls(member: KvMember, urls: readonly string[]): Promise<void> {
  try {
    await storeClientUrls(member, urls);
  } catch (error) {
    const isRefusal = error instanceof NotApplied || error instanceof OutcomeUnknown;
    if (!isRefusal || error.code !== 'diverged') throw error;
    setTimeout(() => publishClientUrls(member, urls).catch(() => undefined), PUBLISH_RETRY_MS).unref();
  }
}

async function storeClientUrls(member: KvMember, urls: readonly string[]): Promise<void> {
  const { backend } = member;
  const [name, value] = [clientUrlsItem(member.memberId), JSON.stringify(urls)];
  if (backend.metadata().get(name) === value) return;
  // The items are read before the members, so that the item of a member that is just joining cannot look stale.
  const published = [...backend.metadata().keys()].filter((each) => each.startsWith(CLIENT_URLS));
  const current = (await member.members.list()).map((each) => clientUrlsItem(member.memberIdOf(each)));
  for (const stale of published) if (!current.includes(stale)) await backend.setMetadata(stale, null);
  await backend.setMetadata(name, value);
}

/** A `Call` has further properties, which the methods of a member reject. */
export const optionsOf = ({
  timeoutMs,
  signal,
}: Call): { readonly timeoutMs?: number; readonly signal: AbortSignal } =>
  timeoutMs === undefined ? { signal } : { timeoutMs, signal };

const isLearner = ({ state, asLearner }: MemberInfo): boolean => state === 'learner' || asLearner === true;

export function clusterHandlers(context: ServerContext): Handlers {
  const { member } = context;
  const { members } = member;

  /** A removal that times out stays pending. The wait ends before the client's deadline, so that the client learns why. */
  async function remove(id: string, { timeoutMs, signal }: Call): Promise<void> {
    try {
      await members.remove(id, { signal, ...(timeoutMs !== undefined && { timeoutMs: Math.ceil(0.9 * timeoutMs) }) });
    } catch (error) {
      if (!(error instanceof OutcomeUnknown) || error.code !== 'timeout') throw error;
      if (!(await localList()).some((each) => each.id === id && each.state === 'leaving')) throw error;
      const { status, message } = etcdError('timeout');
      // The client's own error already says that the outcome is unknown.
      const detail = error.message.replace('. The command may or may not be applied.', '');
      throw new GrpcError(status, `${message}. ${detail}`);
    }
  }

  function describe(info: MemberInfo): MessageInit<'Member'> {
    const ID = member.memberIdOf(info);
    const known = { ID, peerURLs: [`http://${info.address}`], isLearner: isLearner(info) };
    // Clients recognize a member that has not started by its empty name.
    if (info.state === 'invited') return known;
    const published = JSON.parse(member.backend.metadata().get(clientUrlsItem(ID)) ?? '[]') as string[];
    return { ...known, name: info.id, clientURLs: info.id === member.id ? [...context.clientUrls] : published };
  }

  const listed = (all: readonly MemberInfo[]): MessageInit<'MemberListResponse'> => ({
    header: context.header(0),
    members: all.map(describe),
  });

  const localList = (): Promise<MemberInfo[]> => members.list({ stale: true });

  async function find(ID: bigint, call: Call): Promise<{ readonly target: MemberInfo; readonly others: MemberInfo[] }> {
    const all = await members.list(optionsOf(call));
    const target = all.find((each) => member.memberIdOf(each) === ID);
    if (target === undefined) throw etcdError('member-not-found');
    return { target, others: all.filter((each) => each !== target) };
  }

  /** Adding a voter again cancels its pending removal. If the removal proceeds, the address is still in use. */
  async function cancelRemoval(leaving: MemberInfo, call: Call): Promise<MessageInit<'MemberAddResponse'>> {
    await members.add(leaving.id, leaving.address, optionsOf(call)).catch((error: unknown) => {
      throw isRejection(error) ? etcdError('peer-url-exists') : error;
    });

    // If the removal has just completed, the member is now invited.
    const all = await localList();
    return { ...listed(all), member: describe(all.find(({ id }) => id === leaving.id) ?? leaving) };
  }

  return {
    MemberList: async ({ linearizable }, call) =>
      listed(await (linearizable ? members.list(optionsOf(call)) : localList())),

    async MemberAdd({ peerURLs, isLearner: learner }, call) {
      const address = addressOf(peerURLs);
      const all = await members.list(optionsOf(call));
      const leaving = all.find((each) => each.address === address && each.state === 'leaving');
      if (leaving !== undefined && !learner) return cancelRemoval(leaving, call);

      checkUnused(address, all);
      const invitedAs = await members.invite(address, { ...optionsOf(call), learner }).catch(rethrow);
      const added = describe({ id: invitedAs, address, state: 'invited', isLeader: false });
      return { ...listed(await localList()), member: { ...added, isLearner: learner } };
    },

    async MemberPromote({ ID }, call) {
      const { target } = await find(ID, call);
      if (!isLearner(target)) throw etcdError('not-learner');
      await members.promote(target.id, optionsOf(call)).catch((error: unknown) => {
        throw isRejection(error) ? etcdError('learner-not-ready') : error;
      });
      return listed(await localList());
    },

    async MemberUpdate({ ID, peerURLs }, call) {
      const address = addressOf(peerURLs);
      const { target, others } = await find(ID, call);
      checkUnused(address, others);
      await members.update(target.id, address, optionsOf(call)).catch(rethrow);
      return listed(await localList());
    },

    async MemberRemove({ ID }, call) {
      const { target, others } = await find(ID, call);
      if (!others.some(({ state }) => state === 'voter')) throw etcdError('not-enough-started');
      await remove(target.id, call).catch(rethrow);
      // This member may have removed itself, and then has no newer list.
      return listed(others);
    },
  };
}

/** Either scheme is accepted. The members' own options decide whether they use TLS. */
function addressOf(peerUrls: readonly string[]): string {
  const addresses = peerUrls.map((url) =>
    /^https?:\/\/([\w.-]{1,240}|\[[\da-f:.]{2,45}\]):(\d{1,5})$/i.exec(url.trim()),
  );
  if (addresses.length === 0 || addresses.includes(null)) throw etcdError('bad-member-urls');
  if (addresses.length > 1) {
    throw new GrpcError(Status.INVALID_ARGUMENT, `A member has one peer URL, but ${addresses.length} were given.`);
  }
  return `${addresses[0]![1]}:${addresses[0]![2]}`;
}

function checkUnused(address: string, others: readonly MemberInfo[]): void {
  if (others.some((other) => other.address === address)) throw etcdError('peer-url-exists');
}

const isRejection = (error: unknown): error is NotApplied => error instanceof NotApplied && error.code === 'rejected';

/** Reports the refusals for which etcd has no text, such as an address that would need TLS. */
export function rethrow(error: unknown): never {
  if (isRejection(error)) throw new GrpcError(Status.FAILED_PRECONDITION, error.message);
  if (isError(error) && (error as { readonly code?: unknown }).code === 'bad-option') {
    throw new GrpcError(Status.INVALID_ARGUMENT, error.message);
  }
  throw error;
}
