import { X509Certificate } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { removeTree } from '../../../pkg/base/files/file-tree.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';
import { createCertificate, type KeyPair } from '../../../pkg/base/pki/certificates.ts';
import type { Cluster } from '../../../pkg/cluster/model/contracts/node.ts';
import { Progress } from '../../../pkg/cluster/model/contracts/progress.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { startCluster } from '../../../pkg/libraries/start-cluster/start-cluster.ts';
import { openCluster } from '../../../pkg/cluster/saved/open-cluster.ts';

/** Clusters that release 29933703 saved start with all their data, even a year later. */
jest.setTimeout(600_000);

const project = path.resolve(__dirname, '../../..');
const samples = path.join(project, 'test/repository/releases/stores/29933703');
const dayMs = 86_400_000;

let stateDirectory: string;
let cluster: Cluster | undefined;
beforeEach(async () => {
  stateDirectory = fs.mkdtempSync(path.join(tmpdir(), 'released-'));
  const images = path.join(project, '.coxswain/cache');
  if (fs.existsSync(images))
    await mustRun('cp', ['-al', images, stateDirectory]).catch(() => removeTree(path.join(stateDirectory, 'cache')));
});
afterEach(async () => {
  await cluster?.stop({ force: true });
  cluster = undefined;
  await removeTree(stateDirectory);
});

/** Replaces every certificate that one of the cluster's CAs has issued by one that expired yesterday. */
async function expireCertificates(nodes: string): Promise<number> {
  const read = (file: string): string => fs.readFileSync(file, 'utf8');
  const authorities = ['ca', 'etcd/ca', 'front-proxy-ca']
    .map((name) => path.join(nodes, 'm-k8s/etc/upper/kubernetes/pki', name))
    .map((stem): KeyPair => ({ certPem: read(`${stem}.crt`), keyPem: read(`${stem}.key`) }));
  let count = 0;
  const expired = async (pem: string): Promise<KeyPair | undefined> => {
    const old = new X509Certificate(pem);
    const authority = authorities.find(({ certPem }) => old.verify(new X509Certificate(certPem).publicKey));
    if (old.ca || authority === undefined) return undefined;
    const values = (text: string | undefined, pattern: RegExp): string[] =>
      [...(text ?? '').matchAll(pattern)].map((match) => match[1] ?? '');
    count++;
    return createCertificate(authority, {
      commonName: values(old.subject, /^CN=(.*)$/gm).join(),
      organizations: values(old.subject, /^O=(.*)$/gm),
      dnsNames: values(old.subjectAltName, /DNS:([^,]+)/g),
      ipAddresses: values(old.subjectAltName, /IP Address:([^,]+)/g),
      usages: ['client auth', 'server auth'],
      notBeforeMs: Date.now() - 366 * dayMs,
      notAfterMs: Date.now() - dayMs,
    });
  };
  for (const entry of fs.readdirSync(nodes, { recursive: true, withFileTypes: true })) {
    const file = path.join(entry.parentPath, entry.name);
    if (!entry.isFile() || !/\/(kubernetes|kubelet\/pki)\/.*\.(crt|pem|conf)$/.test(file) || file.includes('/pods/'))
      continue;
    const text = read(file);
    const pem = file.endsWith('.conf') ? atob(/client-certificate-data: (\S+)/.exec(text)?.[1] ?? '') : text;
    const pair = pem === '' ? undefined : await expired(pem);
    if (pair === undefined) continue;
    if (file.endsWith('.crt')) fs.writeFileSync(file.replace(/crt$/, 'key'), pair.keyPem);
    const kubeconfig = text
      .replace(/(?<=client-certificate-data: )\S+/, btoa(pair.certPem))
      .replace(/(?<=client-key-data: )\S+/, btoa(pair.keyPem));
    fs.writeFileSync(
      file,
      file.endsWith('.conf') ? kubeconfig : pair.certPem + (file.endsWith('.pem') ? pair.keyPem : ''),
    );
  }
  return count;
}

test.each([
  ['quick-cluster.tar', 'its own'],
  ['cluster.tar', 'its own'],
  ['cluster.tar', 'expired'],
])('%s with %s certificates serves its data as soon as it has started', async (name, certificates) => {
  const [from, [apiPort = 0]] = [path.join(samples, name), await freePorts(1)];
  if (certificates === 'expired') {
    await openCluster(
      from,
      stateDirectory,
      apiPort,
      new Progress(
        () => undefined,
        () => 0,
        false,
      ),
    );
    // Seven control-plane certificates, four kubeconfigs and three kubelets.
    expect(await expireCertificates(path.join(stateDirectory, 'sandbox/nodes'))).toBe(14);
  }
  let output = '';
  cluster = await startCluster({
    stateDirectory,
    apiPort,
    from,
    offline: true,
    onProgress: (text) => (output += text),
  });
  expect(output).not.toContain('!!');
  const kubectl = (...args: readonly string[]): Promise<string> =>
    mustRun(process.execPath, [
      path.join(project, 'dist/coxswain.cjs'),
      'kubectl',
      `--kubeconfig=${cluster?.kubeconfigFile}`,
      '--namespace=sample',
      ...args,
    ]);
  const note = await kubectl(
    'exec',
    'deploy/web',
    '--',
    'sh',
    '-c',
    'cat /data/note.txt; stat -c "%u:%g %a" /data/note.txt',
  );
  expect(note).toMatch(/^written before the save\s*1000:2000 640\n$/);
  expect(JSON.parse(await kubectl('get', 'configmap/settings', '-o', 'json'))).toMatchObject({
    data: { greeting: 'Grüße, 안녕', answer: '42' },
    binaryData: { bytes: '/u3+7QAB/w==' },
  });
});
