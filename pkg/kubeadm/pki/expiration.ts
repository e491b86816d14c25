import { firstCertificate } from '../../base/crypto/parse-certificates.ts';
import { paddedColumns } from '../../base/padded-columns.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';
import type { NodeFiles } from '../node/files.ts';
import { shortDuration } from '../node/short-duration.ts';
import { caSpecs, neededRows } from './certificates.ts';
import { isExternal, currentCertificate, renewableOf } from './renew.ts';

export interface Expiration {
  readonly name: string;
  /** Undefined if the certificate is missing. */
  readonly endMs: number | undefined;
  /** The name of the signing CA. Undefined for a CA. */
  readonly authority?: string;
  readonly external: boolean;
}

export async function certificateExpirations(
  cluster: ClusterConfiguration,
  files: NodeFiles,
): Promise<readonly Expiration[]> {
  const found: Expiration[] = [];
  for (const row of renewableOf(cluster)) {
    const certificate = await currentCertificate(row, cluster, files);
    found.push({
      name: row.name,
      endMs: certificate?.notAfterMs,
      authority: row.authority,
      external: isExternal(row.authority, cluster, files),
    });
  }
  return found;
}

export async function caExpirations(cluster: ClusterConfiguration, files: NodeFiles): Promise<readonly Expiration[]> {
  const found: Expiration[] = [];
  for (const { name, base } of [...neededRows(caSpecs, cluster)].sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const pem = await files.readIfExists(`${cluster.certificatesDir}/${base}.crt`);
    found.push({
      name,
      endMs: pem === undefined ? undefined : firstCertificate(pem).notAfterMs,
      external: isExternal(name, cluster, files),
    });
  }
  return found;
}

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Formats a time as Dec 31, 2026 23:59 UTC. */
function dateText(ms: number): string {
  const date = new Date(ms);
  const two = (value: number): string => String(value).padStart(2, '0');
  return `${months[date.getUTCMonth()]} ${two(date.getUTCDate())}, ${date.getUTCFullYear()} ${two(date.getUTCHours())}:${two(date.getUTCMinutes())} UTC`;
}

function cells({ name, endMs, authority, external }: Expiration, nowMs: number): readonly string[] {
  const signer = authority === undefined ? [] : [authority];
  if (endMs === undefined) return [`!MISSING! ${name}`, '', '', ...signer.map(() => ''), ''];
  return [
    name,
    dateText(endMs),
    endMs < nowMs ? '<invalid>' : shortDuration(endMs - nowMs),
    ...signer,
    (external ? 'yes' : 'no').padEnd(8),
  ];
}

/** Formats the two tables of `kubeadm certs check-expiration`. */
export function expirationText(
  certificates: readonly Expiration[],
  signers: readonly Expiration[],
  nowMs: number,
): string {
  const rows = certificates.map((row) => cells(row, nowMs));
  const caRows = signers.map((row) => cells(row, nowMs));
  return `${paddedColumns([['CERTIFICATE', 'EXPIRES', 'RESIDUAL TIME', 'CERTIFICATE AUTHORITY', 'EXTERNALLY MANAGED'], ...rows])}\n${paddedColumns([['CERTIFICATE AUTHORITY', 'EXPIRES', 'RESIDUAL TIME', 'EXTERNALLY MANAGED'], ...caRows])}`;
}
