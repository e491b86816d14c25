// The npm package holds the command bundles in one compressed file, a twentieth of their size, because users of the
// testing library do not need them.
const { createHash } = require('node:crypto');
const {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} = require('node:fs');
const { homedir } = require('node:os');
const path = require('node:path');
const { brotliDecompressSync } = require('node:zlib');

const own = path.resolve(__dirname, '../..');
/** This entry is unpacked last, so its presence shows that unpacking is complete. */
const last = 'coxswain';
const isWhole = (root) => existsSync(path.join(root, 'dist', last));

/** Lists the names and sizes of the unpacked files. */
const contents = 'unpacked.json';

/** A cleaner or a power cut can damage the copy in the user's cache. */
function isIntact(root) {
  try {
    const files = JSON.parse(readFileSync(path.join(root, 'dist', contents), 'utf8'));
    return files.every(([name, length]) => statSync(path.join(root, 'dist', name)).size === length);
  } catch {
    return false;
  }
}

/** Unpacks into a temporary directory first, so that a killed or concurrent process leaves no partial files. */
function unpack(packed, root) {
  const dist = path.join(root, 'dist');
  const work = path.join(dist, `.unpacking-${process.pid}`);
  mkdirSync(work, { recursive: true, mode: 0o755 });
  try {
    const bytes = brotliDecompressSync(packed);
    const end = bytes.indexOf('\n');
    let at = end + 1;
    const entries = new Set([contents]);
    writeFileSync(path.join(work, contents), bytes.subarray(0, end));
    for (const [name, length, mode] of JSON.parse(bytes.toString('utf8', 0, end))) {
      mkdirSync(path.dirname(path.join(work, name)), { recursive: true });
      writeFileSync(path.join(work, name), bytes.subarray(at, at + length));
      // Other users can run this installation too, whatever the umask of the first one is.
      chmodSync(path.join(work, name), mode);
      chmodSync(path.dirname(path.join(work, name)), 0o755);
      at += length;
      entries.add(name.split('/')[0]);
    }
    for (const entry of [...[...entries].filter((name) => name !== last), last])
      if (!existsSync(path.join(dist, entry))) renameSync(path.join(work, entry), path.join(dist, entry));
  } catch (err) {
    // Another process may have finished first.
    if (!isWhole(root)) throw err;
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/**
 * Returns the directory of an unpacked installation: this package, or a copy in the user's cache if the package is
 * read-only.
 */
exports.installation = () => {
  if (isWhole(own)) return own;
  const file = path.join(own, 'dist/programs.br');
  if (!existsSync(file))
    throw new Error(
      `${file} is missing: in a clone, run "npm ci" and "npm run build"; otherwise install the package again`,
    );
  const packed = readFileSync(file);
  try {
    unpack(packed, own);
    return own;
  } catch (err) {
    if (!['EACCES', 'EPERM', 'EROFS'].includes(err.code)) throw err;
  }
  const release = createHash('sha256').update(packed).digest('hex').slice(0, 12);
  const copy = path.join(process.env.XDG_CACHE_HOME || path.join(homedir(), '.cache'), 'coxswain', release);
  if (isWhole(copy)) {
    if (existsSync(path.join(copy, 'deploy')) && isIntact(copy)) return copy;
    rmSync(copy, { recursive: true, force: true });
  }
  mkdirSync(copy, { recursive: true, mode: 0o700 });
  for (const name of ['deploy', 'vagrant', 'package.json'])
    if (!existsSync(path.join(copy, name))) symlinkSync(path.join(own, name), path.join(copy, name));
  unpack(packed, copy);
  return copy;
};
