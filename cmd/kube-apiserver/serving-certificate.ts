import { constants } from 'node:fs';
import { access, mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { parseCidr } from '../../pkg/api/addresses.ts';
import { ignoreErrno } from '../../pkg/base/errors.ts';
import { formatIp, ipFamily } from '../../pkg/base/ip-address.ts';
import { OptionError, type Options } from '../../pkg/base/options.ts';
import { createServingChain } from '../../pkg/base/pki/certificates.ts';

export interface CertificateFiles {
  readonly certFile: string;
  readonly keyFile: string;
}

/**
 * Returns the paths in --tls-cert-file and --tls-private-key-file, or else apiserver.crt and apiserver.key in
 * --cert-dir. If those do not exist, generates a pair for the advertised address, signed by a new CA.
 */
export async function servingCertificate(
  options: Options,
  advertiseAddress: string,
  nowMs: number,
): Promise<CertificateFiles> {
  if (options.optional('tls-cert-file') !== undefined || options.optional('tls-private-key-file') !== undefined)
    return { certFile: options.required('tls-cert-file'), keyFile: options.required('tls-private-key-file') };
  const directory = options.required('cert-dir');
  const files = { certFile: path.join(directory, 'apiserver.crt'), keyFile: path.join(directory, 'apiserver.key') };
  const [hasCertificate, hasKey] = await Promise.all([isReadable(files.certFile), isReadable(files.keyFile)]);
  if (hasCertificate !== hasKey)
    throw new OptionError(
      `--cert-dir: ${files.certFile} and ${files.keyFile} must be supplied as a pair, and only one can be read`,
    );
  if (!hasCertificate) await makePair(files, namesOf(options, advertiseAddress), nowMs);
  return files;
}

async function isReadable(file: string): Promise<boolean> {
  return (await access(file, constants.R_OK).then(() => true, ignoreErrno('ENOENT', 'EACCES'))) ?? false;
}

interface Names {
  readonly commonName: string;
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
}

/** Returns the address and DNS names that in-cluster and local clients use to reach the server. */
function namesOf(options: Options, host: string): Names {
  const range = parseCidr(options.list('service-cluster-ip-range')[0] ?? '');
  const bind = options.string('bind-address');
  const isAny = bind === '0.0.0.0' || bind === '::';
  const addresses = [
    ...(ipFamily(host) === undefined ? [] : [host]),
    ...(range === undefined ? [] : [formatIp([...range.bytes.slice(0, -1), (range.bytes.at(-1) ?? 0) + 1])]),
    ...(isAny ? [] : [bind]),
  ];
  const names = ['kubernetes.default.svc', 'kubernetes.default', 'kubernetes', ...(isAny ? ['localhost'] : [])];
  return {
    commonName: host,
    dnsNames: ipFamily(host) === undefined ? [host, ...names] : names,
    ipAddresses: [...new Set(addresses)],
  };
}

async function makePair({ certFile, keyFile }: CertificateFiles, names: Names, nowMs: number): Promise<void> {
  const pair = await createServingChain(`${names.commonName}-ca`, names, nowMs);
  await mkdir(path.dirname(certFile), { recursive: true, mode: 0o755 });
  await writeFile(certFile, pair.certPem + pair.caPem, { mode: 0o644 });
  await writeFile(keyFile, pair.keyPem, { mode: 0o600 });
}
