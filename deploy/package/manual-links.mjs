// The manual links to sources and tests, which the npm archive lacks.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** @typedef {{ readonly version: string, readonly repository?: { readonly url?: string } }} Manifest */

/** Captures the text, the path and the anchor of a relative link, which can also have a title. */
const relativeLink = /\[([^[\]]*)\]\((?!https?:)([^)#\s]+)(#[^)\s]*)?[^)]*\)/g;

/** @type {(manifest: Manifest) => string | undefined} */
function sourcesUrl({ version, repository }) {
  const url = /^git\+(https:\/\/github\.com\/.+)\.git$/.exec(repository?.url ?? '')?.[1];
  return url === undefined ? undefined : `${url}/blob/v${version}`;
}

/**
 * Rewrites the links to files that are not in `packageDirectory`. Each leads to the release's tag on GitHub instead. If
 * the manifest names no repository there, the link becomes text with the file's path.
 * @type {(packageDirectory: string, manifest: Manifest) => void}
 */
export function rewriteSourceLinks(packageDirectory, manifest) {
  const url = sourcesUrl(manifest);
  const files = readdirSync(packageDirectory, { recursive: true, encoding: 'utf8' });
  for (const document of files.filter((file) => file.endsWith('.md'))) {
    /** @type {(link: string, text: string, target: string, anchor?: string) => string} */
    const rewrite = (link, text, target, anchor = '') => {
      const source = path.join(path.dirname(document), target).replaceAll(path.sep, '/');
      if (existsSync(path.join(packageDirectory, source))) return link;
      return url === undefined ? `${text} (\`${source}\` in the repository)` : `[${text}](${url}/${source}${anchor})`;
    };
    const file = path.join(packageDirectory, document);
    writeFileSync(file, readFileSync(file, 'utf8').replace(relativeLink, rewrite));
  }
}
