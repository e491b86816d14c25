// Prints the hash that identifies a build of these sources.
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** Returns a hash of the sources. It distinguishes the images of different builds. */
export function release() {
  const hash = createHash('sha256');
  for (const folder of ['cmd', 'pkg', 'deploy'])
    for (const file of readdirSync(folder, { recursive: true }).sort())
      if (/\.(tsx?|css|html|mjs|sh)$/.test(file) && !/\.test\.tsx?$/.test(file))
        hash.update(readFileSync(`${folder}/${file}`));
  return hash.update(readFileSync('package-lock.json')).digest('hex').slice(0, 10);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) process.stdout.write(`${release()}\n`);
