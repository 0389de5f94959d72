/**
 * Collects the status of all members from one or more endpoints. Each other member is queried in two ways at once:
 *
 * - Through an endpoint, which works even if this machine cannot reach the member, or it serves no etcd endpoint.
 * - At its advertised client URL, which also works with etcd, and if the endpoints are cut off.
 */
import { connectKv, type EtcdClient, type EtcdMember, type MemberStatus } from '@dsys/kv/etcd-client';
import type { ClientSettings } from './connection.ts';

export type Reading = { readonly url: string } & (
  | { readonly status: MemberStatus }
  | { readonly status: null; readonly problem: string; readonly member: EtcdMember | undefined }
);

export interface Survey {
  readonly members: readonly EtcdMember[];
  /** One reading per endpoint that the user has listed. */
  readonly listed: readonly Reading[];
  readonly others: readonly Reading[];
}

/** A member that is down must not delay a script that checks a healthy one by the whole timeout. */
const TIMEOUT_SHARE = 0.25;

/** @param known - The members of the previous survey, for when no endpoint responds. */
export async function collectStatuses(
  kv: EtcdClient,
  settings: ClientSettings,
  known: readonly EtcdMember[],
): Promise<Survey> {
  const endpoints = await kv.status();
  const relay = endpoints.find(({ status }) => status !== undefined)?.endpoint;
  const members = relay === undefined ? known : await kv.members().catch(() => known);
  const listed = endpoints.map(({ endpoint: url, status, error }): Reading => {
    if (status !== undefined) return { url, status };
    const [member, ...further] = members.filter(({ clientUrls }) => clientUrls.includes(url));
    return { url, status: null, problem: error.message, member: further.length === 0 ? member : undefined };
  });
  const listedIds = listed.map((each) => (each.status === null ? each.member?.id : each.status.memberId));
  const timeoutMs = Math.ceil(settings.timeoutMs * TIMEOUT_SHARE);

  async function read(member: EtcdMember): Promise<Reading> {
    const url = member.clientUrls[0] ?? '';
    if (member.name === '') return { url, member, status: null, problem: 'it was added, but has not started' };

    const done = new AbortController();
    const call = { timeoutMs, signal: AbortSignal.any([settings.signal, done.signal]) };
    const urls = member.clientUrls.filter((each) => mayDial(each, relay ?? listed[0]!.url));
    const attempts = urls.map((each) => statusAt({ ...settings, ...call, endpoints: each }));
    if (relay !== undefined) attempts.push(kv.statusThrough(relay, member.id, call));

    try {
      return { url, status: await Promise.any(attempts.map(async (attempt) => checkSender(await attempt, member))) };
    } catch {
      const routes = [...(relay === undefined ? [] : [`through ${relay}`]), ...urls.map((each) => `at ${each}`)];
      return { url, member, status: null, problem: `UNREACHABLE ${routes.join(' and ')}` };
    } finally {
      done.abort();
    }
  }

  return { members, listed, others: await Promise.all(members.filter(({ id }) => !listedIds.includes(id)).map(read)) };
}

/** The credentials go neither over plaintext in place of TLS, nor to this machine in place of a remote member's. */
export function mayDial(advertised: string, listed: string): boolean {
  const isLocal = (url: string): boolean =>
    /^(?:localhost|127\.[\d.]+|0\.0\.0\.0|\[::1?\])$/.test(new URL(url).hostname);
  if (!URL.canParse(advertised) || new URL(advertised).protocol !== new URL(listed).protocol) return false;
  return isLocal(listed) || !isLocal(advertised);
}

async function statusAt(settings: ClientSettings): Promise<MemberStatus> {
  // The first connection has already logged any warning about the credentials.
  const kv = await connectKv({ ...settings, log: () => undefined });
  try {
    const { status, error } = (await kv.status({ signal: settings.signal }))[0]!;
    if (status === undefined) throw error;
    return status;
  } finally {
    await kv.close();
  }
}

/** A server that cannot relay responds for itself, and members on different machines can advertise the same URL. */
function checkSender(status: MemberStatus, { id }: EtcdMember): MemberStatus {
  if (status.memberId !== id) throw new Error('another member responded');
  return status;
}
