import type { Problem } from '../../../diagnosis/problems.ts';
import { CopyButton } from '../copy-button.tsx';
import type { Store } from '../store.ts';
import { labels } from '../labels.ts';

/** Shows a suggested command. It never runs automatically: the terminal waits for Enter. */
function SuggestedCommand({ store, command }: { readonly store: Store; readonly command: string }) {
  const { isNow } = store.snapshot();
  const run = (): void => store.update({ terminal: true, typed: command });
  return (
    <div class="fix">
      <code>{command.split(' ').flatMap((word, index) => [index > 0 && ' ', <i>{word}</i>])}</code>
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

const headings = [
  ['command', { en: 'Fix', ko: '해결 방법' }],
  ['suggestion', { en: 'Possible fix: review it first', ko: '가능한 해결 방법: 먼저 검토하세요' }],
  ['nextStep', { en: 'Next step', ko: '다음 단계' }],
] as const;

/** Shows the commands of a problem, the most certain one first. */
export function SuggestedCommands({ store, problem }: { readonly store: Store; readonly problem: Problem }) {
  return (
    <>
      {headings.map(([field, heading]) => {
        const command = problem[field];
        return (
          command !== undefined && (
            <section key={field}>
              <h2>{store.t(heading)}</h2>
              <SuggestedCommand store={store} command={command} />
            </section>
          )
        );
      })}
    </>
  );
}
