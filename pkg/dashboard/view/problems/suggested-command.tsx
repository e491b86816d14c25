import type { Store } from '../store.ts';
import { labels } from '../labels.ts';

/** The command that mends it. It never runs by itself: the terminal types it and waits for Enter. */
export function SuggestedCommand({ store, command }: { readonly store: Store; readonly command: string }) {
  const { isNow } = store.snapshot();
  const copy = (): void => void navigator.clipboard.writeText(command);
  const run = (): void => store.update({ view: 'overview', terminal: true, typed: command });
  return (
    <div class="fix">
      <code>{command}</code>
      <span>
        <button class="plain" onClick={copy}>
          {store.t({ en: 'Copy', ko: '복사' })}
        </button>
        {isNow && store.source.transport !== undefined && (
          <button class="primary run" onClick={run}>
            {store.t({ en: 'Run it', ko: '실행' })}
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
