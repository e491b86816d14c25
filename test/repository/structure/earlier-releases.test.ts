import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isGenerated, listFiles, root } from './source-tree.ts';

/** Code that converts what an earlier release has stored. All other code knows only the current release. */
const migrations = [
  'pkg/cluster/migrations/',
  'pkg/kubeadm/upgrade/migrations/',
  'deploy/scripts/describe-layers.sh',
  'vagrant/revoke_token.sh',
];

/** The readers of stored formats. To add a file here, it must read data that an earlier release has written. */
const readers = {
  'records, saved clusters and the local registry': [
    'pkg/base/kubernetes-version.ts',
    'pkg/cluster/model/state/formats.ts',
    'pkg/cluster/saved-files/container/saved-cluster.ts',
    'pkg/cluster/saved-files/node-file.ts',
    'pkg/cluster/images/registry/pushed-images.ts',
  ],
  'the objects in a container engine': [
    'pkg/cluster/drivers/docker/agent-methods.ts',
    'pkg/cluster/drivers/docker/image-names.ts',
  ],
  'the add-ons in a checkpoint or a saved cluster': [
    'pkg/node/checkpoint/objects/current-components.ts',
    'pkg/node/quick/upgrade-add-ons.ts',
  ],
  'the tree store in the cache': ['pkg/cluster/rootfs/shared-cache.ts'],
  "etcd's data": ['pkg/etcd/server/', 'pkg/etcd/wal/', 'pkg/etcd/wire/codec.ts'],
  "a state directory's .gitignore": ['pkg/base/files/git-ignore.ts'],
  objects: ['pkg/addons/cloud/service-controller.ts', 'pkg/controller/history/revision-data.ts'],
  'the state of a node, whose pods keep running through "kubeadm upgrade"': [
    'pkg/kubelet/pod/allocated-resources.ts',
    'pkg/kubelet/volumes/csi/volume-records.ts',
    'pkg/kubelet/volumes/csi/volume-states.ts',
    'pkg/kubelet/volumes/local-device.ts',
  ],
};
const mayNameReleases = [...migrations, ...Object.values(readers).flat()];

const changelog = readFileSync(path.join(root, 'docs/CHANGELOG.md'), 'utf8');
const headings = [...changelog.matchAll(/^## (\d+\.\d+\.\d+) /gm)].map(([, version = '']) => version);
/** The first release was numbered after its Kubernetes version, and has no section in the changelog. */
const releases = ['1.36.0', ...headings];
/** Matches the version of a release, but no IP address, and no version in a URL, a tag or another project's name. */
const named = new RegExp(
  `(?<![\\w./@-]|(semver\\.org|spec) |openapi: ')(${releases.join('|').replaceAll('.', '\\.')})(?![\\w-]|\\.\\d)`,
);
/** Matches the words that do not tell which release they mean. For another project, write "an older Kubernetes release". */
const unnamed = /\b(earlier|older|previous|former|prior|first) (Coxswain )?releases?\b/i;

/** Returns the text of each run of comment lines, with its first line's number. */
function commentsIn(text: string): readonly (readonly [line: number, text: string])[] {
  const comments: [number, string][] = [];
  let isContinued = false;
  for (const [index, line] of text.split('\n').entries()) {
    const comment = /(?:^\s*\*|(?:^|\s)(?:\/\/|\/\*+|#))\s(.*)/.exec(line)?.[1];
    const last = comments.at(-1);
    if (comment !== undefined && isContinued && last !== undefined) last[1] += ` ${comment}`;
    else if (comment !== undefined) comments.push([index + 1, comment]);
    isContinued = comment !== undefined;
  }
  return comments;
}

const linesWithoutVersion = (text: string): readonly number[] =>
  commentsIn(text).flatMap(([line, comment]) => (unnamed.test(comment) && !named.test(comment) ? [line] : []));

const linesWithVersion = (text: string): readonly number[] =>
  text.split('\n').flatMap((line, index) => (named.test(line) ? [index + 1] : []));

const files = listFiles(/\.(tsx?|[cm]js|sh|rb)$|(^|\/)(Make|Vagrant|Docker)file$|^deploy\/node\/tools\//).filter(
  (file) => !isGenerated(file) && path.join(root, file) !== __filename,
);
const sources = files.filter(
  (file) => /^(pkg|cmd|deploy|vagrant)\//.test(file) && !/[._](test|fixture)\.|\/testing\//.test(file),
);

function findLines(searched: readonly string[], linesOf: (text: string) => readonly number[]): readonly string[] {
  return searched.flatMap((file) =>
    linesOf(readFileSync(path.join(root, file), 'utf8')).map((line) => `${file}:${line}`),
  );
}

test('only the migrations and the readers of formats name an earlier release', () => {
  const others = sources.filter((file) => !mayNameReleases.some((prefix) => file.startsWith(prefix)));
  expect(findLines(others, linesWithVersion)).toEqual([]);
});

test('each exception is still needed', () => {
  const found = findLines(sources, linesWithVersion);
  expect(mayNameReleases.filter((prefix) => !found.some((line) => line.startsWith(prefix)))).toEqual([]);
});

test('a comment about an earlier release names its version', () => {
  expect(findLines(files, linesWithoutVersion)).toEqual([]);
});

test.each([
  ['run(); // Earlier releases wrote this file.', [1]],
  ['/**\n * It has the name that an older\n * release used at 192.168.1.10.\n */', [2]],
  ['# 2.0.0 is fine.\nrun\n# The previous release had no lock.', [3]],
  ['// 2.0.0 and\n// earlier releases wrote this file.', []],
  ["const text = 'an earlier release';", []],
])('finds the comments without a version in %j', (text, lines) => {
  expect(linesWithoutVersion(text)).toEqual(lines);
});

test.each([
  ['// Release 2.3.0 wrote this.', [1]],
  ["run();\nthrow new Error('created by 1.36.0');", [2]],
  ["'containerd://2.2.0', 'v1.36.0', '10.2.0.0/16', '2.0.0.1', '1.36.0-rc.1'", []],
])('finds the versions of releases in %j', (text, lines) => {
  expect(linesWithVersion(text)).toEqual(lines);
});

test('in the manual, only the changelog and the list of formats name a release', () => {
  const exceptions = ['docs/CHANGELOG.md', 'docs/reference/file-formats.md'];
  const pages = listFiles(/^(README|docs\/.*)\.md$/).filter((page) => !exceptions.includes(page));
  expect(findLines(pages, linesWithVersion)).toEqual([]);
});
