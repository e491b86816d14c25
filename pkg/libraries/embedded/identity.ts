import { createPublicKey, generateKeyPairSync } from 'node:crypto';
import { isIP } from 'node:net';
import { createCa, createCertificate } from '../../base/pki/certificates.ts';
import type { KeyPair } from '../../base/pki/pem-pair.ts';

/** The CA and certificates of a control plane, kept in memory. */
export interface Identity {
  readonly ca: KeyPair;
  readonly serving: KeyPair;
  /** Issues a client certificate for a user and groups. */
  issue(user: string, ...groups: readonly string[]): Promise<KeyPair>;
}

/** The cluster IP of the kubernetes Service. */
const serviceAddress = '10.96.0.1';
const serviceNames = [
  'kubernetes',
  'kubernetes.default',
  'kubernetes.default.svc',
  'kubernetes.default.svc.cluster.local',
];

/**
 * Clients validate certificates against the system clock, even if the control plane has a virtual one. The end date is
 * the value that RFC 5280 defines for "no expiration".
 */
export const validity = { notBeforeMs: 0, notAfterMs: Date.UTC(9999, 11, 31, 23, 59, 59) };

/**
 * Creates a CA and a serving certificate. `names` are additional IP addresses and DNS names of the server. Pass an
 * `existing` CA to keep the trust of existing clients.
 */
export async function createIdentity(names: readonly string[] = [], existing?: KeyPair): Promise<Identity> {
  const ca = existing ?? (await createCa('kubernetes', validity.notBeforeMs, validity.notAfterMs));
  const serving = await createCertificate(ca, {
    commonName: 'kube-apiserver',
    usages: ['server auth'],
    ipAddresses: ['127.0.0.1', serviceAddress, ...names.filter((name) => isIP(name) !== 0)],
    dnsNames: ['localhost', ...serviceNames, ...names.filter((name) => isIP(name) === 0)],
    ...validity,
  });
  return {
    ca,
    serving,
    issue: (commonName, ...organizations) =>
      createCertificate(ca, { commonName, organizations, usages: ['client auth'], ...validity }),
  };
}

let sharedIdentity: Promise<Identity> | undefined;

/**
 * Returns the default identity, which all control planes of a process share because creating certificates takes a third
 * of the startup time. Their credentials are therefore interchangeable.
 */
export function processIdentity(): Promise<Identity> {
  sharedIdentity ??= createIdentity().then(({ issue, ...identity }) => {
    const issued = new Map<string, Promise<KeyPair>>();
    return {
      ...identity,
      issue: (user, ...groups) => {
        const name = JSON.stringify([user, ...groups]);
        const pair = issued.get(name) ?? issue(user, ...groups);
        issued.set(name, pair);
        return pair;
      },
    };
  });
  return sharedIdentity;
}

/** A key pair in PEM format. */
interface TokenKey {
  readonly privateKey: string;
  readonly publicKey: string;
}

let sharedTokenKey: TokenKey | undefined;

/**
 * Returns the signing key for service account tokens: the given one, or one that is generated once per process. Sharing
 * it is safe, because a server also checks the UID of the service account.
 */
export function tokenKeyOf(privateKey?: string): TokenKey {
  const publicKeyEncoding = { type: 'spki', format: 'pem' } as const;
  if (privateKey !== undefined)
    return { privateKey, publicKey: createPublicKey(privateKey).export(publicKeyEncoding).toString() };
  sharedTokenKey ??= generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    privateKeyEncoding: { type: 'sec1', format: 'pem' },
    publicKeyEncoding,
  });
  return sharedTokenKey;
}
