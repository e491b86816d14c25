import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

let folder = '';
let layout = '';
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'load-image-'));
  layout = path.join(folder, 'layout');
  writeTree(layout, { 'index.json': '{"manifests":[]}' });
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

function writeTree(root: string, files: Readonly<Record<string, string | Buffer>>): void {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
    writeFileSync(path.join(root, name), content);
  }
}

/** Creates a tar archive of the given files and returns its path. */
function archive(name: string, files: Readonly<Record<string, string | Buffer>>): string {
  const source = path.join(folder, `${name}.d`);
  writeTree(source, files);
  const file = path.join(folder, `${name}.tar`);
  expect(spawnSync('tar', ['-C', source, '-cf', file, '.']).status).toBe(0);
  return file;
}

function load(
  file: string,
  env = process.env,
): { readonly status: number | null; readonly stdout: string; readonly stderr: string } {
  return spawnSync(path.join(__dirname, 'load-image.sh'), [layout, file], { encoding: 'utf8', env });
}

interface Manifest {
  readonly config: { readonly digest: string };
  readonly layers: readonly { readonly digest: string }[];
}
const blob = (digest: string): Buffer => readFileSync(path.join(layout, 'blobs/sha256', digest.replace('sha256:', '')));
const names = (): readonly string[] =>
  (
    JSON.parse(readFileSync(path.join(layout, 'index.json'), 'utf8')) as {
      readonly manifests: readonly { readonly annotations: Readonly<Record<string, string>> }[];
    }
  ).manifests.map(({ annotations }) => annotations['io.containerd.image.name'] ?? '');

const config = JSON.stringify({ architecture: 'amd64', os: 'linux', config: { Cmd: ['/app'] } });

test('images from docker save are added under their full names', () => {
  const layer = readFileSync(archive('layer', { app: 'hello' }));
  const saved = archive('saved', {
    'c.json': config,
    '1/layer.tar': layer,
    'manifest.json': JSON.stringify([
      { Config: 'c.json', Layers: ['1/layer.tar'], RepoTags: ['app:1', 'localhost:5000/team/app:1'] },
    ]),
  });
  expect(load(saved)).toMatchObject({
    status: 0,
    stderr: '',
    stdout: 'image: docker.io/library/app:1\nimage: localhost:5000/team/app:1\n',
  });
  expect(names()).toEqual(['docker.io/library/app:1', 'localhost:5000/team/app:1']);
  const [{ digest }] = (
    JSON.parse(readFileSync(path.join(layout, 'index.json'), 'utf8')) as {
      readonly manifests: readonly [{ readonly digest: string }];
    }
  ).manifests;
  const manifest = JSON.parse(blob(digest).toString()) as Manifest;
  expect(JSON.parse(blob(manifest.config.digest).toString())).toMatchObject({ config: { Cmd: ['/app'] } });
  expect(manifest.layers.map((row) => blob(row.digest).equals(layer))).toEqual([true]);
});

test('an OCI layout with a compressed layer is loaded', () => {
  const layer = spawnSync('gzip', ['-c'], { input: readFileSync(archive('layer', { app: 'hello' })) }).stdout;
  const digestOf = (content: string | Buffer): string => createHash('sha256').update(content).digest('hex');
  const manifest = JSON.stringify({
    config: { digest: `sha256:${digestOf(config)}` },
    layers: [{ digest: `sha256:${digestOf(layer)}` }],
  });
  const files = Object.fromEntries(
    [config, layer, manifest].map((content) => [`blobs/sha256/${digestOf(content)}`, content]),
  );
  const annotations = { 'io.containerd.image.name': 'example.org/app:2' };
  expect(
    load(
      archive('oci', {
        ...files,
        'index.json': JSON.stringify({ manifests: [{ digest: `sha256:${digestOf(manifest)}`, annotations }] }),
      }),
    ),
  ).toMatchObject({ status: 0, stderr: '' });
  expect(names()).toEqual(['example.org/app:2']);
});

test('a name is asked of Docker, and a directory is read as a layout', () => {
  const saved = archive('saved', {
    'c.json': config,
    'manifest.json': '[{"Config":"c.json","Layers":[],"RepoTags":["app:dev"]}]',
  });
  const docker = `#!/bin/sh
case "$*" in
  "image inspect app:dev") ;;
  "save app:dev") cat ${saved} ;;
  *) echo "Error: No such image: $3" >&2; exit 1 ;;
esac
`;
  writeTree(folder, { 'bin/docker': docker });
  chmodSync(path.join(folder, 'bin/docker'), 0o755);
  const env = { ...process.env, PATH: `${folder}/bin:${process.env['PATH']}` };
  expect(load('app:dev', env)).toMatchObject({ status: 0, stdout: 'image: docker.io/library/app:dev\n' });
  expect(load('other:1', env)).toMatchObject({ status: 1, stderr: expect.stringContaining('No such image: other:1') });
  const copy = path.join(folder, 'copy');
  expect(spawnSync('cp', ['-r', layout, copy]).status).toBe(0);
  writeTree(layout, { 'index.json': '{"manifests":[]}' });
  expect(load(copy)).toMatchObject({ status: 0, stdout: 'image: docker.io/library/app:dev\n' });
  expect(load(folder)).toMatchObject({ status: 1, stderr: expect.stringContaining('it is not an OCI layout') });
});

test('invalid archives are rejected with the reason and change nothing', () => {
  const wrong = { ...(JSON.parse(config) as object), architecture: 'arm64' };
  const cases: readonly (readonly [string, string])[] = [
    [path.join(folder, 'absent.tar'), 'does not exist'],
    [path.join(layout, 'index.json'), 'is not a valid tar archive'],
    [archive('other', { readme: 'hello' }), 'contains neither manifest.json'],
    [
      archive('nameless', { 'c.json': config, 'manifest.json': '[{"Config":"c.json","Layers":[],"RepoTags":null}]' }),
      'has no name',
    ],
    [
      archive('arm', {
        'c.json': JSON.stringify(wrong),
        'manifest.json': '[{"Config":"c.json","Layers":[],"RepoTags":["app:1"]}]',
      }),
      'is for arm64',
    ],
  ];
  for (const [file, reason] of cases) {
    const { status, stderr } = load(file);
    expect(stderr).toContain(reason);
    expect(status).toBe(1);
  }
  expect(names()).toEqual([]);
});
