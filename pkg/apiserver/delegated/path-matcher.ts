/**
 * Returns a test for paths that need no permission. Each of `allowed` is a whole path, or ends in `*` and is a prefix;
 * a leading slash is optional. Throws for a star elsewhere.
 */
export function pathMatcher(allowed: readonly string[]): (path: string) => boolean {
  const plain = allowed.map((path) => path.replace(/^\//, ''));
  const wrong = plain.find((path) => path.slice(0, -1).includes('*'));
  if (wrong !== undefined) throw new Error(`only trailing * allowed in ${JSON.stringify(wrong)}`);
  const whole = new Set(plain.filter((path) => !path.endsWith('*')));
  const prefixes = plain.filter((path) => path.endsWith('*')).map((path) => path.slice(0, -1));
  return (path) => {
    const requested = path.replace(/^\//, '');
    return whole.has(requested) || prefixes.some((prefix) => requested.startsWith(prefix));
  };
}
