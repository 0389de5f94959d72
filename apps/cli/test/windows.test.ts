import { dirname, join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { syncFolder } from '../src/shared/file.ts';
import { file } from './dsys.ts';

test('on Windows, syncFolder does not open the directory', async () => {
  const missing = join(dirname(file('there', '')), 'not-there');
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('linux');
  onTestFinished(() => platform.mockRestore());
  await expect(syncFolder(missing)).rejects.toMatchObject({ code: 'ENOENT' });
  platform.mockReturnValue('win32');
  await expect(syncFolder(missing)).resolves.toBeUndefined();
});
