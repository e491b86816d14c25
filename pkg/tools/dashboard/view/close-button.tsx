import { Icon } from './icon.tsx';
import type { Store } from './store.ts';
import { labels } from './labels.ts';

export function CloseButton({ store, close }: { readonly store: Store; readonly close: () => void }) {
  return (
    <button class="icon close" title={store.t(labels.close)} aria-label={store.t(labels.close)} onClick={close}>
      <Icon name="close" />
    </button>
  );
}
