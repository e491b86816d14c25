import type { Page } from '../store.ts';
import { words } from '../labels.ts';

/** The command that mends it. It never runs by itself: the terminal types it and waits for Enter. */
export function Mend({ page, command }: { readonly page: Page; readonly command: string }) {
  const { isNow } = page.moment();
  const copy = (): void => void navigator.clipboard.writeText(command);
  const run = (): void => page.choose({ view: 'stage', terminal: true, typed: command });
  return (
    <div class="fix">
      <code>{command}</code>
      <span>
        <button class="plain" onClick={copy}>
          {page.say({ en: 'Copy', ko: '복사' })}
        </button>
        {isNow && page.source.transport !== undefined && (
          <button class="primary run" onClick={run}>
            {page.say({ en: 'Run it', ko: '실행' })}
          </button>
        )}
        {!isNow && (
          <button class="primary" onClick={() => page.choose({ time: undefined, playing: false })}>
            {page.say(words.backToNow)}
          </button>
        )}
      </span>
    </div>
  );
}
