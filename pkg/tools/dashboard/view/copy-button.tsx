import { useState } from 'preact/hooks';
import { labels } from './labels.ts';
import type { Store } from './store.ts';

/** Copies a text to the clipboard. Browsers only have one in secure contexts, so it is hidden elsewhere. */
export function CopyButton({ store, text }: { readonly store: Store; readonly text: string }) {
  const [copied, setCopied] = useState<string | undefined>(undefined);
  if (!isSecureContext) return null;
  const copy = (): void =>
    void navigator.clipboard.writeText(text).then(
      () => setCopied(text),
      () => setCopied(undefined),
    );
  return (
    <button class="plain" onClick={copy}>
      {store.t(copied === text ? { en: 'Copied', ko: '복사됨' } : labels.copy)}
    </button>
  );
}
