// Builds the built-in images from packages whose files are empty. Downloads and programs are replaced.
import path from 'node:path';
import { listSync } from 'tar';
import { replaceExports, SimulatedHost } from '../../base/testing/simulated-host/simulated-host.ts';
import { testTranscripts, type TranscriptCommands } from '../../base/testing/simulated-host/transcripts.ts';
import type { Progress } from '../model/contracts/progress.ts';

const host = new SimulatedHost();
const { files, record } = host;
const libraries = 'usr/lib/x86_64-linux-gnu';
const commands = ['/dist/commands/etcd.cjs', '/dist/commands/kubelet.cjs'];
const nginxVersions: Readonly<Record<string, string>> = { bullseye: '1.18.0', bookworm: '1.22.1', trixie: '1.26.3' };
const packagedPrograms = [
  ...'xtables-legacy-multi xtables-nft-multi nft conntrack tc ipset ipvsadm haproxy nginx'
    .split(' ')
    .map((name) => `usr/sbin/${name}`),
  ...['usr/bin/curl', 'usr/bin/tar'],
  ...['usr/bin/ip', 'usr/bin/busybox', 'usr/local/bin/node', `${libraries}/ld-linux-x86-64.so.2`],
];
const packagedData = [
  ...['libc.so.6', 'libssl.so.3', 'libjemalloc.so.2', 'xtables/libxt_nat.so'].map((name) => `${libraries}/${name}`),
  ...['etc/nginx/mime.types', 'etc/ssl/certs/ca-certificates.crt', 'usr/share/nginx/html/index.html'],
  ...['usr/share/zoneinfo/America/Vancouver', 'usr/share/zoneinfo/zone.tab'],
];
/** The Debian releases that no mirror has, and "compiler" if it fails. */
let unavailable: readonly string[] = [];

function unpack(root: string): void {
  for (const name of packagedPrograms) files.write(`${root}/${name}`, '', 0o755);
  for (const name of packagedData) files.write(`${root}/${name}`);
}

function downloadOnce(file: string): void {
  if (files.exists(file)) return;
  record(`download ${file}`);
  files.write(file);
}

function compile([script = '', , output = '']: readonly string[]): { code: number; stderr: string } {
  record(`run ${script}`);
  if (unavailable.includes('compiler')) return { code: 1, stderr: 'syntax error' };
  for (const file of [output, `${output}-1.28`]) files.write(file, file);
  return { code: 0, stderr: '' };
}

host.program = ({ argv }) => (argv[1] === '--list' ? { stdout: 'busybox\nip\nsh\n' } : compile(argv));
const toolbox = {
  run: compile,
  sync: async () => record('sync'),
  mustRun: ([, root, program]: string[]) => record(`try ${program}: ${files.exists(`${root}${program}`)}`),
};
replaceExports('cluster/host/toolbox', { toolboxFor: () => toolbox });
replaceExports('cluster/host/namespace-checks', { requireBuildHost: () => record('check the host') });
replaceExports('cluster/rootfs/node-package', { findNodePackage: () => undefined });
replaceExports('cluster/rootfs/nodejs', { nodejsDataFiles: () => [] });
replaceExports('cluster/rootfs/unpack-packages', { unpackPackages: (_: unknown, root: string) => unpack(root) });
replaceExports('cluster/rootfs/rootfs-files', {
  librariesOf: (_: string, programs: readonly string[]) => [
    `${libraries}/libc.so.6`,
    ...(programs.includes('usr/sbin/haproxy') ? [`${libraries}/libssl.so.3`] : []),
  ],
});
replaceExports('cluster/rootfs/bundle-files', {
  bundleRelease: () => 'release',
  provideNodeCommands: async () => ({ bundle: '/dist/coxswain.cjs', files: commands }),
});
replaceExports('cluster/rootfs/build-rootfs', {
  async buildRootfs() {
    unpack('/state/cache/rootfs-1');
    files.symlink('rootfs-1', '/state/cache/rootfs');
  },
});
replaceExports('cluster/rootfs/download', {
  download: (_: string, source: { path: string }, debs: string) =>
    downloadOnce(`${debs}/${path.basename(source.path)}`),
});
replaceExports('cluster/rootfs/fetch-packages', {
  wasDiscarded: () => false,
  discardPackages: (directory: string) => record(`discard ${directory}`),
  fetchedNames: (directory: string) => ['libc6_2.deb', `nginx_${nginxVersions[path.basename(directory)]}-1.deb`],
  fetchPackages(directory: string) {
    files.makeDirectory(directory);
    if (unavailable.includes(path.basename(directory))) return false;
    downloadOnce(`${directory}/.complete`);
    return true;
  },
});

const progress = {
  note: record,
  phase: (_: string, work: (detail: typeof record) => unknown) => work(record),
} as unknown as Progress;

async function setUp(): Promise<TranscriptCommands> {
  host.boot(0);
  unavailable = [];
  files.copyFromRepository('deploy/images', '/deploy/images');
  for (const file of ['/dist/coxswain.cjs', ...commands]) files.write(file);
  const { buildImages } = await import('./build-images.ts');
  const { OciLayout } = await import('../images/oci/oci-layout.ts');
  const { imageName, layoutImages } = await import('../images/oci/layout-index.ts');
  const layout = '/state/cache/layout';
  const blob = (digest = ''): string => `${layout}/blobs/${digest.replace(':', '/')}`;
  return {
    without: (names) => (unavailable = names),
    async build() {
      const installation = { deployDirectory: '/deploy', bundle: '/dist/coxswain.cjs' };
      await host.run(() => buildImages({ ...installation, stateDirectory: '/state', progress }));
      // The images are built at the same time.
      host.lines.sort();
    },
    images: () => record(layoutImages(layout).map(imageName).sort().join('\n')),
    inspect([name = '']) {
      const image = layoutImages(layout).find((each) => imageName(each).includes(name));
      const { config, layers = [] } = new OciLayout(layout).manifest(image?.digest ?? '') ?? {};
      record(JSON.stringify((JSON.parse(files.read(blob(config?.digest))) as { config: object }).config));
      for (const { digest } of layers) {
        record('layer:');
        listSync({
          file: files.realPath(blob(digest)),
          onEntry: (entry) => record(`  ${entry.path} ${entry.linkpath || entry.mode?.toString(8)}`),
        });
      }
    },
  };
}

testTranscripts(path.join(__dirname, 'testdata/build-images'), {
  host,
  setUp,
  masks: [
    [/-[0-9a-f]{12}\b/g, '-HASH'],
    [/(coxswain(?:-ingress)?):v?[\d.]+/g, '$1:VERSION'],
  ],
});
