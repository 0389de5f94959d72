import { library } from '../../tsup.base.ts';

// The target of the export condition `browser`.
export default library({ browser: 'src/browser.ts' });
