const place = 'coxswain-token';

/**
 * Moves the token from the URL fragment (`#token=...`) to session storage, so that it is neither in copied links nor in
 * the browser's history.
 */
export function takeToken(): string | undefined {
  const fragment = new URLSearchParams(location.hash.slice(1));
  const given = fragment.get('token');
  if (given !== null) {
    sessionStorage.setItem(place, given);
    fragment.delete('token');
    const rest = decodeURIComponent(fragment.toString());
    history.replaceState(null, '', location.pathname + location.search + (rest === '' ? '' : `#${rest}`));
  }
  return sessionStorage.getItem(place) ?? undefined;
}
