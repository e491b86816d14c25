import { formatIp } from '../../base/ip-address.ts';
import { createCertificate, type KeyPair } from '../../base/pki/certificates.ts';
import { defaultEncryptionAlgorithm } from '../config/defaults.ts';
import { algorithmIsGiven, type ClusterConfiguration } from '../config/kinds.ts';
import type { NodeFiles } from '../node/files.ts';
import { caSpecs, leafLifetime, leafCertificates, neededRows, readCa, writePair, type CaSpec } from './certificates.ts';
import { contextInUse, withCurrentContext } from './kubeconfig-file.ts';
import { kubeconfigRows } from './kubeconfigs.ts';
import { firstCertificate } from '../../base/crypto/parse-certificates.ts';
import type { CertificateDetails } from '../../base/x509/certificate-details.ts';

/** A renewable certificate, in its own file or embedded in a kubeconfig. */
export interface RenewableRow {
  readonly name: string;
  readonly longName: string;
  readonly authority: CaSpec['name'];
  readonly usages: readonly ('server auth' | 'client auth')[];
  readonly isForUser?: boolean;
  readonly place:
    | { readonly kind: 'pair'; readonly base: string }
    | { readonly kind: 'kubeconfig'; readonly file: string };
}

const usagesOf: Readonly<Record<string, RenewableRow['usages']>> = {
  apiserver: ['server auth'],
  'etcd-server': ['server auth', 'client auth'],
  'etcd-peer': ['server auth', 'client auth'],
};

export const renewableRows: readonly RenewableRow[] = [
  ...kubeconfigRows
    .filter(({ longName }) => longName !== undefined)
    .map(
      ({ name, file, longName = '', isForUser = false }): RenewableRow => ({
        name: `${name}.conf`,
        longName,
        authority: 'ca',
        usages: ['client auth'],
        isForUser,
        place: { kind: 'kubeconfig', file },
      }),
    ),
  ...leafCertificates.map(
    ({ name, base, authority, longName }): RenewableRow => ({
      name,
      longName,
      authority,
      usages: usagesOf[name] ?? ['client auth'],
      place: { kind: 'pair', base },
    }),
  ),
].sort((a, b) => (a.name < b.name ? -1 : 1));

export function renewableOf(cluster: ClusterConfiguration): readonly RenewableRow[] {
  return neededRows(renewableRows, cluster);
}

/** Returns the current certificate, or undefined if it is missing. */
export async function currentCertificate(
  { place }: RenewableRow,
  cluster: ClusterConfiguration,
  files: NodeFiles,
): Promise<CertificateDetails | undefined> {
  if (place.kind === 'pair') {
    const pem = await files.readIfExists(`${cluster.certificatesDir}/${place.base}.crt`);
    return pem === undefined ? undefined : firstCertificate(pem);
  }
  const text = await files.readIfExists(place.file);
  const data = text === undefined ? undefined : contextInUse(text, place.file).user['client-certificate-data'];
  return data === undefined ? undefined : firstCertificate(Buffer.from(data, 'base64').toString());
}

export type RenewalOutcome = 'renewed' | 'missing' | 'external';

/** Reissues a certificate with a new key and the same subject and SANs, except for the group `withoutGroup`. */
export async function renewCertificate(
  row: RenewableRow,
  cluster: ClusterConfiguration,
  { files, nowMs, withoutGroup }: { readonly files: NodeFiles; readonly nowMs: number; readonly withoutGroup?: string },
): Promise<RenewalOutcome> {
  const old = await currentCertificate(row, cluster, files);
  if (old === undefined) return 'missing';
  if (isExternal(row.authority, cluster, files)) return 'external';
  const authority = await readCa(row.authority, cluster, files);
  // A component with an ECDSA key gets another one, unless the user has chosen an algorithm.
  const isDefault = cluster.encryptionAlgorithm === defaultEncryptionAlgorithm && cluster[algorithmIsGiven] !== true;
  const keepsEcdsa = isDefault && row.isForUser !== true && old.publicKey.type !== 'rsa';
  const pair = await createCertificate(authority, {
    commonName: old.subject.commonName,
    organizations: old.subject.organizations.filter((group) => group !== withoutGroup),
    usages: row.usages,
    dnsNames: old.names.dnsNames,
    ipAddresses: old.names.ips.map((ip) => formatIp([...ip])),
    keyAlgorithm: keepsEcdsa ? 'ECDSA-P256' : cluster.encryptionAlgorithm,
    ...leafLifetime(cluster, nowMs),
  });
  if (row.place.kind === 'pair') await writePair(files, `${cluster.certificatesDir}/${row.place.base}`, pair);
  else await files.write(row.place.file, withPair(await files.read(row.place.file), row.place.file, pair, authority));
  return 'renewed';
}

/** Whether the CA is external, that is, its key is not on this node. */
export function isExternal(name: CaSpec['name'], cluster: ClusterConfiguration, files: NodeFiles): boolean {
  const base = `${cluster.certificatesDir}/${caSpecs.find((row) => row.name === name)?.base ?? name}`;
  return files.exists(`${base}.crt`) && !files.exists(`${base}.key`);
}

/** Also updates the CA, which may have changed since the file was written. */
function withPair(text: string, file: string, { certPem, keyPem }: KeyPair, authority: KeyPair): string {
  const encoded = (pem: string): string => Buffer.from(pem).toString('base64');
  return withCurrentContext(text, file, {
    cluster: { 'certificate-authority-data': encoded(authority.certPem) },
    user: { 'client-certificate-data': encoded(certPem), 'client-key-data': encoded(keyPem) },
  });
}
