import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import tls from 'node:tls';
import { advice, setting } from '../../../base/advice.ts';
import { errorMessage } from '../../../base/errors.ts';
import { decodeText } from '../../../base/files/decode-text.ts';
import { certificateBlocks, pemText } from '../../../base/x509/pem.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { invokingUser, type Environment } from '../../host/host-user.ts';
import { listDirectory } from '../../host/proc.ts';

/** The system's bundle on Debian and Arch, Fedora, openSUSE, and Alpine and macOS. */
const systemBundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

/** Returns the certificates in a PEM text. Private keys and other blocks are left out. */
function certificatesIn(text: string): readonly string[] {
  // Editors on Windows add a byte-order mark.
  return certificateBlocks(text.replaceAll('\ufeff', '')).map((der) => pemText('CERTIFICATE', der).trim());
}

const pathsIn = (directory: string): readonly string[] =>
  listDirectory(directory).map((name) => path.join(directory, name));

/** Reads a file that the user named, in PEM or DER form. Throws when it holds no certificate. */
async function readCaFile(file: string): Promise<readonly string[]> {
  try {
    const bytes = await readFile(file);
    const isDer = bytes[0] === 0x30 && (bytes[1] ?? 0) > 0x80;
    const blocks = isDer ? [] : certificatesIn(decodeText(bytes, { isLenient: true }));
    return (blocks.length > 0 ? blocks : [bytes]).map((block) => new X509Certificate(block).toString().trim());
  } catch (cause) {
    throw new ClusterError(
      'bad-file',
      `cannot read a CA certificate from ${file}: ${errorMessage(cause)}`,
      advice`pass ${setting('ca')} a file that contains "-----BEGIN CERTIFICATE-----"`,
      { cause },
    );
  }
}

/**
 * Returns the CAs that nodes trust for registries, as one PEM bundle: those of the system and of Node.js, of
 * SSL_CERT_FILE, SSL_CERT_DIR and NODE_EXTRA_CA_CERTS, of Docker's and Podman's certs.d, and `caFiles`.
 */
export async function hostCaBundle(env: Environment, caFiles: readonly string[] = []): Promise<string> {
  const { home } = invokingUser(env);
  const engines = ['/etc/docker', '/etc/containers', `${home}/.docker`, `${home}/.config/containers`];
  const registries = engines.flatMap((directory) => pathsIn(path.join(directory, 'certs.d')));
  const files = [
    ...systemBundles,
    ...[env['SSL_CERT_FILE'], env['NODE_EXTRA_CA_CERTS']].filter((file) => file !== undefined),
    ...(env['SSL_CERT_DIR']?.split(path.delimiter) ?? []).flatMap(pathsIn),
    // Client certificates end in .cert.
    ...registries.flatMap(pathsIn).filter((file) => file.endsWith('.crt')),
  ];
  const texts = await Promise.all(files.map((file) => readFile(file, 'utf8').catch(() => '')));
  // This reads the stores of macOS and Windows.
  const ofStore = process.platform === 'linux' ? [] : tls.getCACertificates('system');
  const named = await Promise.all(caFiles.map(readCaFile));
  const all = [...[...texts, ...ofStore, ...tls.rootCertificates].flatMap(certificatesIn), ...named.flat()];
  return `${[...new Map(all.map((block) => [block.replace(/\s/g, ''), block])).values()].join('\n')}\n`;
}
