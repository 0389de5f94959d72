/** Host-dependent test utilities. Programs that run outside a test runner can import `/ports` and `/certificates`. */
export { type Browser, bundleForBrowser, joinBrowser, openBrowser, shareBrowser } from './browser.ts';
export { Bundles } from './bundles.ts';
export { Authority, type CertificateOptions, type Credentials, certify } from './certificates.ts';
export { backupOf, inChunks } from './chunks.ts';
export { type DiskFault, FaultyDisk } from './disk.ts';
export { openFirefox } from './firefox.ts';
export { APISERVER, type ApiServer, startApiServer } from './kubernetes.ts';
export { type FileSystemKind, LoopDisk, MKFS, MOUNTS } from './loop-disk.ts';
export { HERE, type Node, OTHER_NODES } from './nodes.ts';
export * from './programs.ts';
export { Rack } from './rack.ts';
export { newFolder, newScratch } from './scratch.ts';
export { blockThreadPool } from './thread-pool.ts';
