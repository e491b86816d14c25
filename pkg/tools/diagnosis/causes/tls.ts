import { configuredAddresses, serviceAt } from './destinations.ts';
import { firstCause, type Join } from './failure.ts';
import { isWithin, mountedFiles, mountsOf, volumeName } from './mounts.ts';
import { originOf } from './origins.ts';

const trustStore = '/etc/ssl/certs/ca-certificates.crt';

/** Joins a failed TLS handshake with the address that was used, and with the mounts that affect trusted CAs. */
export const tlsCause: Join = ({ kind, line, addresses }, failure) => {
  const { view, context, workload } = failure;
  if (kind === 'protocol') {
    // Some libraries do not name the server, which is certain if the spec has only one.
    const configured = configuredAddresses(view, context.related);
    const isOnly = addresses.length === 0 && new Set(configured.map(({ host }) => host)).size === 1;
    return firstCause(isOnly ? configured : addresses, ({ host, port }) => {
      const origin = originOf(host, failure);
      const speaks = /HTTP request/.test(line) ? 'TLS' : 'plain text';
      return origin === undefined
        ? undefined
        : {
            details: `\`${host}${port ? `:${port}` : ''}\` expects ${speaks}. Correct the scheme, port or TLS setting in ${origin}.`,
          };
    });
  }
  if (kind !== 'tls') return undefined;
  const { names, wanted } =
    (
      /valid for (?<names>[\w.*, -]{1,300}), not (?<wanted>[\w.-]+)/.exec(line) ??
      /Host: (?<wanted>[\w.-]+?)\.? is not in the cert's altnames: DNS:(?<names>[\w.*, :-]{1,300})/.exec(line)
    )?.groups ?? {};
  if (wanted !== undefined)
    return { details: `It connects to \`${wanted}\`, but the server's certificate is only for \`${names}\`.` };
  const absent = /(?:certificate for (?=\d)|not valid for '|match(?:es)? target host ?name ')([\w.-]+)/.exec(line)?.[1];
  if (absent !== undefined)
    return {
      details: `It connects to \`${absent}\`, which is not among the names and IPs of the server's certificate.`,
    };
  if (/expired|not yet valid|subject name|IP SANs|ALTNAME|mismatch/i.test(line)) return undefined;
  const hiding = mountsOf(view).find(({ root }) => root !== trustStore && isWithin(trustStore, root));
  if (hiding !== undefined && hiding.volume.hostPath === undefined)
    return {
      details: `The mount of ${volumeName(hiding.volume)} at \`${hiding.root}\` hides the image's trusted CAs. Mount it elsewhere, or use \`subPath\`.`,
    };
  const hosts = (addresses.length > 0 ? addresses : configuredAddresses(view, context.related)).map(({ host }) => host);
  const isApiServer = (host: string): boolean =>
    serviceAt(host, workload.namespace, context.related)?.metadata.name === 'kubernetes' ||
    host.startsWith('kubernetes.default');
  if (hosts.length > 0 && hosts.every(isApiServer))
    return {
      details:
        "It does not trust the cluster's CA, which is in `/var/run/secrets/kubernetes.io/serviceaccount/ca.crt`.",
    };
  const unused = mountedFiles(view, context.related).find(
    ({ path, location }) =>
      /(^|[\W_])(ca|root)([\W_].*)?\.(crt|pem)$/i.test(path) && !location.includes('serviceaccount'),
  );
  return (
    unused && {
      details: `It does not trust the server's CA. Mounting \`${unused.location}\` does not add it to the trusted CAs. Name it in a setting such as \`SSL_CERT_FILE\` or \`NODE_EXTRA_CA_CERTS\`.`,
      isGuess: originOf(unused.location, failure) !== undefined,
    }
  );
};
