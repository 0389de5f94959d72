/**
 * The Node.js counterpart of `@dsys/core/service/internal`. This is not a stable API.
 *
 * @internal
 * @module
 */
export { IO_OPTION_NAMES, startWithIo } from './custom-io.js';
export { noteFileIn } from './diagnostics/note-file.js';
export { checkAddress, defaultListenAddress } from './tcp-options.js';
export {
  checkAdmin,
  HOST_OPTION_NAMES,
  listenError,
  listenForAdmin,
  openHost,
  requiringToken,
  SUGGESTIONS,
} from './tcp-start.js';
