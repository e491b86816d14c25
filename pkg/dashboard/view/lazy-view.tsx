import type { FunctionComponent } from 'preact';
import type { Page } from './store.ts';
import { rich } from './rich-text.tsx';

type View = FunctionComponent<{ readonly page: Page }>;

/** A view whose script is fetched when somebody first opens it. */
export function lazyView(fetchView: () => Promise<View>): View {
  let state: 'absent' | 'coming' | 'failed' = 'absent';
  let Loaded: View | undefined;
  return function LazyView({ page }) {
    if (Loaded !== undefined) return <Loaded page={page} />;
    if (state === 'absent') {
      state = 'coming';
      fetchView()
        .then(
          (view) => {
            Loaded = view;
          },
          () => {
            state = 'failed';
          },
        )
        .finally(() => page.changed());
    }
    const failed = { en: 'This view could not be loaded.', ko: '이 화면을 불러오지 못했습니다.' };
    const retry = (): void => {
      state = 'absent';
      page.changed();
    };
    return state === 'failed' ? (
      <div class="calm">
        <p>{rich(page.say(failed))}</p>
        <button class="primary" onClick={retry}>
          {page.say({ en: 'Try again', ko: '다시 시도' })}
        </button>
      </div>
    ) : (
      <div aria-busy="true" />
    );
  };
}
