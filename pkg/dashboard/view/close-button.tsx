import { Icon } from './icon.tsx';
import type { Page } from './store.ts';
import { words } from './labels.ts';

export function CloseButton({ page, close }: { readonly page: Page; readonly close: () => void }) {
  return (
    <button class="icon close" title={page.say(words.close)} aria-label={page.say(words.close)} onClick={close}>
      <Icon name="close" />
    </button>
  );
}
