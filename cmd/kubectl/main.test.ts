import { once } from 'node:events';
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo, connect, createServer as createTcpServer, type Server, type Socket } from 'node:net';
import path from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { readYaml } from '../../pkg/api/yaml/read-yaml.ts';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import { type ControlPlane, startControlPlane } from '../../pkg/libraries/embedded/control-plane.ts';
import { findPlugin, runPlugin } from '../../pkg/kubectl/host/plugins.ts';
import { runInProcess } from './main.ts';

const directory = temporaryDirectory('kubectl-main-');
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
  plane = await startControlPlane({ controllers: [], scheduler: false, kubernetesVersion: '1.36' });
  file('admin', plane.kubeconfig);
});
afterAll(async () => {
  await plane.stop();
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

  test('do not read a file outside a kustomization through a symlink', async () => {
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

  test('reads patterns, UTF-16, JSON streams and typed lists, and continues after an invalid file', async () => {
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

  test('view --minify prints the context of --context, with paths relative to the kubeconfig', async () => {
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

  test('writes no cache, and makes a new kubeconfig readable only by its owner', async () => {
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

describe('global flags', () => {
  test('-v=6 logs each request, and higher levels warn that they add nothing', async () => {
    const line =
      /^I\d{4} .*\] "Response" verb="GET" url="https:.*\/nodes\/nope" status="404 Not Found" milliseconds=\d+$/m;
    expect((await kubectl('get node nope -v=5')).err).not.toMatch(line);
    expect((await kubectl('get node nope -v=6')).err).toMatch(line);
    expect((await kubectl('get node nope -v=8')).err).toMatch(/^Warning: this kubectl does not log headers/);
  });

  test('impersonation sends every group and extra value', async () => {
    const flags = '--as=bob --as-group=a --as-group=b --as-user-extra=x.io/k=1 --as-user-extra=x.io/k=2=3';
    expect(await printed(`auth whoami ${flags}`)).toMatchObject({
      status: { userInfo: { groups: ['a', 'b', 'system:authenticated'], extra: { 'x.io/k': ['1', '2=3'] } } },
    });
  });

  test.each(['exec p -- true', 'port-forward p :80'])('--as applies to the stream of %s', async (line) => {
    const pod = `{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: c, image: a}]}}`;
    await kubectl('create serviceaccount default');
    await kubectl(`apply -f ${file('pod.yaml', pod)}`);
    await kubectl('patch pod p --subresource=status -p {"status":{"phase":"Running"}}');
    await kubectl('create role reader --verb=get --resource=pods');
    await kubectl('create rolebinding reader --role=reader --user=reader');
    expect((await kubectl(`--as=reader ${line}`)).err).toMatch(/User "reader" cannot \w+ resource "pods\/\w+"/);
  });

  test('--match-server-version rejects only a different version', async () => {
    const matching = await startControlPlane({ controllers: [], scheduler: false });
    const kubeconfig = file('matching', matching.kubeconfig);
    const { code } = await kubectl(`get namespaces --match-server-version --kubeconfig=${kubeconfig}`);
    await matching.stop();
    expect(code).toBe(0);
    const server = createServer((_, response) => response.end('{"gitVersion":"v1.2.3"}'));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const flags = `--match-server-version --server=http://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
    const [online, offline] = [await kubectl(`get pods ${flags}`), await kubectl(`config view ${flags}`)];
    server.close();
    expect(online.err).toContain('server version (v1.2.3) differs from client version');
    expect(offline.code).toBe(0);
  });
});

test('apply --overwrite=false keeps a field that another client changed', async () => {
  const apply = `apply --overwrite=false -f ${file('kept.yaml', configMap('kept', '{a: b}'))}`;
  expect((await kubectl(apply)).out).toBe('configmap/kept created\n');
  await kubectl('patch configmap kept -p {"data":{"other":"c"}}');
  expect((await kubectl(apply)).out).toBe('configmap/kept unchanged\n');
  await kubectl('patch configmap kept -p {"data":{"a":"c"}}');
  expect((await kubectl(apply)).err).toContain('conflicts with changes made from original to current');
  expect(await printed('get configmap kept')).toMatchObject({ data: { a: 'c' } });
});

test('config view --merge=false needs --kubeconfig, and prints the names of extensions first', async () => {
  const config = file('extended', 'extensions: [{extension: {b: 1, a: 2}, name: z}, {extension: {}, name: k}]');
  const { out } = await kubectl(`--kubeconfig=${config} config view --merge=false -o json`);
  expect(out.replace(/\s/g, '')).toContain('[{"name":"k","extension":{}},{"name":"z","extension":{"a":2,"b":1}}]');
  process.env['KUBECONFIG'] = config;
  const { err } = await kubectl('--kubeconfig= config view --merge=false');
  delete process.env['KUBECONFIG'];
  expect(err).toBe('error: if merge==false a precise file must be specified\n');
});

test.each([
  ['get pods --context=nope', 'Error in configuration: context was not found for specified context: nope'],
  ['get pods --context=nope -n a', 'error: context "nope" does not exist'],
  ['get namespaces --sort-by=.nope', 'No resources found'],
  ['taint pod p a=b:NoSchedule a-', 'error: invalid resource type pod, only node types are supported'],
  [
    'rollout undo ns/default',
    'error: error retrieving rollbacker for "Namespace", no visitor method exists for { Namespace}',
  ],
  ['delete pods --all -l a=b', "error: setting 'all' parameter but found a non empty selector. "],
  ['auth reconcile -f - --dry-run=server', 'error: --dry-run=server for command reconcile is not supported yet'],
  ['logs nope --since-time=x', 'error: parsing time "x" as "2006-01-02T15:04:05Z07:00": cannot parse "x" as "2006"'],
  [
    'create deployment x y --image=a --dry-run',
    "error: exactly one NAME is required, got 2\nSee 'kubectl create deployment -h' for help and examples",
  ],
  [
    'rollout pause crd -l a=b',
    'no kind "CustomResourceDefinitionList" is registered for version "apiextensions.k8s.io/v1" in scheme "pkg/scheme/scheme.go:28"',
  ],
])("%s prints upstream's error", async (line, message) => {
  expect((await kubectl(line)).err).toBe(`${message}\n`);
});

test.each([
  ['patch namespace default -p {"metadata":{"labels":{"a":"b"}}} --dry-run=client', 'namespace/default patched\n'],
  ['get namespace default --sort-by=.nope --no-headers', 'default '],
  ['create role r --verb=get --resource=* --dry-run=client -o jsonpath={.rules[0].apiGroups}', '[""]'],
])("%s prints upstream's result", async (line, start) => {
  expect((await kubectl(line)).out.slice(0, start.length)).toBe(start);
});

test('describe shows an IPv6 host of a probe in brackets', async () => {
  const pod = `{apiVersion: v1, kind: Pod, metadata: {name: probed},
    spec: {containers: [{name: c, image: a, livenessProbe: {httpGet: {host: "::1", port: 80}}}]}}`;
  await kubectl('create serviceaccount default');
  await kubectl(`create -f ${file('probed.yaml', pod)}`);
  expect((await kubectl('describe pod probed')).out).toContain('http-get http://[::1]:80/ ');
});

test('api-resources prints an APIResourceList', async () => {
  expect(await printed('api-resources --api-group=policy')).toMatchObject({
    kind: 'APIResourceList',
    resources: [{ name: 'poddisruptionbudgets', group: 'policy', version: 'v1', shortNames: ['pdb'] }],
  });
});

test('set env --list --resolve prints the values of references', async () => {
  const env = `[{name: A, valueFrom: {secretKeyRef: {name: s, key: k}}}, {name: B, valueFrom: {secretKeyRef: {name: s, key: x}}},
    {name: C, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]`;
  const pod = `{apiVersion: v1, kind: Pod, metadata: {name: e}, spec: {containers: [{name: c, env: ${env}}]}}`;
  await kubectl('create secret generic s --from-literal=k=v');
  expect(await kubectl(`set env --local -f ${file('env.yaml', pod)} --list --resolve`)).toEqual({
    code: 0,
    out: '# Pod e, container c\nA=v\n# B from secret s, key x\nC=e\n',
    err: 'error retrieving reference for B: key x not found in secret s\n',
  });
});

describe('a StatefulSet without revisions', () => {
  const manifest = file(
    'db.yaml',
    `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {selector: {matchLabels: {a: b}},
      template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: a}]}}}}`,
  );

  test('has no rollout history, also with --revision', async () => {
    await kubectl(`create -f ${manifest}`);
    expect((await kubectl('rollout history sts/db --revision=1')).out).toBe(
      'statefulset.apps/db with revision #1\nNo rollout history found.\n',
    );
  });

  test('set env --local does not read --from from the server', async () => {
    const { err } = await kubectl(`set env -f ${manifest} --local --from=cm/nope`);
    expect(err).toBe('error: unsupported resource specified in --from\n');
  });
});

test('explain --max-depth limits the levels of fields', async () => {
  const { out } = await kubectl('explain deployments.spec --recursive --max-depth=2');
  expect([/^ {4}matchLabels\t/m.test(out), /^ {6}containers\t/m.test(out)]).toEqual([true, false]);
  expect((await kubectl('explain pods --max-depth=2')).err).toBe('error: --max-depth requires --recursive\n');
  expect((await kubectl('explain pods -R --max-depth=-1')).err).toBe('error: --max-depth must be non-negative\n');
});

describe('--proxy-url', () => {
  const requests: string[] = [];
  const relay = (client: Socket, port: number, reply: string | Uint8Array): void => {
    const server = connect(port, '127.0.0.1', () => {
      client.write(reply);
      client.pipe(server).pipe(client);
    });
    client.on('error', () => server.destroy());
    server.on('error', () => client.destroy());
  };
  const http = createServer().on('connect', ({ url = '', headers }, client: Socket) => {
    requests.push(url);
    if (headers['proxy-authorization'] === `Basic ${btoa('me:p@ss')}`)
      relay(client, Number(url.split(':')[1]), 'HTTP/1.1 200 OK\r\n\r\n');
    else client.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
  });
  const socks = createTcpServer((client) => {
    client.once('data', () => {
      client.write(Uint8Array.of(5, 2));
      client.once('data', (login: Buffer) => {
        if (login.toString() !== '\x01\x02me\x04p@ss') return void client.end(Uint8Array.of(1, 1));
        client.write(Uint8Array.of(1, 0));
        client.once('data', (request: Buffer) => {
          const port = request.readUInt16BE(request.length - 2);
          requests.push(`${request.subarray(4, -2).join('.')}:${String(port)}`);
          relay(client, port, Uint8Array.of(5, 0, 0, 1, 127, 0, 0, 1, 0, 0));
        });
      });
    });
  });
  const address = (server: Server): string => `127.0.0.1:${String((server.address() as AddressInfo).port)}`;
  beforeAll(() => Promise.all([http, socks].map((server) => once(server.listen(0, '127.0.0.1'), 'listening'))));
  afterAll(() => {
    http.close();
    socks.close();
  });

  test.each([
    ['http', http, '407 Proxy Authentication Required'],
    ['socks5', socks, 'Authentication failed'],
  ])('reaches the server through a proxy of type %s', async (scheme, server, rejection) => {
    requests.length = 0;
    const flag = `--proxy-url=${scheme}://me:p%40ss@${address(server)}`;
    expect((await kubectl(`get namespace default -o name ${flag}`)).out).toBe('namespace/default\n');
    expect([...new Set(requests)]).toEqual([/server: "?https:..([^"\s]+)/.exec(plane.kubeconfig)?.[1]]);
    expect((await kubectl(`get --raw /api ${flag} --tls-server-name=other`)).err).toMatch(/certificate/);
    expect((await kubectl(`get --raw /api ${flag.replace('p%40ss', 'wrong')}`)).err).toContain(rejection);
  });

  test('overrides the proxy-url of the kubeconfig', async () => {
    const config = file('proxied', plane.kubeconfig.replace(/^( *)server:/m, '$1proxy-url: ftp://a\n$&'));
    const get = `get namespace default -o name --kubeconfig=${config}`;
    expect((await kubectl(get)).err).toBe('error: unsupported scheme "ftp", must be http, https, or socks5\n');
    expect((await kubectl(`${get} --proxy-url=http://me:p%40ss@${address(http)}`)).code).toBe(0);
  });
});

describe('plugins', () => {
  const bin = path.join(directory, 'bin');
  beforeAll(() => {
    for (const name of ['a', 'a-b_c', 'create-d', 'get', 'create-secret'])
      chmodSync(file(`bin/kubectl-${name}`, '#!/bin/sh\n"$KUBECTL_PATH" "$@"\nexit 7\n'), 0o755);
    file('bin/kubectl-text', '');
  });

  test.each([
    ['a b-c d --e', 'a-b_c', 'd --e'],
    ['a --b-c', 'a', '--b-c'],
    ['create d e', 'create-d', 'e'],
  ])('%s runs kubectl-%s', (line, name, rest) => {
    expect(findPlugin(line.split(' '), bin)).toEqual({ file: `${bin}/kubectl-${name}`, args: rest.split(' ') });
  });

  test.each(['get', 'create secret', 'text', '-n x a'])('%s runs no plugin', (line) => {
    expect(findPlugin(line.split(' '), bin)).toBeUndefined();
  });

  test('a plugin runs kubectl through KUBECTL_PATH, and sets the exit code', async () => {
    const called = path.join(directory, "it's called");
    const kubectlCommand = ['/bin/sh', '-c', 'echo "$@" > "$0"', called];
    expect(await runPlugin({ file: `${bin}/kubectl-a`, args: ['get', 'pods'] }, kubectlCommand)).toBe(7);
    expect(readFileSync(called, 'utf8')).toBe('get pods\n');
  });

  test('plugin list warns about plugins that cannot run', async () => {
    const environment = jest.replaceProperty(process, 'env', { ...process.env, PATH: bin });
    const { out, err } = await kubectl('plugin list --name-only').finally(() => environment.restore());
    expect(out).toContain('are available:\n\nkubectl-a\nkubectl-a-b_c\n');
    expect(err.split('\n')).toEqual([
      '  - warning: kubectl-create-secret overwrites existing command: "kubectl create secret"',
      '  - warning: kubectl-get overwrites existing command: "kubectl get"',
      `  - warning: ${bin}/kubectl-text identified as a kubectl plugin, but it is not executable`,
      'error: 3 plugin warnings were found',
      '',
    ]);
  });
});

test('finds the kinds that 1.37 adds', async () => {
  const newer = await startControlPlane({ controllers: [], scheduler: false, kubernetesVersion: '1.37' });
  try {
    const flag = `--kubeconfig=${file('newer', newer.kubeconfig)}`;
    const [before, after] = [await kubectl('api-resources -o name'), await kubectl(`api-resources -o name ${flag}`)];
    const added = after.out.split('\n').filter((name) => !before.out.split('\n').includes(name));
    expect(added.sort()).toEqual([
      'clustertrustbundles.certificates.k8s.io',
      'devicetaintrules.resource.k8s.io',
      'podcertificaterequests.certificates.k8s.io',
      'storageversionmigrations.storagemigration.k8s.io',
    ]);
    expect((await kubectl(`get ${added.join()} ${flag}`)).code).toBe(0);
    expect((await kubectl(`explain clustertrustbundles.spec ${flag}`)).out).toMatch(/VERSION: +v1\n[^]*trustBundle/);
  } finally {
    await newer.stop();
  }
});
