/**
 * The command `dsys` as a function: `main(argv, io)` runs a call in this process and returns its exit code. It is for
 * tests and for programs that include the commands. In a shell, call `dsys`.
 */

export { main } from './main.ts';
export { EXIT } from './shared/exit.ts';
export type { Io, OutputStream } from './shared/io.ts';
