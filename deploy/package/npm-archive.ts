/**
 * The rules of npm's registry for an archive. npm does not document the limits, and neither "npm publish --dry-run" nor
 * Verdaccio applies them, so they come from the reports of other projects.
 */
import { createReadStream, statSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { create, list, WriteEntry } from 'tar';

/** Larger archives got 413 Payload Too Large: https://github.com/npm/documentation/issues/1691 */
const archiveBytesMax = 200_000_000;
/** 65,151 files got 415 Too many files: https://github.com/pulumi/pulumi-azure-native/issues/1358 */
const filesMax = 60_000;

interface Manifest {
  readonly name?: string;
  readonly version?: string;
  readonly private?: boolean;
  readonly bin?: Readonly<Record<string, string>>;
}

export interface NpmArchive {
  readonly file: string;
  readonly name: string;
  readonly version: string;
  /** The reasons why the archive cannot be published. */
  readonly problems: readonly string[];
}

async function* readLazily(file: string): AsyncGenerator<Buffer> {
  yield* createReadStream(file);
}

/** Packs the files below `directory/package`, without entries for their directories. */
export async function packFiles(directory: string, file: string, gzipLevel: number): Promise<void> {
  const entries = await readdir(path.join(directory, 'package'), { recursive: true, withFileTypes: true });
  const names = entries
    .filter((entry) => !entry.isDirectory())
    .map((entry) => path.relative(directory, path.join(entry.parentPath, entry.name)));
  // Given a path, tar would write a repeated hard link as a link, which npm rejects.
  const files = names.sort().map((name) => {
    const source = path.join(directory, name);
    const { size, mode } = statSync(source);
    return new WriteEntry({ path: name, size, mode: mode & 0o755, mtime: new Date(0) }, readLazily(source));
  });
  await create({ file, gzip: { level: gzipLevel }, portable: true }, files);
}

function manifestProblems(manifest: Manifest, paths: ReadonlySet<string>): readonly string[] {
  const { name = '', version = '', bin = {} } = manifest;
  const problems: string[] = [];
  if (!/^[a-z0-9][a-z0-9._-]{0,213}$/.test(name)) problems.push(`"${name}" is not a valid package name`);
  if (!/^\d+\.\d+\.\d+(-[\w.-]+)?$/.test(version)) problems.push(`"${version}" is not a valid version`);
  if (manifest.private === true) problems.push('the package is private');
  for (const [command, script] of Object.entries(bin)) {
    if (!paths.has(path.posix.join('package', script))) problems.push(`the command ${command} lacks ${script}`);
  }
  return problems;
}

export async function inspectNpmArchive(file: string): Promise<NpmArchive> {
  const problems: string[] = [];
  const paths = new Set<string>();
  let manifestText = '';
  await list({
    file,
    strict: true,
    async onEntry(entry) {
      paths.add(entry.path);
      // The registry answers these with 415, as "invalid path" or "Hard link is not allowed".
      if (entry.type !== 'File') problems.push(`${entry.path} is not a regular file`);
      else if (!entry.path.startsWith('package/') || entry.path.split('/').includes('..'))
        problems.push(`${entry.path} is outside package/`);
      if (entry.path === 'package/package.json') manifestText = await entry.text();
    },
  });
  const { size } = await stat(file);
  if (size > archiveBytesMax) problems.push(`it has ${size} bytes, and the limit is ${archiveBytesMax}`);
  if (paths.size > filesMax) problems.push(`it has ${paths.size} files, and the limit is ${filesMax}`);
  if (manifestText === '') return { file, name: '', version: '', problems: ['it has no package.json'] };
  const manifest = JSON.parse(manifestText) as Manifest;
  const { name = '', version = '' } = manifest;
  return { file, name, version, problems: [...problems, ...manifestProblems(manifest, paths)] };
}
