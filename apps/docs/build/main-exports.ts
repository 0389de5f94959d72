/** The exports that a package's front page and sidebar lead with. */
import type { DeclarationReflection } from 'typedoc';

/** By package, most important first. An export of a subpath is written `subpath/name`. */
export const MAIN_EXPORTS: Readonly<Record<string, readonly string[]>> = {
  bloom: ['BloomFilter', 'ScalableBloomFilter', 'RotatingBloomFilter', 'CountingBloomFilter', 'BinaryFuseFilter'],
  chaos: ['experiment', 'cluster', 'record', 'randomFaults', 'registerWorkload'],
  check: ['linearizable', 'checkTransactions', 'explore', 'sequentiallyConsistent', 'sessionGuarantees'],
  cms: ['CountMinSketch', 'TopK', 'WindowedCountMin', 'ConservativeCountMin', 'DyadicCountMin'],
  codec: ['ByteWriter', 'ByteReader', 'openEnvelope', 'testing/checkCodec'],
  core: ['Protocol', 'driver/startDriver', 'driver/Driver', 'driver/LogNode', 'testing/protocolCases'],
  generals: ['run', 'exploreAll', 'oralMessages', 'signedMessages', 'phaseKing', 'benOr'],
  hash: ['hash', 'xxh64', 'xxh32', 'crc32', 'stream/xxh64Stream'],
  hashring: ['Ring', 'pool/openPool', 'diff', 'bounded', 'Rendezvous', 'Maglev', 'Jump'],
  hll: ['HyperLogLog', 'UltraLogLog', 'intersection', 'redis/RedisHyperLogLog'],
  kv: [
    'openKv',
    'Kv',
    'etcd-client/connectKv',
    'etcd-server/serveEtcd',
    'distribute/distribute',
    'testing/testKvCluster',
  ],
  paxos: [
    'service/replicate',
    'service/connect',
    'service-testing/testCluster',
    'driver/MultiPaxosNode',
    'driver/CasRegister',
    'driver/PaxosNode',
  ],
  pbft: [
    'service/replicate',
    'service/connect',
    'service-testing/testCluster',
    'driver/PbftNode',
    'clients/PbftClient',
  ],
  quorum: ['service/openQuorum', 'service-testing/testCluster', 'driver/QuorumNode'],
  raft: [
    'service/replicate',
    'service/Service',
    'service/connect',
    'service/defineService',
    'service-testing/testCluster',
    'shards/replicateShard',
    'driver/RaftNode',
  ],
  sim: ['simulateService', 'simulate', 'simulateSeeds', 'replay', 'shrink', 'World'],
  theorems: ['classify', 'gilbertLynch', 'checkConsensus', 'valency', 'lasso'],
  transport: [
    'Transport',
    'tcp/openTcp',
    'websocket/openWebSocket',
    'nats/openNats',
    'memoryNetwork',
    'requestReply',
    'multiplex',
  ],
  wal: ['file/openLog', 'Storage', 'openMemory', 'file/inspectLog', 'testing/storageCases'],
};

/** Returns the main exports of all entry points of a package. A new package has none until it is listed. */
export function mainExports(pkg: DeclarationReflection): DeclarationReflection[] {
  return (MAIN_EXPORTS[pkg.name.replace('@dsys/', '')] ?? []).map((path) => {
    const symbol = pkg.getChildByName(path.split('/'));
    if (!symbol?.isDeclaration()) throw new Error(`${pkg.name} does not export ${path}; correct build/main-exports.ts`);
    return symbol;
  });
}

/** Returns whether a URL of the site is on the page of a main export. */
export function isOfMainExport(url: string): boolean {
  const [, pkg = '', subpath, name] = /^\/reference\/([^/]+)\/(.*?)\w+\/(\w+)\.html/.exec(url) ?? [];
  return MAIN_EXPORTS[pkg]?.includes(`${subpath}${name}`) ?? false;
}
