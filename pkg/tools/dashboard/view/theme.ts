import { attempt } from '../../../base/errors.ts';

const storeKey = 'coxswain-theme';

/** Applies the theme that the user last chose. A browser may block the storage. */
export function restoreTheme(): void {
  const theme = attempt(() => localStorage.getItem(storeKey));
  if (theme === 'dark' || theme === 'light') document.documentElement.dataset['theme'] = theme;
}

export function toggleTheme(): void {
  const { dataset } = document.documentElement;
  const current = dataset['theme'] ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
  const theme = current === 'dark' ? 'light' : 'dark';
  dataset['theme'] = theme;
  attempt(() => localStorage.setItem(storeKey, theme));
}
