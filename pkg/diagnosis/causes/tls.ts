import { configuredAddresses, serviceAt } from './destinations.ts';
import { firstCause, type Join } from './failure.ts';
import { isWithin, mountsOf, volumeName } from './mounts.ts';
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
            details: `\`${host}${port ? `:${port}` : ''}\` expects ${speaks}. Correct the scheme or port in ${origin}.`,
          };
    });
  }
  if (kind !== 'tls') return undefined;
  const [, names, wanted] = /valid for ([\w.*, -]{1,300}), not ([\w.-]+)/.exec(line) ?? [];
  if (wanted !== undefined)
    return { details: `It connects to \`${wanted}\`, but the server's certificate is only for \`${names}\`.` };
  if (/expired|not yet valid|subject name|IP SANs|ALTNAME|mismatch/i.test(line)) return undefined;
  const hiding = mountsOf(view).find(({ root }) => root !== trustStore && isWithin(trustStore, root));
  if (hiding !== undefined && hiding.volume.hostPath === undefined)
    return {
      details: `The mount of ${volumeName(hiding.volume)} at \`${hiding.root}\` hides the image's trusted CAs. Mount it elsewhere, or use \`subPath\`.`,
    };
  const service = addresses.map(({ host }) => serviceAt(host, workload.namespace, context.related)).find(Boolean);
  return service?.metadata.name === 'kubernetes'
    ? {
        details:
          "It does not trust the cluster's CA, which is in `/var/run/secrets/kubernetes.io/serviceaccount/ca.crt`.",
      }
    : undefined;
};
