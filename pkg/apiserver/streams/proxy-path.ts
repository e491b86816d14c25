import { decodedBytes } from '../contracts/request-info.ts';
import { cleanPath } from '../outgoing/clean-path.ts';

/** Returns the path of a URL as Go writes it after decoding it: `%2F` becomes a slash, and `%41` a letter. */
export function canonicalPath(url: string): string {
  const escape = (byte: string): string => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
  return decodedBytes(url.split('?', 1)[0] ?? '').replace(/[^\w.~$&+,/:;=@-]/g, escape);
}

/** Removes empty and dot segments, but keeps a slash at the end. */
function cleanDirectoryPath(path: string): string {
  const cleaned = cleanPath(path);
  return path.endsWith('/') && cleaned !== '/' ? `${cleaned}/` : cleaned;
}

/**
 * Returns the path that a proxy requests from its backend, or '' if not even a slash follows `proxy`. Generated clients
 * escape the slashes in that path.
 */
export function proxiedPath(url: string): string {
  const below = canonicalPath(url).replace(/^\/api\/v1\/(?:namespaces\/[^/]*\/)?[^/]+\/[^/]*\/proxy/, '');
  return below === '' ? '' : cleanDirectoryPath(below);
}
