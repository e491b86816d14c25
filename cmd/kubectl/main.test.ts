import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { readYaml } from '../../pkg/api/yaml/read-yaml.ts';
import { type ControlPlane, startControlPlane } from '../../pkg/embedded/control-plane.ts';
import { runInProcess } from './main.ts';

const directory = mkdtempSync(path.join(tmpdir(), 'kubectl-main-'));
let plane: ControlPlane;

/** Writes a file, and returns its path. */
function file(name: string, content: string | Uint8Array): string {
  const place = path.join(directory, name);
  mkdirSync(path.dirname(place), { recursive: true });
  writeFileSync(place, content);
  return place;
}

async function kubectl(line: string): Promise<{ code: number; out: string; err: string }> {
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const args = [`--kubeconfig=${directory}/admin`, ...line.split(' ')];
  const code = await runInProcess(args, { stdin: Readable.from([]), stdout, stderr }, new AbortController().signal);
  return { code, out: await text(stdout.end()), err: await text(stderr.end()) };
}

const printed = async (line: string): Promise<unknown> => readYaml((await kubectl(`${line} -o json`)).out);
const configMap = (name: string, data = '{}'): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: ${data}\n`;

beforeAll(async () => {
  plane = await startControlPlane({ controllers: [], scheduler: false });
  file('admin', plane.kubeconfig);
});
afterAll(async () => {
  await plane.stop();
  rmSync(directory, { recursive: true });
});

describe('Secrets and ConfigMaps', () => {
  const key = file('key.der', Uint8Array.of(0x30, 0x82, 0xff));

  test('keep the bytes of files', async () => {
    expect(await printed(`create secret generic bytes --from-file=${key}`)).toMatchObject({
      data: { 'key.der': 'MIL/' },
    });
    expect(
      await printed(`create configmap bytes --from-file=${key} --from-file=${file('marked', '\ufeffa\r\n')}`),
    ).toMatchObject({
      binaryData: { 'key.der': 'MIL/' },
      data: { marked: '\ufeffa\r\n' },
    });
    file('generated/key.der', readFileSync(key));
    file('generated/kustomization.yaml', 'secretGenerator: [{name: s, files: [key.der]}]');
    expect((await kubectl(`kustomize ${directory}/generated`)).out).toContain('key.der: MIL/');
  });

  test('keep the quotes of literals', async () => {
    expect(await printed('create configmap quotes --from-literal=p="q"')).toMatchObject({ data: { p: '"q"' } });
  });

  test('take a name without a value from the environment, and reject an env file that is not text', async () => {
    const names = file('names.env', Buffer.from('\ufeffPATH\r\nA=é\r\n', 'utf16le'));
    expect(await printed(`create configmap env --from-env-file=${names}`)).toMatchObject({
      data: { PATH: process.env['PATH'], A: 'é' },
    });
    expect((await kubectl(`create configmap a --from-env-file=${key}`)).err).toContain('invalid utf8 bytes at line 1');
  });

  test('get no file from outside a kustomization through a link', async () => {
    file('linked/kustomization.yaml', 'configMapGenerator: [{name: s, files: [link]}]');
    symlinkSync('../admin', path.join(directory, 'linked/link'));
    expect(await kubectl(`kustomize ${directory}/linked`)).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringContaining('security') as string,
    });
  });
});

describe('-f', () => {
  test('keeps 64-bit integers through the server and the last applied configuration', async () => {
    const job = (seconds: string): string =>
      file(
        'job.yaml',
        `{apiVersion: batch/v1, kind: Job, metadata: {name: long}, spec: {activeDeadlineSeconds: ${seconds},
        template: {spec: {restartPolicy: Never, containers: [{name: c, image: a}]}}}}`,
      );
    await kubectl(`apply -f ${job('9007199254740993')}`);
    expect((await kubectl('get job long -o jsonpath={.spec.activeDeadlineSeconds}')).out).toBe('9007199254740993');
    expect((await kubectl(`apply -f ${job('9_007_199_254_740_993')}`)).out).toContain('unchanged');
    expect((await kubectl(`apply -f ${job('9007199254740992')}`)).out).toContain('configured');
  });

  test('reads patterns, UTF-16, JSON streams and typed lists, and goes on after a bad file', async () => {
    file('all/a.yaml', Buffer.from(`\ufeff${configMap('a')}`, 'utf16le'));
    file('all/b.yaml', 'replicas: 3');
    file('all/c.json', '{"apiVersion":"v1","kind":"ConfigMapList","items":[{"metadata":{"name":"c"}}]}'.repeat(2));
    expect(await kubectl(`apply -f ${directory}/al?/[a-c].*`)).toEqual({
      code: 1,
      out: 'configmap/a created\nconfigmap/c created\nconfigmap/c unchanged\n',
      err: expect.stringContaining('b.yaml": error validating data') as string,
    });
    expect(await kubectl(`delete -f ${directory}/all --ignore-not-found -o name`)).toMatchObject({
      code: 1,
      out: 'configmap/a\nconfigmap/c\n',
    });
  });

  test('does not delete the whole collection for an object without a name', async () => {
    await kubectl('create configmap bystander');
    expect((await kubectl(`delete -f ${file('nameless.yaml', 'apiVersion: v1\nkind: ConfigMap')}`)).err).toContain(
      'name may not be empty',
    );
    expect((await kubectl('get configmap bystander')).code).toBe(0);
  });

  test('restores an object if apply --force cannot create the new one', async () => {
    await kubectl(`apply -f ${file('forced.yaml', configMap('forced', '{a: b}'))}`);
    expect((await kubectl(`apply --force -f ${file('forced.yaml', configMap('forced', '{"a b": c}'))}`)).code).toBe(1);
    expect(await printed('get configmap forced')).toMatchObject({ data: { a: 'b' } });
  });

  test('removes fields of client-side apply with the first server-side apply', async () => {
    await kubectl(`apply -f ${file('moved.yaml', configMap('moved', '{a: b, old: c}'))}`);
    await kubectl(`apply --server-side -f ${file('moved.yaml', configMap('moved', '{a: b}'))}`);
    expect((await kubectl('get configmap moved -o jsonpath={.data}')).out).toBe('{"a":"b"}');
  });
});

describe('config', () => {
  const content = `current-context: prod
preferences: {colors: true}
extensions: [{name: tool, extension: {a: 1}}]
clusters: [{name: prod, cluster: {server: p}}, {name: dev, cluster: {server: d, certificate-authority: ca.crt}}]
users: [{name: prod, user: {token: of-prod}}, {name: dev, user: {token: of-dev}}]
contexts: [{name: prod, context: {cluster: prod, user: prod}}, {name: dev, context: {cluster: dev, user: dev}}]`;

  test('view --minify prints the context of --context, with files from beside the kubeconfig', async () => {
    file('kube/ca.crt', 'hi');
    const { out } = await kubectl(
      `--kubeconfig=${file('kube/config', content)} config view --minify --flatten --context=dev`,
    );
    expect(out).not.toContain('prod');
    expect(readYaml(out)).toMatchObject({
      'current-context': 'dev',
      clusters: [{ cluster: { 'certificate-authority-data': 'aGk=' } }],
    });
  });

  test('use-context keeps preferences and extensions, and writes through a link', async () => {
    const target = file('kube/config', Buffer.from(`\ufeff${content}`, 'utf16le'));
    symlinkSync(target, path.join(directory, 'link'));
    await kubectl(`--kubeconfig=${directory}/link config use-context dev`);
    expect(readYaml(readFileSync(target))).toMatchObject({
      'current-context': 'dev',
      preferences: { colors: true },
      extensions: [{ name: 'tool' }],
    });
  });

  test('writes no cache, and a new kubeconfig only for its owner', async () => {
    expect((await kubectl(`--cache-dir=${directory}/cache get namespaces`)).code).toBe(0);
    expect(readdirSync(directory)).not.toContain('cache');
    await kubectl(`--kubeconfig=${directory}/new config set-credentials a --token=b`);
    expect(statSync(path.join(directory, 'new')).mode & 0o777).toBe(0o600);
  });
});

describe('text from the cluster', () => {
  beforeAll(async () => {
    const event = `{apiVersion: v1, kind: Event, metadata: {name: e}, type: Normal, reason: "a\\e[2J", message: "b\\e[2J\\rc",
      involvedObject: {kind: Pod, name: p, namespace: default}}`;
    await kubectl(`create -f ${file('event.yaml', event)}`);
  });

  test.each([
    'get events',
    'get events -o wide',
    'events',
    'describe event e',
    'get events -o custom-columns=M:.message',
  ])('escapes control characters in %s', async (line) => {
    const { out } = await kubectl(line);
    expect(out).toContain('b^[[2J');
    expect(out).toMatch(/^[ -~\n]+$/);
  });
});

test.each([
  'apply -f - --overwrite=false',
  'get pods -v=6',
  'get pods --match-server-version',
  'config view --merge=false',
])('rejects %s instead of ignoring the flag', async (line) => {
  expect(await kubectl(line)).toMatchObject({
    code: 1,
    err: expect.stringContaining('not supported by this kubectl') as string,
  });
});
