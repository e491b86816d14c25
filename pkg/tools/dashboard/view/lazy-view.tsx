import type { FunctionComponent } from 'preact';
import { useEffect, useErrorBoundary } from 'preact/hooks';
import type { Store } from './store.ts';
import { richText } from './rich-text.tsx';

type View = FunctionComponent<{ readonly store: Store }>;

/** Shows an error in place of a view that throws, for example on a malformed object, so that the rest keeps working. */
function Guarded({ store, View }: { readonly store: Store; readonly View: View }) {
  const [error, reset] = useErrorBoundary((err: unknown) => reportError(err));
  useEffect(() => (error === undefined ? undefined : reset()), [store.state]);
  if (error === undefined) return <View store={store} />;
  return (
    <p class="placeholder" role="alert">
      {store.t({ en: `Cannot show this view: ${String(error)}`, ko: `이 화면을 표시할 수 없습니다: ${String(error)}` })}
    </p>
  );
}

/** Returns a component whose code is loaded on first use. */
export function lazyView(fetchView: () => Promise<View>): View {
  let state: 'absent' | 'loading' | 'failed' = 'absent';
  let Loaded: View | undefined;
  return function LazyView({ store }) {
    if (Loaded !== undefined) return <Guarded store={store} View={Loaded} />;
    if (state === 'absent') {
      state = 'loading';
      fetchView()
        .then(
          (view) => {
            Loaded = view;
          },
          () => {
            state = 'failed';
          },
        )
        .finally(() => store.redraw());
    }
    const failed = { en: 'This view could not be loaded.', ko: '이 화면을 불러오지 못했습니다.' };
    const retry = (): void => {
      state = 'absent';
      store.redraw();
    };
    return state === 'failed' ? (
      <div class="placeholder">
        <p>{richText(store.t(failed))}</p>
        <button class="primary" onClick={retry}>
          {store.t({ en: 'Try again', ko: '다시 시도' })}
        </button>
      </div>
    ) : (
      <div aria-busy="true" />
    );
  };
}
