import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { SystemClock } from '../base/clock.ts';
import { CredentialFiles } from '../client/credentials.ts';
import { TlsTransport } from '../client/http2-transport.ts';
import { parseKubeconfig } from '../client/kubeconfig.ts';
import type { Transport } from '../client/transport.ts';
import { type ControlPlane, startControlPlane } from '../libraries/embedded/control-plane.ts';
import { createSigningRequest } from '../base/pki/signing-requests.ts';
import { toBase64 } from './base64.ts';
import { complete } from './complete.ts';
import { runKubectl } from './run.ts';
import type { ExtendedTerminal } from './terminal.ts';

const clock = new SystemClock();
const signal = new AbortController().signal;
const files: Record<string, string> = {};
let plane: ControlPlane;
let transport: Transport;

beforeAll(async () => {
  plane = await startControlPlane({ nodes: 1 });
  const config = parseKubeconfig(plane.kubeconfig, { file: 'test' });
  transport = new TlsTransport(config, new CredentialFiles(config, clock), clock);
});
afterAll(async () => {
  transport.close();
  await plane.stop();
});

interface Outcome {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

function terminal(written: string[][], more: Partial<ExtendedTerminal> = {}): ExtendedTerminal {
  return {
    transport,
    clock,
    namespace: 'default',
    readFile: (path) =>
      files[path] === undefined ? Promise.reject(new Error('ENOENT')) : Promise.resolve(files[path]),
    out: (text) => void written[0]?.push(text),
    err: (text) => void written[1]?.push(text),
    ...more,
  };
}

async function kubectl(line: string, more?: Partial<ExtendedTerminal>): Promise<Outcome> {
  const written: string[][] = [[], []];
  const code = await runKubectl(line.split(' '), terminal(written, more), signal);
  const [out = [], err = []] = written;
  return { code, out: out.join(''), err: err.join('') };
}

const ok = async (line: string): Promise<string> => {
  const { code, out, err } = await kubectl(line);
  expect({ line, code, err }).toEqual({ line, code: 0, err: '' });
  return out;
};

const web = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {app: web}}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: c, image: "nginx:1", ports: [{containerPort: 80}]}]}
`;

test('creates a deployment from a file, changes it and deletes it', async () => {
  files['web.yaml'] = web;
  expect(await ok('apply -f web.yaml')).toBe('deployment.apps/web created\n');
  expect(await ok('apply -f web.yaml')).toBe('deployment.apps/web unchanged\n');
  expect(await ok('rollout status deploy/web')).toMatch(/deployment "web" successfully rolled out\n$/);
  expect(await ok('get deploy web')).toMatch(/^NAME +READY +UP-TO-DATE +AVAILABLE +AGE\nweb +2\/2 +2 +2 +\d+s\n$/);
  expect(await ok('set image deploy/web c=nginx:2')).toBe('deployment.apps/web image updated\n');
  await ok('rollout status deploy/web');
  expect(await ok('rollout history deploy/web')).toBe(
    'deployment.apps/web \nREVISION  CHANGE-CAUSE\n1         <none>\n2         <none>\n\n',
  );
  expect(await ok('describe deploy web')).toMatch(/^ +Image: +nginx:2$/m);
  expect(await ok('expose deploy web --port=80')).toBe('service/web exposed\n');
  expect(await ok('get svc web -o jsonpath={.spec.selector}')).toBe('{"app":"web"}');
  expect(await ok('scale deploy web --replicas=0')).toBe('deployment.apps/web scaled\n');
  expect(await ok('delete -f web.yaml')).toBe('deployment.apps "web" deleted from default namespace\n');
});

test.each([
  ['names', 'cm/names-1 cm/names-2'],
  ['file', '-f pair.yaml'],
])('wait --for=create waits until all objects exist: %s', async (name, objects) => {
  files['pair.yaml'] = [1, 2]
    .map((n) => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: file-${n}}\n`)
    .join('---\n');
  await ok(`create configmap ${name}-1`);
  expect(await kubectl(`wait --for=create --timeout=200ms ${objects}`)).toEqual({
    code: 1,
    out: '',
    err: 'error: timed out waiting for the condition\n',
  });
  const waiting = ok(`wait --for=create ${objects}`);
  await ok(`create configmap ${name}-2`);
  expect(await waiting).toBe(`configmap/${name}-1 condition met\nconfigmap/${name}-2 condition met\n`);
});

test('wait prints the object in the state that has met the condition', async () => {
  await ok('create configmap counter');
  let count = 0;
  const waiting = ok('wait cm/counter --for=jsonpath={.metadata.labels.count}=5 -o jsonpath={.metadata.labels.count}');
  while (count < 5) await ok(`label cm/counter --overwrite count=${++count}`);
  expect(await waiting).toBe('5');
});

test('runs a pod, waits for it and drains its node', async () => {
  expect(await ok('run p --image=nginx')).toBe('pod/p created\n');
  expect(await ok('wait --for=condition=Ready pod/p')).toBe('pod/p condition met\n');
  const node = (await ok('get nodes -o name')).trim().replace('node/', '');
  const { code, err } = await kubectl(`drain ${node}`);
  expect([code, err]).toEqual([
    1,
    expect.stringContaining('cannot delete Pods that declare no controller (use --force to override): default/p'),
  ]);
  expect((await kubectl(`drain ${node} --force --grace-period=0`)).out).toContain(`node/${node} drained\n`);
  expect(await ok(`uncordon ${node}`)).toBe(`node/${node} uncordoned\n`);
});

test('prints server errors instead of throwing them', async () => {
  expect(await kubectl('get pods nope')).toEqual({
    code: 1,
    out: '',
    err: 'Error from server (NotFound): pods "nope" not found\n',
  });
  expect((await kubectl('get nopes')).err).toBe('error: the server doesn\'t have a resource type "nopes"\n');
});

test('a read-only terminal rejects writes before sending any request', async () => {
  const unused: Transport = {
    send: () => Promise.reject(new Error('no request was expected')),
    close: () => undefined,
  };
  const more = { readOnly: 'This cluster is only to be looked at.', transport: unused };
  expect(await kubectl('delete pod p', more)).toEqual({ code: 1, out: '', err: `${more.readOnly}\n` });
});

test('an unsupported command suggests an alternative, regardless of its flags', async () => {
  expect((await kubectl('port-forward p 80 --address=x')).err).toBe(
    'error: port-forward is not supported in this terminal: expose the pod with a NodePort Service\n',
  );
});

test('a terminal without streaming support reports an error', async () => {
  await ok('run q --image=nginx');
  await ok('wait --for=condition=Ready pod/q');
  expect((await kubectl('exec q -- ls')).err).toBe(
    'error: exec requires a streaming connection, which this terminal does not support\n',
  );
});

const role = (verbs: string): string => `apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: reader}
rules: [{apiGroups: [""], resources: [pods], verbs: [${verbs}]}]
`;

test('auth reconcile adds missing rules, and removes extra rules only on request', async () => {
  files['role.yaml'] = role('get, list');
  const done = 'role.rbac.authorization.k8s.io/reader reconciled\n';
  const rule = (verb: string): string =>
    `\t\t{Verbs:[${verb}] APIGroups:[] Resources:[pods] ResourceNames:[] NonResourceURLs:[]}\n`;
  expect((await kubectl('auth reconcile -f role.yaml')).err).toMatch(/^\treconciliation required create\n/);
  expect(await kubectl('auth reconcile -f role.yaml')).toEqual({ code: 0, out: done, err: '' });
  files['role.yaml'] = role('get, watch');
  expect(await kubectl('auth reconcile -f role.yaml')).toEqual({
    code: 0,
    out: done,
    err: `\treconciliation required update\n\tmissing rules added:\n${rule('watch')}`,
  });
  expect((await kubectl('auth reconcile -f role.yaml --remove-extra-permissions')).err).toBe(
    `\treconciliation required update\n\textra rules removed:\n${rule('list')}`,
  );
  files['verbs.tmpl'] = '{{range .rules}}{{.verbs}}{{end}}';
  expect(await ok('get role reader -o go-template-file=verbs.tmpl')).toBe('[get watch]');
});

test('debug adds a container to a pod, or creates a copy without labels', async () => {
  await ok('run d --image=nginx --labels=app=d');
  await ok('wait --for=condition=Ready pod/d');
  expect(await ok('debug d --image=busybox -c tools')).toBe('');
  const added = await ok('get pod d -o jsonpath={.spec.ephemeralContainers[0]}');
  expect(JSON.parse(added)).toMatchObject({
    name: 'tools',
    image: 'busybox',
    securityContext: { capabilities: { add: ['SYS_PTRACE'] } },
  });
  expect(await ok('debug d --image=busybox --copy-to=copy')).toMatch(
    /^Defaulting debug container name to debugger-\w{5}\.\n$/,
  );
  expect(await ok('get pod copy -o jsonpath={.metadata.labels}{.spec.shareProcessNamespace}')).toBe('true');
  expect((await kubectl('debug nope --image=x')).err).toBe('Error from server (NotFound): pods "nope" not found\n');
});

test('certificate approves a request once, and cannot deny an approved request', async () => {
  const signingRequest = toBase64((await createSigningRequest({ commonName: 'me' })).csrPem);
  files['csr.yaml'] = `apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: me}
spec: {request: ${signingRequest}, signerName: kubernetes.io/kube-apiserver-client, usages: [client auth]}
`;
  await ok('create -f csr.yaml');
  const approved = 'certificatesigningrequest.certificates.k8s.io/me approved\n';
  expect(await ok('certificate approve me')).toBe(approved);
  expect(await ok('certificate approve me')).toBe(approved);
  expect(await ok('get csr me -o jsonpath={.status.conditions[*].reason}')).toBe('KubectlApprove');
  expect((await kubectl('certificate deny me')).err).toBe(
    'error: certificate signing request "me" is already Approved\n',
  );
});

test('completes commands, flags, resource types, names and namespaces', async () => {
  const words = (line: string): Promise<readonly string[]> => complete(line.split(' '), terminal([]), signal);
  expect(await words('des')).toEqual(['describe']);
  expect(await words('rollout un')).toEqual(['undo']);
  expect(await words('get --sort')).toEqual(['--sort-by']);
  expect(await words('get deploy')).toEqual(['deployments.apps']);
  expect(await words('get ns kube-s')).toEqual(['kube-system']);
  expect(await words('get pods -n kube-p')).toEqual(['kube-public']);
  expect(await words('describe ns/kube-s')).toEqual(['ns/kube-system']);
});

test.each([
  ['set image deployments --field-selector=metadata.name=a nginx=nginx:2', '--field-selector'],
  ['rollout undo deployment/a --field-manager=mine', '--field-manager'],
])('"%s" is rejected, as by upstream', async (line, flag) => {
  expect((await kubectl(line)).err).toContain(`unknown flag: ${flag}`);
});
