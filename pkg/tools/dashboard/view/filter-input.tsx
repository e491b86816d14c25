import type { Store } from './store.ts';

/** Filters the rows of a table by words and label selectors. */
export function FilterInput({ store }: { readonly store: Store }) {
  const label = store.t({ en: 'Filter by name or label=value', ko: '이름 또는 레이블=값으로 필터' });
  return (
    <input
      type="search"
      class="filter"
      aria-label={label}
      placeholder={label}
      autocapitalize="off"
      spellcheck={false}
      value={store.state.filter}
      onInput={({ currentTarget }) => store.update({ filter: currentTarget.value })}
    />
  );
}
