import { isIP } from 'node:net';
import { buffer } from 'node:stream/consumers';
import tls from 'node:tls';
import { runEtcdctlCommand } from '../../pkg/etcd/ctl/etcdctl.ts';

/**
 * grpc-js passes an IP address as the TLS server name, about which Node.js warns, and etcd3 has no option for it. Without a
 * server name, the certificate is verified against the address.
 */
function omitAddressAsServerName(): void {
  const { connect } = tls;
  const withoutName = (options: tls.ConnectionOptions, listener?: () => void): tls.TLSSocket =>
    connect(isIP(options.servername ?? '') === 0 ? options : { ...options, servername: '' }, listener);
  Object.assign(tls, { connect: withoutName });
}

/** etcd3 logs in on a connection without our options, on which grpc-js would send the password to a proxy. */
function hideProxyVariables(): void {
  for (const name of ['grpc_proxy', 'https_proxy', 'http_proxy']) delete process.env[name];
}

export async function main(argv: readonly string[]): Promise<void> {
  const env = { ...process.env };
  hideProxyVariables();
  omitAddressAsServerName();
  process.exitCode = await runEtcdctlCommand(argv, {
    env,
    stdout: (chunk) => void process.stdout.write(chunk),
    stderr: (text) => process.stderr.write(text),
    readStdin: () => buffer(process.stdin),
    // Signals end the process.
    signal: new AbortController().signal,
    pkiDirectory: '/etc/kubernetes/pki/etcd',
    etcdutl: async (words) => {
      await (await import('../etcdutl/main.ts')).main(words);
      return Number(process.exitCode ?? 0);
    },
  });
}
