/** Host-dependent test utilities. Programs that run outside a test runner can import `/ports` and `/certificates`. */
export { type Browser, bundleForBrowser, joinBrowser, openBrowser, shareBrowser } from './browser.js';
export { Bundles } from './bundles.js';
export { Authority, type CertificateOptions, type Credentials, certify } from './certificates.js';
export { backupOf, inChunks } from './chunks.js';
export { type DiskFault, FaultyDisk } from './disk.js';
export { APISERVER, type ApiServer, startApiServer } from './kubernetes.js';
export { type FileSystemKind, LoopDisk, MKFS, MOUNTS } from './loop-disk.js';
export { HERE, type Node, OTHER_NODES } from './nodes.js';
export * from './programs.js';
export { Rack } from './rack.js';
export { newFolder, newScratch } from './scratch.js';
export { blockThreadPool } from './thread-pool.js';
