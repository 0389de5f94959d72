/** Validates the options of a cluster before anything is started. */
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { ClusterOptions, ExternalNodeOptions, LinkFaults, NodeOptions, ProgressOptions } from './cluster-types.ts';
import { requireFunctions, requireIntegers, requireNumbers, requireOneOf } from './validation.ts';

const CLUSTER: OptionNames<ClusterOptions> = {
  nodes: true,
  ports: true,
  proxyPorts: true,
  readyTimeoutMs: true,
  onProgress: true,
  signal: true,
};
const NODE: OptionNames<NodeOptions> = {
  command: true,
  env: true,
  ready: true,
  after: true,
  autoStart: true,
  user: true,
};
const LINK: OptionNames<LinkFaults> = { cut: true, delayMs: true, bytesPerSecond: true, resetRate: true };

export function checkClusterOptions(options: ClusterOptions<string, string>): void {
  const { nodes, ports = [], readyTimeoutMs } = resolveOptions('cluster', options, CLUSTER);
  checkProgressOptions(options);
  requireOneOf({ proxyPorts: options.proxyPorts ?? 'shared' }, ['shared', 'per-caller']);
  if (readyTimeoutMs !== undefined) requireNumbers({ readyTimeoutMs }, 1);

  if (!Array.isArray(ports) || ports.some((name) => typeof name !== 'string')) {
    throw wrongType('ports', 'an array of names', ports);
  }
  if (typeof nodes !== 'object' || Array.isArray(nodes) || Object.keys(nodes ?? {}).length === 0) {
    throw wrongType('nodes', 'an object with at least one node', nodes);
  }

  const started: string[] = [];
  for (const [id, node] of Object.entries(nodes)) {
    checkNode(id, node, started);
    if ('external' in node || node.autoStart !== false) started.push(id);
  }
}

function checkNode(
  id: string,
  node: NodeOptions<string, string> | ExternalNodeOptions<string>,
  started: readonly string[],
): void {
  if (!/^[\w-]{1,64}$/.test(id) || id === 'client') {
    throw outOfRange('a node ID', '1 to 64 letters, digits, "_" or "-", and not "client"', id);
  }

  const at = `nodes.${id}`;
  if (typeof node !== 'object' || node === null) throw wrongType(at, 'an object with a command', node);
  if ('external' in node) return checkExternalNode(at, node);

  const { command, env, ready, after = [], autoStart = true, user } = resolveOptions(at, node, NODE);
  requireFunctions({ [`${at}.command`]: command });
  requireOneOf({ [`${at}.autoStart`]: autoStart }, [true, false]);
  if (env !== undefined) requireFunctions({ [`${at}.env`]: env });
  if (user !== undefined) {
    requireIntegers({ [`${at}.user.uid`]: user?.uid, [`${at}.user.gid`]: user?.gid }, 0);
    resolveOptions(`${at}.user`, user, { uid: true, gid: true });
  }

  if (ready !== undefined && typeof ready !== 'function' && typeof ready?.test !== 'function') {
    throw wrongType(`${at}.ready`, 'a RegExp or a function', ready);
  }
  if (!Array.isArray(after)) throw wrongType(`${at}.after`, 'an array of node IDs', after);

  for (const other of after) {
    if (!started.includes(other)) throw outOfRange(`${at}.after`, 'earlier nodes that start with the cluster', other);
  }
}

function checkExternalNode(at: string, node: ExternalNodeOptions<string>): void {
  const { external, ready } = resolveOptions(at, node, { external: true, ready: true });
  if (typeof external !== 'object') throw wrongType(`${at}.external`, 'an object with a port', external);
  const names = { port: true, stop: true, start: true } as const;
  const { stop, start } = resolveOptions(`${at}.external`, external, names);
  if (ready !== undefined) requireFunctions({ [`${at}.ready`]: ready });
  if (stop !== undefined) requireFunctions({ [`${at}.external.stop`]: stop });
  if (stop !== undefined || start !== undefined) requireFunctions({ [`${at}.external.start`]: start });
}

export function checkProgressOptions({ onProgress, signal }: ProgressOptions): void {
  if (onProgress !== undefined) requireFunctions({ onProgress });
  if (signal !== undefined && typeof signal?.aborted !== 'boolean') throw wrongType('signal', 'an AbortSignal', signal);
}

export function checkLinkFaults(faults: LinkFaults): void {
  const { cut = null, delayMs = 0, bytesPerSecond, resetRate = 0 } = resolveOptions('link', faults, LINK);
  requireOneOf({ cut }, ['hold', 'drop', null]);
  requireNumbers({ delayMs }, 0);
  requireNumbers({ resetRate }, 0, 1);
  if (bytesPerSecond !== undefined) requireNumbers({ bytesPerSecond }, 1, Number.POSITIVE_INFINITY);
}
