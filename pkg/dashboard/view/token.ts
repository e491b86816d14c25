const place = 'coxswain-token';

/**
 * The token from the link's fragment (`#token=...`), which browsers never send to a server. It moves to the memory of this
 * tab, so that it is neither in the address that people copy nor in the browser's history.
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
