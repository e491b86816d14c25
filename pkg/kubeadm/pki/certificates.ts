import { createPublicKey, generateKeyPair, type KeyObject, X509Certificate } from 'node:crypto';
import { promisify } from 'node:util';
import { parseIp } from '../../api/addresses.ts';
import { keyPairErrors } from '../../base/key-pair.ts';
import { parseDurationMs } from '../../base/duration.ts';
import { createCa, createCertificate, type CertificateRequest, type KeyPair } from '../../pki/certificates.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';
import { nthAddress, type ControlPlaneNode } from '../plan/control-plane-node.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import type { NodeFiles } from '../node/files.ts';
import { kubeletClientUser } from '../config/constants.ts';

/** Certificates begin five minutes early: clocks of joining machines may be behind. */
const earlyMs = 300_000;

export interface AuthorityRow {
  readonly name: 'ca' | 'front-proxy-ca' | 'etcd-ca';
  /** File below the certificate directory, without its ending. */
  readonly base: string;
  readonly commonName: string;
}

export const authorities: readonly AuthorityRow[] = [
  { name: 'ca', base: 'ca', commonName: 'kubernetes' },
  { name: 'front-proxy-ca', base: 'front-proxy-ca', commonName: 'front-proxy-ca' },
  { name: 'etcd-ca', base: 'etcd/ca', commonName: 'etcd-ca' },
];

type LeafRequest = Omit<CertificateRequest, 'notBeforeMs' | 'notAfterMs'>;

export interface LeafRow {
  readonly name: string;
  readonly base: string;
  readonly authority: AuthorityRow['name'];
  /** Reads on from "Renew the". */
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

export const leafCertificates: readonly LeafRow[] = [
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

/** The rows that a cluster needs: an etcd outside of it has certificates of its own. */
export function neededRows<T extends { readonly name: string }>(
  rows: readonly T[],
  cluster: ClusterConfiguration,
): readonly T[] {
  return cluster.etcd.external === undefined ? rows : rows.filter(({ name }) => !name.includes('etcd'));
}

export interface CertificateContext {
  readonly files: NodeFiles;
  readonly nowMs: number;
  readonly say: (line: string) => void;
}

export function leafLifetime(
  cluster: ClusterConfiguration,
  nowMs: number,
): Pick<CertificateRequest, 'notBeforeMs' | 'notAfterMs' | 'keyAlgorithm'> {
  return {
    notBeforeMs: nowMs - earlyMs,
    notAfterMs: nowMs + parseDurationMs(cluster.certificateValidityPeriod),
    keyAlgorithm: cluster.encryptionAlgorithm,
  };
}

/** The key first: a certificate without one stands for an authority that somebody else keeps. */
export async function writePair(files: NodeFiles, path: string, pair: KeyPair): Promise<void> {
  await files.write(`${path}.key`, pair.keyPem, 0o600);
  await files.write(`${path}.crt`, pair.certPem, 0o644);
}

async function readPair(files: NodeFiles, path: string): Promise<KeyPair | undefined> {
  const certPem = await files.readIfThere(`${path}.crt`);
  const keyPem = await files.readIfThere(`${path}.key`);
  return certPem === undefined || keyPem === undefined ? undefined : { certPem, keyPem };
}

function findAuthority(name: string): AuthorityRow {
  return authorities.find((row) => row.name === name) as AuthorityRow;
}

/** A certificate authority with its key. Throws when it is missing, or kept by somebody else. */
export async function readAuthority(
  name: AuthorityRow['name'],
  cluster: ClusterConfiguration,
  files: NodeFiles,
): Promise<KeyPair> {
  const path = `${cluster.certificatesDir}/${findAuthority(name).base}`;
  const pair = await readPair(files, path);
  if (pair !== undefined) return pair;
  throw new KubeadmError(
    'bad-input',
    files.exists(`${path}.crt`)
      ? `${path}.key does not exist: this authority is kept elsewhere, and must sign there (see "kubeadm certs generate-csr")`
      : `couldn't load CA certificate ${path}.crt: it does not exist; "kubeadm init phase certs ${name}" makes it`,
  );
}

/** Makes an authority, or keeps the one that is there, so that a user may bring one. */
export async function ensureAuthority(
  row: AuthorityRow,
  cluster: ClusterConfiguration,
  { files, nowMs, say }: CertificateContext,
): Promise<void> {
  const path = `${cluster.certificatesDir}/${row.base}`;
  if (files.exists(`${path}.crt`)) {
    const pair = await readPair(files, path);
    const [fault] = pair === undefined ? [] : keyPairErrors(pair.certPem, pair.keyPem);
    if (fault !== undefined)
      throw new KubeadmError('bad-input', `${path}.crt and ${path}.key do not fit: ${fault}; remove the wrong one`);
    const certificate = new X509Certificate(await files.read(`${path}.crt`));
    if (nowMs > Date.parse(certificate.validTo))
      say(`[certs] WARNING: the authority ${path}.crt has ended on ${certificate.validTo}`);
    if (!certificate.ca)
      throw new KubeadmError('bad-input', `certificate "${row.base}" is not a CA; remove ${path}.crt to have one made`);
    say(`[certs] Using existing ${row.base} certificate authority`);
    return;
  }
  say(`[certs] Generating "${row.base}" certificate and key`);
  const endMs = nowMs + parseDurationMs(cluster.caCertificateValidityPeriod);
  await writePair(files, path, await createCa(row.commonName, nowMs - earlyMs, endMs, cluster.encryptionAlgorithm));
}

/**
 * Makes a certificate, or keeps the one that is there when its authority signed it. One that lacks names is somebody's on
 * the first machine; on one that joins it was most likely copied from there.
 */
export async function ensureLeaf(
  row: LeafRow,
  node: ControlPlaneNode,
  { files, nowMs, say }: CertificateContext,
  { isJoining = false }: { readonly isJoining?: boolean } = {},
): Promise<void> {
  const path = `${node.cluster.certificatesDir}/${row.base}`;
  const request = row.request(node);
  const existing = await readPair(files, path);
  if (existing !== undefined) {
    const authorityFile = `${node.cluster.certificatesDir}/${findAuthority(row.authority).base}.crt`;
    const missing = missingName(existing, request);
    const fault =
      leafFault(existing, await files.read(authorityFile), nowMs) ??
      (missing === undefined || !isJoining ? undefined : `it is not valid for ${missing}`);
    if (fault !== undefined)
      throw new KubeadmError(
        'bad-input',
        `the certificate ${path}.crt cannot be used: ${fault}; remove ${path}.crt and ${path}.key to have them made anew`,
      );
    if (missing !== undefined) say(`[certs] WARNING: the certificate ${path}.crt is not valid for ${missing}`);
    say(`[certs] Using existing ${row.base} certificate and key on disk`);
    return;
  }
  const authority = await readAuthority(row.authority, node.cluster, files);
  say(`[certs] Generating "${row.base}" certificate and key`);
  if (request.dnsNames !== undefined)
    say(
      `[certs] ${row.base} serving cert is signed for DNS names [${request.dnsNames.join(' ')}] and IPs [${(request.ipAddresses ?? []).join(' ')}]`,
    );
  await writePair(
    files,
    path,
    await createCertificate(authority, { ...request, ...leafLifetime(node.cluster, nowMs) }),
  );
}

/** The certificates of a PEM text, in their order. */
export function certificatesIn(text: string): readonly X509Certificate[] {
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/g) ?? [];
  return blocks.map((pem) => new X509Certificate(pem));
}

/** Why a certificate of somebody's cannot serve; authorities between it and the cluster's stand behind it in its file. */
function leafFault(pair: KeyPair, authorityPem: string, nowMs: number): string | undefined {
  const [fault] = keyPairErrors(pair.certPem, pair.keyPem);
  if (fault !== undefined) return fault;
  const authorities = certificatesIn(authorityPem);
  const between = [...certificatesIn(pair.certPem)];
  const isIssuedBy = (certificate: X509Certificate, authority: X509Certificate): boolean =>
    certificate.checkIssued(authority) && certificate.verify(authority.publicKey);
  for (let next = between.shift(); next !== undefined; ) {
    const current = next;
    if (nowMs < Date.parse(current.validFrom) || nowMs > Date.parse(current.validTo))
      return `it is valid from ${current.validFrom} to ${current.validTo}`;
    if (authorities.some((authority) => isIssuedBy(current, authority))) return undefined;
    const found = between.findIndex((authority) => authority.ca && isIssuedBy(current, authority));
    next = found < 0 ? undefined : between.splice(found, 1)[0];
  }
  return 'it is not signed by the authority beside it';
}

function missingName({ certPem }: KeyPair, request: LeafRequest): string | undefined {
  const certificate = new X509Certificate(certPem);
  return (
    request.dnsNames?.find((row) => !row.startsWith('*') && certificate.checkHost(row) === undefined) ??
    request.ipAddresses?.find((row) => certificate.checkIP(row) === undefined)
  );
}

async function newTokenKey(): Promise<KeyObject> {
  return (await promisify(generateKeyPair)('rsa', { modulusLength: 2048 })).privateKey;
}

let preparedTokenKey: Promise<KeyObject> | undefined;

/**
 * Begins to make the key for tokens, on another processor: the search for its primes takes longer than all certificates,
 * which are made meanwhile.
 */
export function prepareServiceAccountKeys(cluster: ClusterConfiguration, files: CertificateContext['files']): void {
  if (preparedTokenKey !== undefined || files.exists(`${cluster.certificatesDir}/sa.key`)) return;
  preparedTokenKey = newTokenKey();
  // A failure is thrown where the key is awaited.
  preparedTokenKey.catch(() => undefined);
}

/** The key pair that signs the tokens of service accounts. */
export async function ensureServiceAccountKeys(
  cluster: ClusterConfiguration,
  { files, say }: CertificateContext,
): Promise<void> {
  const path = `${cluster.certificatesDir}/sa`;
  if (!files.exists(`${path}.key`)) {
    say('[certs] Generating "sa" key and public key');
    const privateKey = await (preparedTokenKey ?? newTokenKey());
    preparedTokenKey = undefined;
    await files.write(`${path}.key`, privateKey.export({ type: 'pkcs1', format: 'pem' }).toString());
  } else say('[certs] Using the existing "sa" key');
  if (!files.exists(`${path}.pub`)) {
    const publicKey = createPublicKey(await files.read(`${path}.key`));
    await files.write(`${path}.pub`, publicKey.export({ type: 'spki', format: 'pem' }).toString());
  }
}

/** Every authority, certificate and key of a machine that joins a control plane. */
export async function ensureCertificates(node: ControlPlaneNode, context: CertificateContext): Promise<void> {
  prepareServiceAccountKeys(node.cluster, context.files);
  for (const row of neededRows(authorities, node.cluster)) await ensureAuthority(row, node.cluster, context);
  for (const row of neededRows(leafCertificates, node.cluster))
    await ensureLeaf(row, node, context, { isJoining: true });
  await ensureServiceAccountKeys(node.cluster, context);
}
