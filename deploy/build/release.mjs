// Prints the hash that identifies a build of these sources.
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/**
 * Lists the sources below a directory, with the same names on every platform. It skips symbolic links, which Git for
 * Windows checks out as plain files, and the hidden files that editors and macOS leave.
 * @type {(directory: string) => string[]}
 */
function sourceFiles(directory) {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const file = `${directory}/${entry.name}`;
    if (entry.name.startsWith('.')) return [];
    if (entry.isDirectory()) return sourceFiles(file);
    const isSource = /\.(tsx?|css|html|[cm]js|sh)$/.test(file) && !/\.test\.tsx?$/.test(file);
    return entry.isFile() && isSource ? [file] : [];
  });
}

/** Returns a hash of the sources. It distinguishes the images of different builds. */
export function release() {
  const hash = createHash('sha256');
  for (const file of ['cmd', 'pkg', 'deploy'].flatMap((directory) => sourceFiles(directory).sort()))
    hash.update(readFileSync(file));
  return hash.update(readFileSync('package-lock.json')).digest('hex').slice(0, 10);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) process.stdout.write(`${release()}\n`);
