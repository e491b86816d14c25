// pack-archive.mjs DIRECTORY   Writes the npm archive of a built checkout, and prints its path.
// The bundles contain every runtime dependency, so the archive's manifest lists none, and installing it downloads
// nothing.
import { execSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { rewriteSourceLinks } from './manual-links.mjs';

const root = path.resolve(import.meta.dirname, '../..');
const [directory] = process.argv.slice(2);
if (directory === undefined) {
  console.error('usage: pack-archive.mjs DIRECTORY');
  process.exit(2);
}

await import('./pack-programs.mjs');
const manifest = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
for (const field of ['dependencies', 'devDependencies', 'scripts']) delete manifest[field];
const staged = mkdtempSync(path.join(tmpdir(), 'coxswain-archive-'));
try {
  for (const file of ['LICENSE', 'README.md', ...manifest.files.filter((pattern) => !pattern.startsWith('!'))])
    cpSync(path.join(root, file), path.join(staged, file), { recursive: true });
  rewriteSourceLinks(staged, manifest);
  writeFileSync(path.join(staged, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
  // Through a shell, because npm is a batch file on Windows.
  const name = execSync('npm pack --silent', { cwd: staged, encoding: 'utf8' }).trim();
  mkdirSync(directory, { recursive: true });
  cpSync(path.join(staged, name), path.join(directory, name));
  console.log(path.join(directory, name));
} finally {
  rmSync(staged, { recursive: true, force: true });
}
