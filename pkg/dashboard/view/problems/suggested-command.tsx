import { CopyButton } from '../copy-button.tsx';
import type { Store } from '../store.ts';
import { labels } from '../labels.ts';

/** Shows a suggested command. It never runs automatically: the terminal waits for Enter. */
export function SuggestedCommand({ store, command }: { readonly store: Store; readonly command: string }) {
  const { isNow } = store.snapshot();
  const run = (): void => store.update({ terminal: true, typed: command });
  return (
    <div class="fix">
      <code>{command}</code>
      <span>
        <CopyButton store={store} text={command} />
        {isNow && store.source.transport !== undefined && (
          <button class="primary run" onClick={run}>
            {store.t({ en: 'Open in terminal', ko: '터미널에서 열기' })}
          </button>
        )}
        {!isNow && (
          <button class="primary" onClick={() => store.update({ time: undefined, playing: false })}>
            {store.t(labels.backToNow)}
          </button>
        )}
      </span>
    </div>
  );
}
