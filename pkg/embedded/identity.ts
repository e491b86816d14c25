import { createPublicKey, generateKeyPairSync } from 'node:crypto';
import { isIP } from 'node:net';
import { createCa, createCertificate } from '../pki/certificates.ts';
import type { KeyPair } from '../pki/pem-pair.ts';

/** The certificates of a control plane: all in memory. */
export interface Identity {
  readonly authority: KeyPair;
  readonly serving: KeyPair;
  /** A certificate for clients: the user with these groups. */
  issue(user: string, ...groups: readonly string[]): Promise<KeyPair>;
}

/** What pods call the API server. */
const serviceAddress = '10.96.0.1';
const serviceNames = [
  'kubernetes',
  'kubernetes.default',
  'kubernetes.default.svc',
  'kubernetes.default.svc.cluster.local',
];

/**
 * Clients check certificates by the time of day, whatever the clock of the control plane says. The end is what RFC 5280
 * has for certificates without one.
 */
const validity = { notBeforeMs: 0, notAfterMs: Date.UTC(9999, 11, 31, 23, 59, 59) };

/**
 * `names` are addresses and host names of the server besides the loopback's. With the authority of a `former` control plane,
 * who trusted that one trusts this one.
 */
export async function createIdentity(names: readonly string[] = [], former?: KeyPair): Promise<Identity> {
  const authority = former ?? (await createCa('kubernetes', validity.notBeforeMs, validity.notAfterMs));
  const serving = await createCertificate(authority, {
    commonName: 'kube-apiserver',
    usages: ['server auth'],
    ipAddresses: ['127.0.0.1', serviceAddress, ...names.filter((name) => isIP(name) !== 0)],
    dnsNames: ['localhost', ...serviceNames, ...names.filter((name) => isIP(name) === 0)],
    ...validity,
  });
  return {
    authority,
    serving,
    issue: (commonName, ...organizations) =>
      createCertificate(authority, { commonName, organizations, usages: ['client auth'], ...validity }),
  };
}

let own: Promise<Identity> | undefined;

/**
 * The identity of all control planes of this process that bring none of their own: certificates are a third of the work
 * of a start. A kubeconfig of one is therefore good for the others, each at its own port.
 */
export function processIdentity(): Promise<Identity> {
  own ??= createIdentity().then(({ issue, ...identity }) => {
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
  return own;
}

/** As PEM. */
interface TokenKey {
  readonly privateKey: string;
  readonly publicKey: string;
}

let ownTokenKey: TokenKey | undefined;

/**
 * Signs the tokens of service accounts: the given private key, or the one of this process. A server accepts the tokens of its
 * own accounts only, by their uids.
 */
export function tokenKeyOf(privateKey?: string): TokenKey {
  const publicKeyEncoding = { type: 'spki', format: 'pem' } as const;
  if (privateKey !== undefined)
    return { privateKey, publicKey: createPublicKey(privateKey).export(publicKeyEncoding).toString() };
  ownTokenKey ??= generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    privateKeyEncoding: { type: 'sec1', format: 'pem' },
    publicKeyEncoding,
  });
  return ownTokenKey;
}
