/** Disk fault injection for one child process, through a preloaded library (`disk.c`) that reads a control file. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

let shim: Uint8Array | null = null;

/** Builds the library, once per process. */
function buildShim(): Uint8Array {
  if (shim !== null) return shim;
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shim-'));
  const [source, library] = [fileURLToPath(new URL('disk.c', import.meta.url)), join(folder.path, 'faulty.so')];
  execFileSync('gcc', ['-shared', '-fPIC', '-O1', '-o', library, source, '-ldl']);
  shim = readFileSync(library);
  return shim;
}

export type DiskFault = 'ok' | 'eio' | 'hang' | 'full' | `slow ${number}`;

export class FaultyDisk {
  /** For the child's environment. */
  readonly env: Readonly<Record<'LD_PRELOAD' | 'FAULTY_MODE' | 'FAULTY_TALLY', string>>;

  /** `folder` holds the library and control files, and can be shared. `name` identifies this disk. */
  constructor(folder: string, name: string) {
    const library = join(folder, 'faulty.so');
    mkdirSync(folder, { recursive: true });
    if (!existsSync(library)) writeFileSync(library, buildShim());
    this.env = {
      LD_PRELOAD: library,
      FAULTY_MODE: join(folder, `${name}.mode`),
      FAULTY_TALLY: join(folder, `${name}.tally`),
    };
    this.set('ok');
  }

  /** Sets the current fault, and releases hung operations. */
  set(fault: DiskFault): void {
    // Rename, so that the child never reads a partial file.
    writeFileSync(`${this.env.FAULTY_MODE}.next`, fault);
    renameSync(`${this.env.FAULTY_MODE}.next`, this.env.FAULTY_MODE);
  }

  /** How many durable writes and syncs have failed or hung. */
  get struck(): number {
    return existsSync(this.env.FAULTY_TALLY) ? readFileSync(this.env.FAULTY_TALLY).length : 0;
  }
}
