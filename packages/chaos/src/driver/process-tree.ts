/**
 * Finds and signals the descendants of a node. A process group is not enough, because PostgreSQL's backends and all
 * daemons leave theirs. On Linux, a process belongs to a node if it is in the node's session, has inherited the node's
 * marker file as descriptor 3, belonged to it in the previous search, or is a child of such a process. Only descendants
 * can meet these conditions, so no other process is signalled. Without `/proc`, `ps` lists the processes: the process
 * group then replaces the session, and there is no marker.
 *
 * The watchdog runs the source text of these functions. They may refer only to each other and to globals.
 */
import type * as ChildProcess from 'node:child_process';
import type * as FileSystem from 'node:fs';

/** The process that was spawned for a node, as the leader of a new session. */
export interface Root {
  readonly pid: number;
  /** The path of a file that was deleted once this process had inherited it. */
  readonly marker: string;
  /** The processes of the previous search, each as its PID and start time, because PIDs are reused. */
  known: string[];
}

/** The modules that these functions need. */
export interface Host {
  readonly fs: typeof FileSystem;
  readonly childProcess: typeof ChildProcess;
}

interface Row {
  readonly pid: number;
  readonly parent: number;
  readonly session: number;
  readonly identity: string;
  readonly isZombie: boolean;
  marker?: string;
}

export function hasProc(fs: typeof FileSystem): boolean {
  return process.platform === 'linux' && fs.existsSync('/proc/self/stat');
}

/** Lists all processes with the BSD keywords of ps(1): https://keith.github.io/xcode-man-pages/ps.1.html. */
export function psTable({ childProcess }: Host): Row[] {
  if (process.platform === 'win32') return [];

  const columns = ['pid=', 'ppid=', 'pgid=', 'state=', 'lstart='].flatMap((column) => ['-o', column]);
  const { stdout } = childProcess.spawnSync('ps', ['-A', ...columns], { encoding: 'utf8' });
  return [...(stdout ?? '').matchAll(/^ *(\d+) +(\d+) +(\d+) +(\S)\S* +(.*\S)/gm)].map(
    ([, pid, parent, group, state, start]) => ({
      pid: Number(pid),
      parent: Number(parent),
      session: Number(group),
      identity: `${pid} ${start}`,
      isZombie: state === 'Z',
    }),
  );
}

export function processTable(host: Host): Row[] {
  const { fs } = host;
  if (!hasProc(fs)) return psTable(host);

  const table: Row[] = [];
  for (const name of fs.readdirSync('/proc')) {
    if (!/^\d+$/.test(name)) continue;

    try {
      // The format is `pid (name) state parent group session …`, with the start time in field 22. The name may contain parentheses.
      const stat = fs.readFileSync(`/proc/${name}/stat`, 'utf8');
      const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
      const [state, parent, , session] = fields;
      const identity = `${name} ${fields[19]}`;
      if (session === '0') continue; // Kernel threads have no session.
      const isZombie = state === 'Z';
      const row: Row = { pid: Number(name), parent: Number(parent), session: Number(session), identity, isZombie };
      table.push(row);
      row.marker = fs.readlinkSync(`/proc/${name}/fd/3`);
    } catch {
      // The process has exited, has no such descriptor, or belongs to another user.
    }
  }

  return table;
}

/** Returns the PIDs of the processes of each root, and updates `known`. */
export function processTrees(table: readonly Row[], roots: readonly Root[]): Set<number>[] {
  return roots.map((root) => {
    const members = table.filter(
      (row) =>
        row.session === root.pid || row.marker === `${root.marker} (deleted)` || root.known.includes(row.identity),
    );
    const tree = new Set(members.map((row) => row.pid));
    for (const pid of tree) for (const row of table) if (row.parent === pid) tree.add(row.pid);
    root.known = table.filter((row) => tree.has(row.pid)).map((row) => row.identity);
    return tree;
  });
}

/** Signals all processes of a root, and returns the PIDs that it found. */
export function signalTree(host: Host, root: Root, signal: NodeJS.Signals): number[] {
  const group = process.platform === 'win32' ? root.pid : -root.pid;
  const stopped = new Set<number>();

  // Stop them all first, so that none forks or loses its parent between the search and the signal.
  for (let found = [group, ...listedDescendants(host.fs, root.pid)]; found.length > 0;) {
    for (const pid of found) {
      trySignal(pid, 'SIGSTOP');
      stopped.add(pid);
    }
    found = [...processTrees(processTable(host), [root])[0]!].filter((pid) => !stopped.has(pid));
  }

  return [...stopped].filter((pid) => trySignal(pid, signal) && pid !== group);
}

/**
 * Returns the descendants of a process's main thread. This is incomplete, but much faster than a search, during which
 * a database's background writer could flush the data that a crash should lose.
 */
export function listedDescendants(fs: typeof FileSystem, pid: number): number[] {
  try {
    const children = fs.readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
    return children.map(Number).flatMap((child) => [child, ...listedDescendants(fs, child)]);
  } catch {
    return []; // The process has exited, or the system has no such file.
  }
}

export function trySignal(pid: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false; // The process has exited.
  }
}
