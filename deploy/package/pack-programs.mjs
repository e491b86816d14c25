// Compresses the command bundles and the testing library for the npm package, into dist/programs.br and
// dist/testing/library.br.
import { existsSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { brotliCompressSync, constants } from 'node:zlib';

const dist = path.resolve(import.meta.dirname, '../../dist');
const { npm_lifecycle_event: event, npm_command: command } = process.env;
const isInstallingClone = event === 'prepare' && command !== 'pack' && command !== 'publish';
// Only an archive is downloaded, so only its size is worth a wait. The highest quality, 11, would take minutes.
const quality = isInstallingClone ? 4 : 9;

function compress(file, bytes) {
  const { BROTLI_PARAM_QUALITY, BROTLI_PARAM_LGWIN, BROTLI_PARAM_SIZE_HINT } = constants;
  // The bundles repeat each other, and the 16 MB window spans the largest one.
  const params = { [BROTLI_PARAM_QUALITY]: quality, [BROTLI_PARAM_LGWIN]: 24, [BROTLI_PARAM_SIZE_HINT]: bytes.length };
  writeFileSync(`${file}.new`, brotliCompressSync(bytes, { params }));
  renameSync(`${file}.new`, file);
}

const names = ['coxswain.cjs', 'coxswain.cjs.map', 'coxswain', 'site'].flatMap((name) => {
  const place = path.join(dist, name);
  if (!existsSync(place)) return [];
  if (!statSync(place).isDirectory()) return [name];
  // A code cache is valid for only one architecture, so it belongs to the node archive.
  return readdirSync(place)
    .filter((file) => !file.endsWith('.cache'))
    .map((file) => `${name}/${file}`);
});
const contents = names.map((name) => readFileSync(path.join(dist, name)));
const index = names.map((name, i) => [name, contents[i].length, statSync(path.join(dist, name)).mode & 0o777]);
compress(path.join(dist, 'programs.br'), Buffer.concat([Buffer.from(`${JSON.stringify(index)}\n`), ...contents]));
compress(path.join(dist, 'testing/library.br'), readFileSync(path.join(dist, 'testing/library.cjs')));
