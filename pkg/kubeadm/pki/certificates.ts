import { createPublicKey, type X509Certificate } from 'node:crypto';
import { keyPairErrors } from '../../base/crypto/key-pair.ts';
import { firstCertificate, parseCertificates } from '../../base/crypto/parse-certificates.ts';
import { parsePrivateKey } from '../../base/crypto/parse-keys.ts';
import { parseDurationMs } from '../../base/duration.ts';
import { parseIp } from '../../base/ip-address.ts';
import { certifyCaKeys, certifyKeys, type CertificateRequest, type KeyPair } from '../../base/pki/certificates.ts';
import { privateKeyPem } from '../../base/pki/keys.ts';
import { hostMismatch } from '../../base/pki/server-checks.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';
import { nthAddress, type ControlPlaneNode } from '../plan/control-plane-node.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import type { NodeFiles } from '../node/files.ts';
import { kubeletClientUser } from '../config/constants.ts';
import { prepareKeys, takeKeys } from './prepared-keys.ts';

/** Certificates are backdated by five minutes, because the clock of a joining node may be behind. */
const earlyMs = 300_000;

export interface CaSpec {
  readonly name: 'ca' | 'front-proxy-ca' | 'etcd-ca';
  /** The path within the certificate directory, without the extension. */
  readonly base: string;
  readonly commonName: string;
}

export const caSpecs: readonly CaSpec[] = [
  { name: 'ca', base: 'ca', commonName: 'kubernetes' },
  { name: 'front-proxy-ca', base: 'front-proxy-ca', commonName: 'front-proxy-ca' },
  { name: 'etcd-ca', base: 'etcd/ca', commonName: 'etcd-ca' },
];

type LeafRequest = Omit<CertificateRequest, 'notBeforeMs' | 'notAfterMs'>;

export interface CertificateSpec {
  readonly name: string;
  readonly base: string;
  readonly authority: CaSpec['name'];
  /** Completes the sentence "Renew the ...". */
  readonly longName: string;
  readonly request: (node: ControlPlaneNode) => LeafRequest;
}

function split(names: readonly string[]): {
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
} {
  const unique = [...new Set(names.map((name) => name.toLowerCase()))];
  return {
    dnsNames: unique.filter((name) => parseIp(name) === undefined),
    ipAddresses: unique.filter((name) => parseIp(name) !== undefined),
  };
}

function apiserverNames({ cluster, nodeName, endpoint }: ControlPlaneNode): readonly string[] {
  const { dnsDomain, serviceSubnet } = cluster.networking;
  return [
    nodeName,
    'kubernetes',
    'kubernetes.default',
    'kubernetes.default.svc',
    `kubernetes.default.svc.${dnsDomain}`,
    nthAddress(serviceSubnet, 1),
    endpoint.advertiseAddress,
    ...(cluster.controlPlaneEndpoint === undefined ? [] : [cluster.controlPlaneEndpoint.replace(/:\d+$/, '')]),
    ...(cluster.apiServer.certSANs ?? []),
  ];
}

function etcdRequest({ nodeName, endpoint }: ControlPlaneNode, extra: readonly string[] = []): LeafRequest {
  return {
    commonName: nodeName,
    usages: ['server auth', 'client auth'],
    ...split(['localhost', nodeName, endpoint.advertiseAddress, '127.0.0.1', '::1', ...extra]),
  };
}

export const leafCertificates: readonly CertificateSpec[] = [
  {
    name: 'apiserver',
    base: 'apiserver',
    authority: 'ca',
    longName: 'certificate for serving the Kubernetes API',
    request: (node) => ({ commonName: 'kube-apiserver', usages: ['server auth'], ...split(apiserverNames(node)) }),
  },
  {
    name: 'apiserver-kubelet-client',
    base: 'apiserver-kubelet-client',
    authority: 'ca',
    longName: 'certificate for the API server to connect to kubelet',
    request: () => ({ commonName: kubeletClientUser, usages: ['client auth'] }),
  },
  {
    name: 'front-proxy-client',
    base: 'front-proxy-client',
    authority: 'front-proxy-ca',
    longName: 'certificate for the front proxy client',
    request: () => ({ commonName: 'front-proxy-client', usages: ['client auth'] }),
  },
  {
    name: 'etcd-server',
    base: 'etcd/server',
    authority: 'etcd-ca',
    longName: 'certificate for serving etcd',
    request: (node) => etcdRequest(node, node.cluster.etcd.local?.serverCertSANs),
  },
  {
    name: 'etcd-peer',
    base: 'etcd/peer',
    authority: 'etcd-ca',
    longName: 'certificate for etcd nodes to communicate with each other',
    request: (node) => etcdRequest(node, node.cluster.etcd.local?.peerCertSANs),
  },
  {
    name: 'etcd-healthcheck-client',
    base: 'etcd/healthcheck-client',
    authority: 'etcd-ca',
    longName: 'certificate for liveness probes to healthcheck etcd',
    request: () => ({ commonName: 'kube-etcd-healthcheck-client', usages: ['client auth'] }),
  },
  {
    name: 'apiserver-etcd-client',
    base: 'apiserver-etcd-client',
    authority: 'etcd-ca',
    longName: 'certificate the apiserver uses to access etcd',
    request: () => ({ commonName: 'kube-apiserver-etcd-client', usages: ['client auth'] }),
  },
];

/** Returns the entries that the cluster needs. External etcd has its own certificates. */
export function neededRows<T extends { readonly name: string }>(
  rows: readonly T[],
  cluster: ClusterConfiguration,
): readonly T[] {
  return cluster.etcd.external === undefined ? rows : rows.filter(({ name }) => !name.includes('etcd'));
}

export interface CertificateContext {
  readonly files: NodeFiles;
  readonly nowMs: number;
  readonly printLine: (line: string) => void;
}

export function leafLifetime(
  cluster: ClusterConfiguration,
  nowMs: number,
): Pick<CertificateRequest, 'notBeforeMs' | 'notAfterMs'> {
  return {
    notBeforeMs: nowMs - earlyMs,
    notAfterMs: nowMs + parseDurationMs(cluster.certificateValidityPeriod),
  };
}

/** Writes the key first, because a certificate without a key indicates an external CA. */
export async function writePair(files: NodeFiles, path: string, pair: KeyPair): Promise<void> {
  await files.write(`${path}.key`, pair.keyPem, 0o600);
  await files.write(`${path}.crt`, pair.certPem, 0o644);
}

async function readPair(files: NodeFiles, path: string): Promise<KeyPair | undefined> {
  const certPem = await files.readIfExists(`${path}.crt`);
  const keyPem = await files.readIfExists(`${path}.key`);
  return certPem === undefined || keyPem === undefined ? undefined : { certPem, keyPem };
}

function findCa(name: string): CaSpec {
  return caSpecs.find((row) => row.name === name) as CaSpec;
}

/** Reads a CA and its key. Throws if the CA is missing or external. */
export async function readCa(name: CaSpec['name'], cluster: ClusterConfiguration, files: NodeFiles): Promise<KeyPair> {
  const path = `${cluster.certificatesDir}/${findCa(name).base}`;
  const pair = await readPair(files, path);
  if (pair !== undefined) return pair;
  throw new KubeadmError(
    'bad-input',
    files.exists(`${path}.crt`)
      ? `${path}.key does not exist: this is an external CA, so certificates must be signed externally (see "kubeadm certs generate-csr")`
      : `couldn't load CA certificate ${path}.crt: it does not exist; run "kubeadm init phase certs ${name}" to generate it`,
  );
}

/** Generates a CA unless one exists, so that users can provide their own. */
export async function ensureCa(
  row: CaSpec,
  cluster: ClusterConfiguration,
  { files, nowMs, printLine }: CertificateContext,
): Promise<void> {
  const path = `${cluster.certificatesDir}/${row.base}`;
  if (files.exists(`${path}.crt`)) {
    const pair = await readPair(files, path);
    const [problem] = pair === undefined ? [] : keyPairErrors(pair.certPem, pair.keyPem);
    if (problem !== undefined)
      throw new KubeadmError('bad-input', `${path}.crt and ${path}.key do not match: ${problem}; remove the wrong one`);
    const [certificate] = parseCertificates(await files.read(`${path}.crt`));
    if (certificate === undefined)
      throw new KubeadmError('bad-input', `${path}.crt contains no certificate in PEM format`);
    if (nowMs > Date.parse(certificate.validTo))
      printLine(`[certs] WARNING: CA certificate ${path}.crt expired on ${certificate.validTo}`);
    if (!certificate.ca)
      throw new KubeadmError(
        'bad-input',
        `certificate "${row.base}" is not a CA; remove ${path}.crt to generate a new one`,
      );
    printLine(`[certs] Using existing ${row.base} certificate authority`);
    return;
  }
  printLine(`[certs] Generating "${row.base}" certificate and key`);
  const endMs = nowMs + parseDurationMs(cluster.caCertificateValidityPeriod);
  await writePair(files, path, certifyCaKeys(row.commonName, nowMs - earlyMs, endMs, await takeKeys(cluster)));
}

/**
 * Generates a certificate, or keeps an existing one that its CA has signed. If names are missing, the user has provided
 * it on the first node, but on a joining node it was most likely copied from the first.
 */
export async function ensureLeaf(
  row: CertificateSpec,
  node: ControlPlaneNode,
  { files, nowMs, printLine }: CertificateContext,
  { isJoining = false }: { readonly isJoining?: boolean } = {},
): Promise<void> {
  const path = `${node.cluster.certificatesDir}/${row.base}`;
  const request = row.request(node);
  const existing = await readPair(files, path);
  if (existing !== undefined) {
    const caFile = `${node.cluster.certificatesDir}/${findCa(row.authority).base}.crt`;
    const missing = missingName(existing, request);
    const problem =
      leafProblem(existing, await files.read(caFile), nowMs) ??
      (missing === undefined || !isJoining ? undefined : `it is not valid for ${missing}`);
    if (problem !== undefined)
      throw new KubeadmError(
        'bad-input',
        `the certificate ${path}.crt cannot be used: ${problem}; remove ${path}.crt and ${path}.key to regenerate them`,
      );
    if (missing !== undefined) printLine(`[certs] WARNING: the certificate ${path}.crt is not valid for ${missing}`);
    printLine(`[certs] Using existing ${row.base} certificate and key on disk`);
    return;
  }
  const authority = await readCa(row.authority, node.cluster, files);
  printLine(`[certs] Generating "${row.base}" certificate and key`);
  if (request.dnsNames !== undefined)
    printLine(
      `[certs] ${row.base} serving cert is signed for DNS names [${request.dnsNames.join(' ')}] and IPs [${(request.ipAddresses ?? []).join(' ')}]`,
    );
  const terms = { ...request, ...leafLifetime(node.cluster, nowMs) };
  await writePair(files, path, certifyKeys(authority, terms, await takeKeys(node.cluster)));
}

/** Returns why a user-provided certificate is unusable. Intermediate CAs follow the certificate in its file. */
function leafProblem(pair: KeyPair, caCertPem: string, nowMs: number): string | undefined {
  const [problem] = keyPairErrors(pair.certPem, pair.keyPem);
  if (problem !== undefined) return problem;
  const caSpecs = parseCertificates(caCertPem);
  const between = [...parseCertificates(pair.certPem)];
  const isIssuedBy = (certificate: X509Certificate, authority: X509Certificate): boolean =>
    certificate.checkIssued(authority) && certificate.verify(authority.publicKey);
  for (let next = between.shift(); next !== undefined;) {
    const current = next;
    if (nowMs < Date.parse(current.validFrom) || nowMs > Date.parse(current.validTo))
      return `it is valid from ${current.validFrom} to ${current.validTo}`;
    if (caSpecs.some((authority) => isIssuedBy(current, authority))) return undefined;
    const found = between.findIndex((authority) => authority.ca && isIssuedBy(current, authority));
    next = found < 0 ? undefined : between.splice(found, 1)[0];
  }
  return 'it is not signed by the CA in the certificate directory';
}

function missingName({ certPem }: KeyPair, request: LeafRequest): string | undefined {
  const certificate = firstCertificate(certPem);
  const hosts = [...(request.dnsNames ?? []), ...(request.ipAddresses ?? [])];
  return hosts.find((host) => !host.startsWith('*') && hostMismatch(certificate, host) !== undefined);
}

/** Counts the keys that the certificate directory still needs. */
export function missingKeyCount(cluster: ClusterConfiguration, files: NodeFiles): number {
  const certificates = neededRows([...caSpecs, ...leafCertificates], cluster).map(({ base }) => `${base}.crt`);
  return [...certificates, 'sa.key'].filter((file) => !files.exists(`${cluster.certificatesDir}/${file}`)).length;
}

/** Generates the key pair that signs service account tokens, unless it exists. */
export async function ensureServiceAccountKeys(
  cluster: ClusterConfiguration,
  { files, printLine }: CertificateContext,
): Promise<void> {
  const path = `${cluster.certificatesDir}/sa`;
  if (!files.exists(`${path}.key`)) {
    printLine('[certs] Generating "sa" key and public key');
    const { privateKey } = await takeKeys(cluster);
    await files.write(`${path}.key`, privateKeyPem(privateKey));
  } else printLine('[certs] Using the existing "sa" key');
  if (!files.exists(`${path}.pub`)) {
    const publicKey = createPublicKey(parsePrivateKey(await files.read(`${path}.key`)));
    await files.write(`${path}.pub`, publicKey.export({ type: 'spki', format: 'pem' }).toString());
  }
}

/** Ensures all CAs, certificates and keys of a node that joins the control plane. */
export async function ensureCertificates(node: ControlPlaneNode, context: CertificateContext): Promise<void> {
  prepareKeys(node.cluster, missingKeyCount(node.cluster, context.files));
  for (const row of neededRows(caSpecs, node.cluster)) await ensureCa(row, node.cluster, context);
  for (const row of neededRows(leafCertificates, node.cluster))
    await ensureLeaf(row, node, context, { isJoining: true });
  await ensureServiceAccountKeys(node.cluster, context);
}
