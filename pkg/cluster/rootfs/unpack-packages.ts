import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { open, readFile, stat, writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { withStandardUmask } from '../host/standard-umask.ts';
import { findExecutable } from '../host/find-executable.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { checkResult, mustRun, runCommand } from '../host/run-command.ts';
import { finishAll } from '../host/in-parallel.ts';

/** The paths of Debian packages. */
type PackageFiles = Iterable<string> | AsyncIterable<string>;

/** The nodes of kind lack these CNI plugins too. */
export const extraCniPlugins = 'dhcp firewall host-device ipvlan macvlan sbr static vlan vrf'.split(' ');

/** Nodes need none of these. The copyright files in /usr/share/doc stay, because the result is redistributed. */
export const excludedFiles = [
  ...['doc/*/*.gz', 'doc/*/examples', 'man', 'info', 'locale', 'lintian', 'zsh'].map((name) => `share/${name}`),
  ...['lib/*/perl', 'lib/*/gconv', 'bin/containerd-shim', 'bin/containerd-shim-runc-v1'],
  ...['share/vim/*/doc/version*', 'lib/*/libcrun.a', 'lib/*/libmvec.so*', 'bin/pzstd'],
  // Programs of containerd's own tests.
  ...['lib/containerd', 'lib/cni/cni-bridge-fp'],
  // The NFS client's programs for Kerberos, ID mapping and block layouts need more libraries, and its reports Python.
  ...'rpc.gssd rpc.svcgssd rpc.idmapd nfsidmap blkmapd mountstats nfsiostat rpcctl'
    .split(' ')
    .map((name) => `sbin/${name}`),
  ...['libexec/nfsrahead', 'lib/systemd/system-generators'],
  ...[...extraCniPlugins, 'dummy', 'tap'].map((name) => `lib/cni/${name}`),
  // BusyBox is compiled with the other kernel headers.
  ...['drm', 'rdma', 'sound', 'video', 'xen'].map((name) => `include/${name}`),
  ...'alpha hppa loongarch64 m68k mips* powerpc* riscv64 s390x sh4 sparc64'
    .split(' ')
    .map((cpu) => `include/${cpu}-linux-*`),
  ...'alpha loongarch m68k mips parisc powerpc riscv s390 sh sparc'.split(' ').map((cpu) => `lib/linux/uapi/${cpu}`),
];

/** Starting the tools takes longer than unpacking a small package, so several packages share them. */
const batchBytes = 2 * 1024 * 1024;
const readsPastEnd = '--ignore-zeros';

/** Returns the position of data.tar.xz in a .deb, which is an ar archive. */
async function locateData(file: string): Promise<readonly [offset: number, bytes: number]> {
  await using handle = await open(file);
  const header = Buffer.alloc(60);
  for (let at = 8; (await handle.read(header, 0, 60, at)).bytesRead === 60;) {
    const bytes = Number(header.toString('latin1', 48, 58));
    if (header.toString('latin1', 0, 11) === 'data.tar.xz') return [at + 60, bytes];
    at += 60 + bytes + (bytes % 2);
  }
  throw new ClusterError('bad-file', `${file} is not a Debian package`, 'delete it and run the command again');
}

function archiveMember(name: string, content: Buffer): Buffer {
  const header = `${name.padEnd(48)}${String(content.length).padEnd(10)}\`\n`;
  return Buffer.concat([Buffer.from(header), content, Buffer.alloc(content.length % 2, '\n')]);
}

/** Returns the text in an xz file. Without xz, dpkg-deb reads it from a package that is written next to the file. */
export async function readXz(file: string): Promise<string> {
  const options = { fix: 'install xz' };
  if (findExecutable('xz') !== undefined) return mustRun('xz', ['-dc', file], options);
  await writeFile(`${file}.deb`, [
    '!<arch>\n',
    archiveMember('debian-binary', Buffer.from('2.0\n')),
    archiveMember('control.tar', Buffer.alloc(0)),
    archiveMember('data.tar.xz', await readFile(file)),
  ]);
  return mustRun('dpkg-deb', ['--fsys-tarfile', `${file}.deb`], options);
}

/** Returns the tools for unpacking packages that the host lacks. Node.js cannot decompress xz. */
export function missingUnpackTools(): readonly string[] {
  const has = (name: string): boolean => findExecutable(name) !== undefined;
  return [...(has('tar') ? [] : ['tar']), ...(has('xz') || (has('dpkg-deb') && has('xargs')) ? [] : ['xz'])];
}

/** Yields the compressed archives of these packages. xz accepts several in a row. */
async function* compressedData(files: readonly string[]): AsyncGenerator<Buffer> {
  for (const file of files) {
    const [offset, bytes] = await locateData(file);
    yield* createReadStream(file, { start: offset, end: offset + bytes - 1, highWaterMark: 2 ** 20 });
  }
}

async function unpackBatch(files: readonly string[], target: string, excluded: readonly string[]): Promise<void> {
  // Either one writes the packages' archives, one after the other. Minimal Debian systems lack xz.
  const [decompressor, input] =
    findExecutable('xz') === undefined
      ? [spawn('xargs', ['-0', '-n1', 'dpkg-deb', '--fsys-tarfile']), [files.join('\0')]]
      : [spawn('xz', ['-dc']), compressedData(files)];
  const feeding = pipeline(Readable.from(input), decompressor.stdin).catch((err: unknown) => err);
  const flags = [
    ...['-xf', '-', '-C', target, '--no-same-owner', '--no-same-permissions'],
    ...(files.length > 1 ? [readsPastEnd] : []),
    ...excluded.map((pattern) => `--exclude=./usr/${pattern}`),
  ];
  const [program, ...args] = withStandardUmask(['tar', ...flags]);
  const tar = spawn(program, args, { stdio: [decompressor.stdout, 'ignore', 'pipe'] });
  // tar has its own descriptor. With this one closed, the decompressor stops if tar fails.
  decompressor.stdout.destroy();
  const results = await Promise.all(
    [tar, decompressor].map(async (child) => {
      const [stderr] = await Promise.all([text(child.stderr), once(child, 'exit')]);
      return { command: [child.spawnfile, ...files], code: child.exitCode ?? 128, stdout: '', stderr };
    }),
  );
  const failure = await feeding;
  if (failure instanceof ClusterError) throw failure;
  for (const result of results) checkResult(result.command, result, 'check that the disk has 2 GB free');
  if (failure !== undefined) throw failure;
}

/** Groups the packages into batches of at least `bytesMin`, apart from the last one. */
async function* batchesOf(files: PackageFiles, bytesMin: number): AsyncGenerator<readonly string[]> {
  let batch: string[] = [];
  let bytes = 0;
  for await (const file of files) {
    batch.push(file);
    bytes += (await stat(file)).size;
    if (bytes < bytesMin) continue;
    yield batch;
    batch = [];
    bytes = 0;
  }
  if (batch.length > 0) yield batch;
}

/**
 * Extracts the packages as they arrive, and reports how many are done. Their files belong to the caller, and lose their
 * setuid bits.
 */
export async function unpackPackages(
  files: PackageFiles,
  target: string,
  excluded = excludedFiles,
  onProgress?: (count: number) => void,
): Promise<void> {
  // BusyBox's tar stops at the end of the first archive.
  const canBatch = (await runCommand('tar', [readsPastEnd, '--version'])).code === 0;
  const batches = batchesOf(files, canBatch ? batchBytes : 0);
  let count = 0;
  // A worker that fails closes the generator, which stops the others.
  const work = async (): Promise<void> => {
    for await (const batch of batches) {
      await unpackBatch(batch, target, excluded);
      count += batch.length;
      onProgress?.(count);
    }
  };
  await finishAll(Array.from({ length: availableParallelism() }, work));
}
