import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import { firstCertificate } from '../../base/crypto/parse-certificates.ts';
import type { KeyAlgorithm } from '../../base/x509/algorithms.ts';
import { clientCertificateLeft, clientRenewalErrors } from '../contracts/instruments.ts';
import { Backoff } from '../../base/backoff.ts';
import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Random } from '../../base/random.ts';
import { linkSignal } from '../../base/signals.ts';
import { replaceFileSync } from '../../base/files/replace-file.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { hasCode } from '../../client/client-error.ts';
import { type ClientConfig, loadKubeconfig, type TextSource } from '../../client/kubeconfig.ts';
import type { Persisted } from '../../client/resource.ts';
import { certificateSigningRequests } from '../../client/resources.ts';
import type { CertificateSigningRequest } from '../../generated/types/certificates-v1.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';

export interface CertificatePaths {
  readonly kubeconfig: string;
  readonly bootstrapKubeconfig: string;
  readonly certDir: string;
  readonly nodeName: string;
  readonly keyAlgorithm?: KeyAlgorithm;
}

export interface CertifiedConfig extends ClientConfig {
  /** Whether the certificate was just copied from the kubeconfig, as on the node of `kubeadm init`. */
  readonly hasInitialPair?: boolean;
}

export type SignerName = 'kubernetes.io/kube-apiserver-client-kubelet' | 'kubernetes.io/kubelet-serving';

/** A CSR that needs manual approval is read again after this time, in case its watch has died. */
const watchMs = 60_000;
const retryMs = 2_000;
/** Upstream's delays between requests for a certificate. */
export const certificateBackoff = { baseMs: retryMs, factor: 2, maxMs: 32_000, jitter: 0.1 };
/** A CSR that is still pending after this time is recreated. */
const requestMsMax = 15 * 60_000;
const clientStem = 'kubelet-client';
const clientLink = `${clientStem}-current.pem`;

interface NodeCertificateRequest {
  readonly signer: SignerName;
  readonly nodeName: string;
  readonly dnsNames?: readonly string[];
  readonly ipAddresses?: readonly string[];
  /** Default: ECDSA-P256. */
  readonly keyAlgorithm?: KeyAlgorithm | undefined;
}

function clientRequest({ nodeName, keyAlgorithm }: CertificatePaths): NodeCertificateRequest {
  return { signer: 'kubernetes.io/kube-apiserver-client-kubelet', nodeName, keyAlgorithm };
}

/** Requests a certificate from the cluster and waits for it. Returns certificate and key as PEM. */
export async function requestCertificate(
  client: ApiClient,
  request: NodeCertificateRequest,
  deps: ClientDependencies,
  signal: AbortSignal,
): Promise<{ readonly certPem: string; readonly keyPem: string }> {
  // Loaded on demand, to save memory if the kubelet already has a certificate.
  const { createSigningRequest } = await import('../../base/pki/signing-requests.ts');
  const serving = request.signer === 'kubernetes.io/kubelet-serving';
  const { keyAlgorithm = 'ECDSA-P256' } = request;
  const encipherment = keyAlgorithm.startsWith('RSA-') ? (['key encipherment'] as const) : [];
  const { csrPem, keyPem } = await createSigningRequest({
    keyAlgorithm,
    commonName: `system:node:${request.nodeName}`,
    organizations: ['system:nodes'],
    dnsNames: request.dnsNames ?? [],
    ipAddresses: request.ipAddresses ?? [],
  });
  const made = await client.create(
    certificateSigningRequests,
    {
      apiVersion: 'certificates.k8s.io/v1',
      kind: 'CertificateSigningRequest',
      metadata: { generateName: 'csr-' },
      spec: {
        request: Buffer.from(csrPem).toString('base64'),
        signerName: request.signer,
        usages: ['digital signature', ...encipherment, serving ? 'server auth' : 'client auth'],
      },
    },
    { signal },
  );
  const name = made.metadata.name;
  for await (const { status } of statesOfRequest(client, made, deps, signal)) {
    const rejected = status?.conditions?.find(({ type }) => type === 'Denied' || type === 'Failed');
    if (rejected !== undefined)
      throw new KubeletError(
        'badConfig',
        `certificate request ${name} was rejected: ${rejected.type}: ${rejected.message ?? ''}`,
      );
    if (status?.certificate !== undefined && status.certificate !== '')
      return { certPem: Buffer.from(status.certificate, 'base64').toString('utf8'), keyPem };
  }
  throw new KubeletError('timeout', `timed out waiting for certificate request ${name} to be approved`);
}

/** Yields a CSR whenever it may have changed, until it is too old. Rejects if it has been deleted. */
async function* statesOfRequest(
  client: ApiClient,
  created: Persisted<CertificateSigningRequest>,
  { clock, logger }: ClientDependencies,
  signal: AbortSignal,
): AsyncGenerator<CertificateSigningRequest> {
  const { name } = created.metadata;
  const untilMs = clock.monotonicMs() + requestMsMax;
  let request = created;
  while (clock.monotonicMs() < untilMs) {
    yield request;
    const { resourceVersion } = request.metadata;
    const query = { fieldSelector: `metadata.name=${name}`, resourceVersion };
    const link = linkSignal(signal);
    const timer = clock.after(watchMs, () => link.abort(new Error('the watch has lasted long enough')));
    try {
      for await (const { type, object } of client.watch(certificateSigningRequests, query, { signal: link.signal })) {
        if (type === 'DELETED') break;
        yield object;
      }
    } catch (err) {
      signal.throwIfAborted();
      logger.debug({ name, cause: errorMessage(err) }, 'stopped watching the certificate request');
    } finally {
      timer.cancel();
      link.unlink();
    }
    await sleep(clock, retryMs, { signal });
    request = await client.get(certificateSigningRequests, { name }, { signal });
  }
}

/**
 * Writes certificate and key to a new dated file and then switches the link to it, so that readers see either the old
 * pair or the new one.
 */
export function storePair(
  certDir: string,
  stem: string,
  pair: { readonly certPem: string; readonly keyPem: string },
  nowMs: number,
): string {
  mkdirSync(certDir, { recursive: true, mode: 0o755 });
  const stamp = new Date(nowMs).toISOString().slice(0, 19).replaceAll(':', '-').replace('T', '-');
  const file = path.join(certDir, `${stem}-${stamp}.pem`);
  replaceFileSync(file, `${pair.certPem.trimEnd()}\n${pair.keyPem}`, { mode: 0o600 });
  const link = path.join(certDir, `${stem}-current.pem`);
  rmSync(`${link}.tmp`, { force: true });
  symlinkSync(file, `${link}.tmp`);
  renameSync(`${link}.tmp`, link);
  return link;
}

/**
 * Returns the API client configuration. First bootstraps a certificate if there is none, or if it has expired and an
 * administrator has provided a new bootstrap kubeconfig.
 */
export async function certifiedClientConfig(
  paths: CertificatePaths,
  { rotates }: { readonly rotates: boolean },
  deps: ClientDependencies,
  signal: AbortSignal,
): Promise<CertifiedConfig> {
  const load = (): CertifiedConfig => {
    const config = loadKubeconfig(paths.kubeconfig);
    return rotates ? withRotatedPair(config, paths.certDir, deps.clock.nowMs()) : config;
  };
  if (existsSync(paths.kubeconfig)) {
    const config = load();
    if (!hasEnded(config, deps.clock.nowMs()) || !existsSync(paths.bootstrapKubeconfig)) return config;
    deps.logger.warn({ kubeconfig: paths.kubeconfig }, 'client certificate has expired; requesting a new one');
  }
  await ensureClientCertificate(paths, deps, signal);
  return load();
}

function hasEnded({ cert }: ClientConfig, nowMs: number): boolean {
  return cert !== undefined && firstCertificate(textOf(cert)).notAfterMs < nowMs;
}

/**
 * Gets a client certificate with the bootstrap token and writes the kubeconfig that uses it. Retries until it succeeds
 * or the signal aborts.
 */
async function ensureClientCertificate(
  paths: CertificatePaths,
  deps: ClientDependencies,
  signal: AbortSignal,
): Promise<void> {
  if (paths.bootstrapKubeconfig === '')
    throw new KubeletError('badConfig', `${paths.kubeconfig} does not exist and --bootstrap-kubeconfig is not set`);
  const backoff = new Backoff(certificateBackoff, deps.random);
  for (;;) {
    signal.throwIfAborted();
    try {
      const config = loadKubeconfig(paths.bootstrapKubeconfig);
      const client = connectClient(config, deps);
      try {
        const pair = await requestCertificate(client, clientRequest(paths), deps, signal);
        const link = storePair(paths.certDir, clientStem, pair, deps.clock.nowMs());
        writeKubeconfig(paths.kubeconfig, config.server, config.ca, link);
        deps.logger.info({ node: paths.nodeName }, 'received the client certificate');
        return;
      } finally {
        client.close();
      }
    } catch (err) {
      if (signal.aborted) throw err;
      const level = hasCode(err, 'unauthorized', 'forbidden') ? 'warn' : 'debug';
      deps.logger[level]({ cause: errorMessage(err) }, 'failed to get a client certificate; retrying');
      // A joining node often comes before its API server or token. Only a request that was denied leaves an object.
      await sleep(deps.clock, err instanceof KubeletError ? backoff.nextMs() : retryMs, { signal });
    }
  }
}

function writeKubeconfig(file: string, server: string, ca: TextSource | undefined, link: string): void {
  const authority =
    ca === undefined
      ? {}
      : ca.kind === 'file'
        ? { 'certificate-authority': ca.path }
        : { 'certificate-authority-data': Buffer.from(ca.text).toString('base64') };
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'default-context',
    clusters: [{ name: 'default-cluster', cluster: { server, ...authority } }],
    contexts: [
      { name: 'default-context', context: { cluster: 'default-cluster', namespace: 'default', user: 'default-auth' } },
    ],
    users: [{ name: 'default-auth', user: { 'client-certificate': link, 'client-key': link } }],
  };
  mkdirSync(path.dirname(file), { recursive: true });
  replaceFileSync(file, yamlText(config), { mode: 0o600 });
}

/**
 * Points the client at the certificate directory, where rotation stores new certificates. A pair embedded in the
 * kubeconfig is copied there first, unless the directory has a newer one from the same issuer.
 */
function withRotatedPair(config: ClientConfig, certDir: string, nowMs: number): CertifiedConfig {
  const link = path.join(certDir, clientLink);
  if (config.cert === undefined || config.key === undefined) return config;
  if (config.cert.kind === 'file' && config.cert.path === link) return config;
  const own = { certPem: textOf(config.cert), keyPem: textOf(config.key) };
  const stored = existsSync(link) ? firstCertificate(readFileSync(link, 'utf8')) : undefined;
  const given = firstCertificate(own.certPem);
  const later =
    stored !== undefined &&
    stored.rawIssuer.equals(given.rawIssuer) &&
    stored.notBeforeMs >= given.notBeforeMs &&
    stored.notAfterMs > nowMs;
  if (!later) storePair(certDir, clientStem, own, nowMs);
  return { ...config, cert: { kind: 'file', path: link }, key: { kind: 'file', path: link }, hasInitialPair: !later };
}

function textOf(source: TextSource): string {
  return source.kind === 'inline' ? source.text : readFileSync(source.path, 'utf8');
}

/**
 * Returns when to replace a certificate: at a random time between 70% and 90% of its lifetime, so that nodes created
 * together do not renew at the same time.
 */
export function rotationTimeMs(certPem: string, random: Random): number {
  const { notBeforeMs, notAfterMs } = firstCertificate(certPem);
  return notBeforeMs + (notAfterMs - notBeforeMs) * (0.7 + 0.2 * random.next());
}

/**
 * Replaces the client certificate before it expires. New connections use the new one. Like upstream, it replaces an
 * initial pair at once, because the kubelet did not generate that key.
 */
export function certificateRotation(
  client: ApiClient,
  paths: CertificatePaths & Pick<CertifiedConfig, 'hasInitialPair'>,
  deps: ClientDependencies,
): Runnable {
  let isDue = paths.hasInitialPair === true;
  const run = async (signal: AbortSignal): Promise<void> => {
    const { clock, random, logger } = deps;
    const link = path.join(paths.certDir, clientLink);
    const backoff = new Backoff(certificateBackoff, random);
    while (!signal.aborted) {
      try {
        const current = readFileSync(link, 'utf8');
        clientCertificateLeft.until(firstCertificate(current).notAfterMs, clock);
        if (!isDue) await sleep(clock, Math.max(0, rotationTimeMs(current, random) - clock.nowMs()), { signal });
        const pair = await requestCertificate(client, clientRequest(paths), deps, signal);
        storePair(paths.certDir, clientStem, pair, clock.nowMs());
        isDue = false;
        backoff.reset();
        logger.info({}, 'rotated the client certificate');
      } catch (err) {
        if (signal.aborted) return;
        clientRenewalErrors.add();
        logger.warn({ cause: errorMessage(err) }, 'failed to rotate the client certificate; retrying');
        await sleep(clock, backoff.nextMs(), { signal }).catch(() => undefined);
      }
    }
  };
  return { name: 'certificate rotation', run };
}
