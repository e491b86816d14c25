// Prints "RELEASE NODE-VERSION PLATFORM ARCH", which identifies a build of these sources by this Node.js.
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

/** A V8 code cache is valid for only one build of Node.js. */
export const nodeVersion = `${process.version} ${process.platform} ${process.arch}`;

if (process.argv[1] === fileURLToPath(import.meta.url)) process.stdout.write(`${release()} ${nodeVersion}\n`);
