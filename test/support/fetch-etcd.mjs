// Fetches etcd, etcdctl and etcdutl 3.5 from Debian's newer suite into .cache/etcd-tools, for the tests that compare
// with them:
//   node test/support/fetch-etcd.mjs
// Nothing is installed. The packages are checked against the suite's index; without a network it says so and ends with
// 1.
/* global AbortSignal */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

const archive = process.env.DEBIAN_ARCHIVE ?? 'http://deb.debian.org/debian';
const suite = 'trixie';
const target = path.join(path.dirname(fileURLToPath(import.meta.url)), '../..', '.cache', 'etcd-tools');
const tools = ['etcd', 'etcdctl', 'etcdutl'].map((name) => path.join(target, 'usr', 'bin', name));

async function download(url) {
  const response = await fetch(url, { signal: AbortSignal.timeout(120_000) });
  if (!response.ok) throw new Error(`${url} answered ${response.status}`);
  return Buffer.from(await response.arrayBuffer());
}

function run(command, args, input) {
  const result = spawnSync(command, args, { input, maxBuffer: 1 << 30 });
  if (result.error !== undefined) throw new Error(`${command} cannot be run: ${result.error.message}`);
  if (result.status !== 0) throw new Error(`${command} failed: ${result.stderr}`);
  return result.stdout;
}

function findPackage(index, name) {
  const paragraph = index.split('\n\n').find((text) => text.startsWith(`Package: ${name}\n`));
  const field = (key) => new RegExp(`^${key}: (.*)$`, 'm').exec(paragraph ?? '')?.[1];
  const found = { file: field('Filename'), sha256: field('SHA256') };
  if (found.file === undefined || found.sha256 === undefined) throw new Error(`${suite} has no package ${name}`);
  return found;
}

async function main() {
  if (tools.every((tool) => existsSync(tool))) return;
  const architecture = run('dpkg', ['--print-architecture']).toString().trim();
  const index = run(
    'xz',
    ['-dc'],
    await download(`${archive}/dists/${suite}/main/binary-${architecture}/Packages.xz`),
  ).toString();
  const fresh = `${target}.${process.pid}`;
  mkdirSync(fresh, { recursive: true });
  for (const name of ['etcd-client', 'etcd-server']) {
    const { file, sha256 } = findPackage(index, name);
    const bytes = await download(`${archive}/${file}`);
    if (createHash('sha256').update(bytes).digest('hex') !== sha256)
      throw new Error(`${file} is not what the index of ${suite} describes`);
    const deb = path.join(fresh, `${name}.deb`);
    writeFileSync(deb, bytes);
    run('dpkg', ['-x', deb, fresh]);
    rmSync(deb);
  }
  rmSync(target, { recursive: true, force: true });
  renameSync(fresh, target);
}

main().then(
  () =>
    process.stdout.write(
      `${run(tools[1], ['version']).toString().split('\n')[0]} in ${path.relative(process.cwd(), path.dirname(tools[0]))}\n`,
    ),
  (err) => {
    process.stderr.write(`etcd's tools could not be fetched: ${err.message}\n`);
    process.exitCode = 1;
  },
);
