/**
 * The user's lasting CA for the local hosts of Ingresses and Gateways. Its key stays on the host. Each cluster gets an
 * intermediate CA, because some clients enforce the name constraints of those, but not those of a root.
 */
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ingressCaSecret, localSuffixes } from '../api/local-hosts.ts';
import { advice, coxswain } from '../base/advice.ts';
import { type Clock, sleep, SystemClock } from '../base/clock.ts';
import { keyPairErrors } from '../base/crypto/key-pair.ts';
import { errorMessage, ignoreErrno } from '../base/errors.ts';
import { createServerCa, type KeyPair, type ServerCaRequest } from '../base/pki/certificates.ts';
import type { ApiClient } from '../client/api-client.ts';
import { hasCode, readOrUndefined } from '../client/client-error.ts';
import { secrets } from '../client/resources.ts';
import { clustersDirectory } from './home-directories.ts';
import type { Environment } from './host/host-user.ts';
import { ClusterError } from './model/contracts/cluster-error.ts';
import { connectAdmin } from './readiness/admin-client.ts';

const dayMs = 24 * 3_600_000;
const lifetimeMs = 20 * 365 * dayMs;
/** An admission webhook or an encryption plugin may not be up yet. */
const retryMsMax = 60_000;
const retryIntervalMs = 1_000;
/** A webhook has ten seconds by default. */
const requestOptions = { deadlineMs: 15_000 };

type Client = Pick<ApiClient, 'get' | 'patch'>;

/** Trust stores tell CAs apart by their names, so each name has its time. */
function caRequest(title: string): ServerCaRequest {
  const nowMs = Date.now();
  const commonName = `${title} ${new Date(nowMs).toISOString()}`;
  return { commonName, domains: localSuffixes, notBeforeMs: nowMs - dayMs, notAfterMs: nowMs + lifetimeMs };
}

/** Of several commands that do this at once, the first one wins. */
async function createRoot(directory: string): Promise<void> {
  const { certPem, keyPem } = await createServerCa(caRequest('Coxswain local CA'));
  await mkdir(path.dirname(directory), { recursive: true, mode: 0o700 });
  const draft = await mkdtemp(`${directory}.`);
  try {
    await writeFile(path.join(draft, 'ca.key'), keyPem, { mode: 0o600, flush: true });
    await writeFile(path.join(draft, 'ca.crt'), certPem, { flush: true });
    await rename(draft, directory);
  } catch (err) {
    if (!existsSync(directory)) throw err;
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
}

function rootDirectory(env: Environment): string {
  return path.join(path.dirname(clustersDirectory(env)), 'local-ca');
}

/** Returns false if there was none. */
export async function removeLocalCa(env: Environment): Promise<boolean> {
  if (!existsSync(rootDirectory(env))) return false;
  await rm(rootDirectory(env), { recursive: true });
  return true;
}

/** Creates the CA at its first use. */
export async function provideLocalCa(env: Environment): Promise<KeyPair> {
  const directory = rootDirectory(env);
  if (!existsSync(directory)) await createRoot(directory);
  const read = async (name: string): Promise<string> =>
    (await readFile(path.join(directory, name), 'utf8').catch(ignoreErrno('ENOENT'))) ?? '';
  const ca = { certPem: await read('ca.crt'), keyPem: await read('ca.key') };
  const [problem] = keyPairErrors(ca.certPem, ca.keyPem);
  if (problem === undefined) return ca;
  const fix = 'delete that directory to get a new CA, and trust the new one';
  throw new ClusterError('bad-file', `the local CA in ${directory} is damaged: ${problem}`, fix);
}

/** Writes nothing if the cluster's CA descends from `root`. A restored cluster can have that of another user. */
async function writeSecret(client: Client, root: KeyPair): Promise<void> {
  const encode = (pem: string): string => Buffer.from(pem).toString('base64');
  const stored = await readOrUndefined(client.get(secrets, ingressCaSecret, requestOptions));
  if (stored?.data?.['ca.crt'] === encode(root.certPem)) return;
  const { certPem, keyPem } = await createServerCa(caRequest('Coxswain cluster CA'), root);
  const data = { 'ca.crt': encode(root.certPem), 'tls.crt': encode(certPem), 'tls.key': encode(keyPem) };
  const body = { apiVersion: 'v1', kind: 'Secret', metadata: ingressCaSecret, type: 'kubernetes.io/tls', data };
  const patch = { type: 'apply', body, fieldManager: 'coxswain', force: true } as const;
  await client.patch(secrets, ingressCaSecret, patch, requestOptions);
}

/** Gives a cluster its CA. It waits for an API server that cannot write Secrets yet, but not for one that refuses. */
export async function writeIngressCa(
  client: Client,
  root: KeyPair,
  clock: Clock = new SystemClock(),
  signal?: AbortSignal,
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + retryMsMax;
  for (;;) {
    try {
      return await writeSecret(client, root);
    } catch (cause) {
      if (hasCode(cause, 'forbidden', 'invalid', 'unauthorized') || clock.monotonicMs() >= deadlineMs) {
        const { namespace, name } = ingressCaSecret;
        const problem = `cannot write the Ingresses' CA to the Secret ${namespace}/${name}: ${errorMessage(cause)}`;
        const fix = advice`let the cluster's webhooks and policies admit that Secret, and run ${coxswain('start')}`;
        throw new ClusterError('command-failed', problem, fix, { cause });
      }
    }
    await sleep(clock, retryIntervalMs);
    signal?.throwIfAborted();
  }
}

/** A user who cannot write to the home directory has no CA that a client could trust, so the cluster needs none. */
export async function installIngressCa(stateDirectory: string, env: Environment, signal?: AbortSignal): Promise<void> {
  const root = await provideLocalCa(env).catch((err: unknown) => {
    if (existsSync(rootDirectory(env))) throw err;
    return ignoreErrno('EACCES', 'EPERM', 'EROFS', 'ENOTDIR')(err);
  });
  if (root === undefined) return;
  using client = connectAdmin(stateDirectory);
  await writeIngressCa(client, root, new SystemClock(), signal);
}
