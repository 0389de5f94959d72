import { onBeforeUnmount, onMounted } from 'vue';
import { hasProgram, readFragment, type SharedProgram } from './link.ts';

/** Calls `open` whenever the reader follows a link to a program on this page. It passes null for a damaged link. */
export function useLink(open: (shared: SharedProgram | null) => void): void {
  function readAddress(): void {
    if (hasProgram(location.hash)) open(readFragment(location.hash));
  }

  onMounted(() => {
    readAddress();
    addEventListener('hashchange', readAddress);
  });
  onBeforeUnmount(() => removeEventListener('hashchange', readAddress));
}
