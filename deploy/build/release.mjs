// release.mjs   Prints which programs a build of these sources makes, by this node: "RELEASE VERSION PLATFORM PROCESSOR".
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The same for the same sources: it tells the images of two releases apart. */
export function release() {
  const hash = createHash('sha256');
  for (const folder of ['cmd', 'pkg', 'deploy'])
    for (const file of readdirSync(folder, { recursive: true }).sort())
      if (/\.(tsx?|css|html|mjs|sh)$/.test(file) && !/\.test\.tsx?$/.test(file))
        hash.update(readFileSync(`${folder}/${file}`));
  return hash.update(readFileSync('package-lock.json')).digest('hex').slice(0, 10);
}

/** What V8 compiled fits one build of node. */
export const nodeVersion = `${process.version} ${process.platform} ${process.arch}`;

if (process.argv[1] === fileURLToPath(import.meta.url)) process.stdout.write(`${release()} ${nodeVersion}\n`);
