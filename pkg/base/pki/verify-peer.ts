import { constants, type X509Certificate } from 'node:crypto';
import { Agent, type AgentOptions } from 'node:https';
import { isIP } from 'node:net';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { BoundedCache } from '../collections/bounded-cache.ts';
import { sha256 } from '../digest.ts';
import { noRoots } from '../crypto/insecure-tls.ts';
import { parseDerCertificate } from '../crypto/parse-certificates.ts';
import { attempt } from '../errors.ts';
import { certificateBlocks } from '../x509/pem.ts';
import { sentIssuers, validChains, type ChainValidity } from './chains.ts';
import { checkServerName, serverChecks } from './server-checks.ts';

/**
 * Verifies TLS peers against a CA bundle by the rules of Go's crypto/x509. OpenSSL is stricter in some cases and laxer
 * in others: for example, it treats a certificate with the same subject as its CA as self-signed, and accepts a root
 * that is not a CA.
 */

const usages = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2' } as const;
const chainMax = 10;

/** Has the same `code` as the equivalent Node.js error. */
export class CertificateError extends Error {
  override readonly name = 'CertificateError';
  readonly code: 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' | 'CERT_HAS_EXPIRED';
  constructor(code: CertificateError['code']) {
    super(
      code === 'CERT_HAS_EXPIRED'
        ? 'x509: certificate has expired or is not yet valid'
        : 'x509: certificate signed by unknown authority',
    );
    this.code = code;
  }
}

type Bundle = string | Buffer | readonly (string | Buffer)[];

const bundles = new BoundedCache<string, readonly X509Certificate[]>(32);
const results = new BoundedCache<string, readonly ChainValidity[]>(1000);
const peers = new WeakMap<object, X509Certificate | undefined>();

/** Returns the peer's certificate with the issuers that it sent. Node.js 20 returns the issuers only once. */
export function peerCertificate(
  socket: Partial<Pick<TLSSocket, 'getPeerX509Certificate'>>,
): X509Certificate | undefined {
  if (!peers.has(socket)) peers.set(socket, socket.getPeerX509Certificate?.());
  return peers.get(socket);
}

/** Skips certificates that cannot be parsed, as Go does. */
function readBundle(text: string): readonly X509Certificate[] {
  return certificateBlocks(text).flatMap((der) => attempt(() => parseDerCertificate(der)) ?? []);
}

function chainsOf(certificate: X509Certificate, ca: Bundle, usage: string): readonly ChainValidity[] {
  const text = [ca].flat().join('\n');
  const digest = sha256(text).toString('base64');
  const sent = [certificate, ...sentIssuers(certificate, chainMax)].map(({ fingerprint256 }) => fingerprint256);
  const key = [usage, digest, ...sent].join(' ');
  let chains = results.get(key);
  if (chains !== undefined) return chains;
  const cas = bundles.get(digest) ?? readBundle(text);
  bundles.set(digest, cas);
  chains = validChains(certificate, cas, { usage, chainMax });
  results.set(key, chains);
  return chains;
}

/** Returns why the certificate does not verify against the bundle at this time, or undefined if it does. */
export function chainError(
  certificate: X509Certificate | undefined,
  ca: Bundle,
  role: keyof typeof usages,
  nowMs: number,
): CertificateError | undefined {
  const chains = certificate === undefined ? [] : chainsOf(certificate, ca, usages[role]);
  if (chains.length === 0) return new CertificateError('UNABLE_TO_VERIFY_LEAF_SIGNATURE');
  const isCurrent = chains.some(({ fromMs, toMs }) => fromMs <= nowMs && nowMs <= toMs);
  return isCurrent ? undefined : new CertificateError('CERT_HAS_EXPIRED');
}

/**
 * For a server with `requestCert`, without `rejectUnauthorized` and with `noResumption`: returns why the client is not
 * authenticated.
 */
export function clientCertificateError(socket: TLSSocket, ca: Bundle): Error | undefined {
  const certificate = peerCertificate(socket);
  if (certificate === undefined) return new Error("tls: client didn't provide a certificate");
  return chainError(certificate, ca, 'client', Date.now());
}

/** Disables session resumption, because a resumed session lacks the client's intermediate certificates. */
export const noResumption = { secureOptions: constants.SSL_OP_NO_TICKET } as const;

export interface VerifiedOptions extends ConnectionOptions {
  /** A further check of a certificate that `ca` has verified. */
  readonly checkCertificate?: (certificate: X509Certificate) => Error | undefined;
}

/**
 * Like `tls.connect`. When the server's certificate is not valid, the socket emits an error instead of `secureConnect`
 * and sends nothing. `name` is the name or address that the certificate must have. Without `ca`, Node.js verifies the
 * chain against its own roots.
 */
export function connectVerified(requested: VerifiedOptions, name = requested.servername || requested.host): TLSSocket {
  // `tls.connect` ignores the option `noDelay`, so a small write would wait 40 ms for the ACK of the one before.
  return startHandshake(requested, name).setNoDelay(true);
}

function startHandshake(requested: VerifiedOptions, name: string | undefined): TLSSocket {
  // As in Go, an IP address is verified, but not sent as the server name. Node.js 26 would throw.
  // Most components have no server name, and the first `isIP` of anything but an IPv4 address takes milliseconds.
  const { servername = '' } = requested;
  const isAddress = servername !== '' && isIP(servername) !== 0;
  const options = isAddress ? { ...requested, servername: '' } : requested;
  const { ca, session: _, ...rest } = options;
  const checkServerIdentity: ConnectionOptions['checkServerIdentity'] = (host, certificate) =>
    checkServerName(name ?? host, certificate);
  // Without `serverChecks`, whose `allowPartialTrustChain` makes Node.js load its roots.
  if (options.rejectUnauthorized === false) return connect({ ...options, ...noRoots, checkServerIdentity });
  if (ca === undefined) return connect({ ...serverChecks, ...options, checkServerIdentity });
  // Sessions are not resumed: the server would not send its chain.
  const socket = connect({ ...rest, ...noRoots, rejectUnauthorized: false, checkServerIdentity: () => undefined });
  // Node.js emits `secureConnect` from its own listener of this event, and writes what is queued only afterwards.
  socket.prependListener('secure', () => {
    const certificate = peerCertificate(socket);
    const fault =
      chainError(certificate, ca, 'server', Date.now()) ??
      checkServerName(name ?? 'localhost', certificate as X509Certificate) ??
      options.checkCertificate?.(certificate as X509Certificate);
    if (fault === undefined) return;
    socket.removeAllListeners('secureConnect');
    socket.once('secureConnect', () => socket.destroy(fault));
  });
  return socket;
}

/** An HTTPS agent whose connections are made by `connectVerified`. */
export function verifyingAgent(options: AgentOptions = {}): Agent {
  const createConnection = (given: ConnectionOptions): TLSSocket => connectVerified(given);
  return Object.assign(new Agent(options), { createConnection });
}
