// node deploy/package/publish-npm.ts DIRECTORY [--check]
//
// Publishes the npm archives of this checkout's version in DIRECTORY to the registry that npm is configured for. It
// checks all of them first, and with --check does nothing else. After a failure, it can be run again.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createReadStream, readdirSync } from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { parseArgs } from 'node:util';
import manifest from '../../package.json' with { type: 'json' };
import { errorMessage } from '../../pkg/base/errors.ts';
import { inspectNpmArchive, type NpmArchive } from './npm-archive.ts';

const { version } = manifest;

/** The main archive is last, so that no user can install a version whose nodes are missing. */
async function checkedArchives(directory: string): Promise<readonly NpmArchive[]> {
  const names = readdirSync(directory).sort();
  const mainName = `coxswain-${version}.tgz`;
  const nodeNames = names.filter((name) => name.startsWith('coxswain-node-') && name.endsWith(`-${version}.tgz`));
  if (!names.includes(mainName) || nodeNames.length === 0)
    throw new Error(`${directory} must have ${mainName} and the node archives of that version`);
  const files = [...nodeNames, mainName].map((name) => path.resolve(directory, name));
  const archives = await Promise.all(files.map((file) => inspectNpmArchive(file)));
  const problems = archives.flatMap((archive) => archive.problems.map((problem) => `${archive.file}: ${problem}`));
  if (problems.length > 0) throw new Error(`npm's registry would reject these archives:\n${problems.join('\n')}`);
  return archives;
}

/** The registry never accepts a version twice. Throws if it has this one with other contents. */
async function isPublished({ file, name }: NpmArchive): Promise<boolean> {
  const view = spawnSync('npm', ['view', `${name}@${version}`, 'dist.integrity'], { encoding: 'utf8' });
  if (view.status !== 0 || view.stdout.trim() === '') return false;
  const hash = createHash('sha512');
  await pipeline(createReadStream(file), hash);
  if (view.stdout.trim() === `sha512-${hash.digest('base64')}`) return true;
  throw new Error(`the registry has a different ${name}@${version}; release a new version`);
}

function publish({ file, name }: NpmArchive): void {
  // npm refuses to publish a prerelease without a tag.
  const tagFlags = version.includes('-') ? ['--tag=next'] : [];
  const { status } = spawnSync('npm', ['publish', file, ...tagFlags], { stdio: 'inherit' });
  if (status !== 0) throw new Error(`npm did not publish ${name}; fix the cause above, and run this command again`);
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({ options: { check: { type: 'boolean' } }, allowPositionals: true });
  const [directory] = positionals;
  if (directory === undefined) throw new Error('usage: publish-npm.ts DIRECTORY [--check]');
  const archives = await checkedArchives(directory);
  if (values.check === true) return;
  for (const archive of archives) {
    if (await isPublished(archive)) process.stdout.write(`${archive.name}@${version} is already published\n`);
    else publish(archive);
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`error: ${errorMessage(err)}\n`);
  process.exitCode = 1;
});
