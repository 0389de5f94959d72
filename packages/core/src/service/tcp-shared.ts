/**
 * The Node.js counterpart of `@dsys/core/service/internal`. This is not a stable API.
 *
 * @internal
 * @module
 */
export { IO_OPTION_NAMES, startWithIo } from './custom-io.ts';
export { noteFileIn } from './diagnostics/note-file.ts';
export { checkAddress, defaultListenAddress } from './tcp-options.ts';
export {
  checkAdmin,
  HOST_OPTION_NAMES,
  listenError,
  listenForAdmin,
  openHost,
  requiringToken,
  SUGGESTIONS,
} from './tcp-start.ts';
