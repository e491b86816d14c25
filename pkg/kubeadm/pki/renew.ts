import { X509Certificate } from 'node:crypto';
import { parseIp } from '../../api/addresses.ts';
import { createCertificate, type KeyPair } from '../../pki/certificates.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';
import type { NodeFiles } from '../node/files.ts';
import {
  authorities,
  leafLifetime,
  leafCertificates,
  neededRows,
  readAuthority,
  writePair,
  type AuthorityRow,
} from './certificates.ts';
import { contextInUse, withCurrentContext } from './kubeconfig-file.ts';
import { kubeconfigRows } from './kubeconfigs.ts';
import { certificateUser } from '../../base/certificate-user.ts';

/** A certificate that ends and can be renewed: a file of its own, or one inside a kubeconfig. */
export interface RenewableRow {
  readonly name: string;
  readonly longName: string;
  readonly authority: AuthorityRow['name'];
  readonly usages: readonly ('server auth' | 'client auth')[];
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
      ({ name, file, longName = '' }): RenewableRow => ({
        name: `${name}.conf`,
        longName,
        authority: 'ca',
        usages: ['client auth'],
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

/** The certificate as it is now; undefined when there is none. */
export async function presentCertificate(
  { place }: RenewableRow,
  cluster: ClusterConfiguration,
  files: NodeFiles,
): Promise<X509Certificate | undefined> {
  if (place.kind === 'pair') {
    const pem = await files.readIfThere(`${cluster.certificatesDir}/${place.base}.crt`);
    return pem === undefined ? undefined : new X509Certificate(pem);
  }
  const text = await files.readIfThere(place.file);
  const data = text === undefined ? undefined : contextInUse(text, place.file).user['client-certificate-data'];
  return data === undefined ? undefined : new X509Certificate(Buffer.from(data, 'base64'));
}

/** `DNS:localhost, IP Address:127.0.0.1` */
function alternativeNames(certificate: X509Certificate): readonly string[] {
  return (certificate.subjectAltName ?? '')
    .split(', ')
    .map((entry) => entry.replace(/^(DNS|IP Address):/, ''))
    .filter((entry) => entry !== '');
}

export type RenewalOutcome = 'renewed' | 'missing' | 'external';

/** Replaces a certificate by one for the same subject and names, without `withoutGroup`, and with a new key. */
export async function renewCertificate(
  row: RenewableRow,
  cluster: ClusterConfiguration,
  { files, nowMs, withoutGroup }: { readonly files: NodeFiles; readonly nowMs: number; readonly withoutGroup?: string },
): Promise<RenewalOutcome> {
  const old = await presentCertificate(row, cluster, files);
  if (old === undefined) return 'missing';
  if (isExternal(row.authority, cluster, files)) return 'external';
  const names = alternativeNames(old);
  const { name, groups } = certificateUser(old);
  const authority = await readAuthority(row.authority, cluster, files);
  const pair = await createCertificate(authority, {
    commonName: name,
    organizations: groups.filter((group) => group !== withoutGroup),
    usages: row.usages,
    dnsNames: names.filter((entry) => parseIp(entry) === undefined),
    ipAddresses: names.filter((entry) => parseIp(entry) !== undefined),
    ...leafLifetime(cluster, nowMs),
  });
  if (row.place.kind === 'pair') await writePair(files, `${cluster.certificatesDir}/${row.place.base}`, pair);
  else await files.write(row.place.file, withPair(await files.read(row.place.file), row.place.file, pair, authority));
  return 'renewed';
}

/** The authority's key is kept elsewhere. */
export function isExternal(name: AuthorityRow['name'], cluster: ClusterConfiguration, files: NodeFiles): boolean {
  const base = `${cluster.certificatesDir}/${authorities.find((row) => row.name === name)?.base ?? name}`;
  return files.exists(`${base}.crt`) && !files.exists(`${base}.key`);
}

/** The authority may be another one than when the file was made. */
function withPair(text: string, file: string, { certPem, keyPem }: KeyPair, authority: KeyPair): string {
  const encoded = (pem: string): string => Buffer.from(pem).toString('base64');
  return withCurrentContext(text, file, {
    cluster: { 'certificate-authority-data': encoded(authority.certPem) },
    user: { 'client-certificate-data': encoded(certPem), 'client-key-data': encoded(keyPem) },
  });
}
