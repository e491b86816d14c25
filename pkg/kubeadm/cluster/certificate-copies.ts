import { decryptText, encryptText, nonceBytes } from '../../base/crypto/aes-gcm.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Random } from '../../base/random.ts';
import { hasCode } from '../../client/client-error.ts';
import { secrets } from '../../client/resources.ts';
import { reader } from './cluster-objects.ts';
import type { ClusterSession } from './session.ts';
import { randomToken, tokenSecret } from './tokens.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import type { NodeFiles } from '../node/files.ts';
import { defaultNodeTokenGroup } from '../config/constants.ts';

/**
 * The certificates that all control plane nodes share are stored in an encrypted Secret for joining nodes:
 *
 *   kubeadm-certs   data: ca.crt, ca.key, etcd-ca.crt ...   each: 12-byte nonce, AES-256-GCM text, 16-byte tag
 *
 * A bootstrap token with a two-hour TTL owns the Secret, so it is garbage collected when the token expires.
 */
const secretName = 'kubeadm-certs';
const lifetime = '2h0m0s';

export function newCertificateKey(random: Random): string {
  return random.bytes(32).toString('hex');
}

/** Throws KubeadmError if the key is wrong. */
export function decrypt(data: Buffer, keyHex: string): string {
  try {
    return decryptText(data, keyHex);
  } catch (cause) {
    throw new KubeadmError(
      'bad-input',
      'error decoding secret data with provided key: the certificate key is wrong; run "kubeadm init phase upload-certs --upload-certs" on a control plane node to get a new one',
      { cause },
    );
  }
}

/** Maps each key of the Secret to its file. */
function copiedFiles(cluster: ClusterConfiguration): ReadonlyMap<string, string> {
  const { certificatesDir, etcd } = cluster;
  const names = ['ca.crt', 'ca.key', 'front-proxy-ca.crt', 'front-proxy-ca.key', 'sa.pub', 'sa.key'];
  const files = new Map(names.map((name) => [name, `${certificatesDir}/${name}`]));
  if (etcd.external === undefined)
    return files
      .set('etcd-ca.crt', `${certificatesDir}/etcd/ca.crt`)
      .set('etcd-ca.key', `${certificatesDir}/etcd/ca.key`);
  const { caFile, certFile, keyFile } = etcd.external;
  return files.set('external-etcd-ca.crt', caFile).set('external-etcd.crt', certFile).set('external-etcd.key', keyFile);
}

export async function uploadCertificates(
  session: ClusterSession,
  cluster: ClusterConfiguration,
  key: string,
  context: { readonly files: NodeFiles; readonly random: Random; readonly nowMs: number; readonly dryRun: boolean },
): Promise<void> {
  const token = {
    token: randomToken(context.random),
    description: 'Proxy for managing TTL for the kubeadm-certs secret',
    ttl: lifetime,
    // The token has no usages. It only limits the lifetime of the Secret.
    usages: [],
    groups: [],
  };
  const owner = tokenSecret(token, context.nowMs);
  await session.apply([owner]);
  const name = `bootstrap-token-${token.token.slice(0, 6)}`;
  const uid = context.dryRun
    ? ''
    : (await session.read(`Secret ${name}`, (client) => client.get(secrets, { namespace: 'kube-system', name })))
        .metadata.uid;
  const data: Record<string, string> = {};
  for (const [entry, file] of copiedFiles(cluster)) {
    const text = file === '' ? undefined : await context.files.readIfExists(file);
    data[entry] = text === undefined ? '' : encryptText(text, key, context.random.bytes(nonceBytes)).toString('base64');
  }
  const secret: JsonObject = {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'Opaque',
    metadata: {
      name: secretName,
      namespace: 'kube-system',
      ownerReferences: [
        { apiVersion: 'v1', kind: 'Secret', name, uid: uid ?? '', controller: true, blockOwnerDeletion: true },
      ],
    },
    data,
  };
  await session.apply([
    secret,
    ...reader('kube-system', 'kubeadm:kubeadm-certs', ['secrets', secretName], [['Group', defaultNodeTokenGroup]]),
  ]);
}

export async function downloadCertificates(
  api: Pick<ClusterSession, 'read'>,
  cluster: ClusterConfiguration,
  key: string,
  files: NodeFiles,
): Promise<void> {
  const { data = {} } = await api
    .read(`Secret ${secretName}`, (client) => client.get(secrets, { namespace: 'kube-system', name: secretName }))
    .catch((cause: unknown) => {
      if (!hasCode(cause, 'notFound')) throw cause;
      throw new KubeadmError(
        'api',
        `error downloading the secret: Secret "${secretName}" was not found in the "kube-system" Namespace. This Secret might have expired. Please, run \`kubeadm init phase upload-certs --upload-certs\` on a control plane to generate a new one`,
      );
    });
  const texts = [...copiedFiles(cluster)].map(([name, file]) => {
    const entry = data[name];
    if (entry === undefined)
      throw new KubeadmError(
        'api',
        `the Secret ${secretName} does not include the required certificate or key - name: ${name}, path: ${file}`,
      );
    return { name, file, text: entry === '' ? '' : decrypt(Buffer.from(entry, 'base64'), key) };
  });
  // Write keys first: a CA certificate without its key would be mistaken for an external CA.
  for (const { name, file, text } of [...texts].sort(
    (a, b) => Number(a.name.endsWith('.crt')) - Number(b.name.endsWith('.crt')),
  ))
    if (text !== '') await files.write(file, text, name.endsWith('.key') ? 0o600 : 0o644);
}
