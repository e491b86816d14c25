import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { advice, coxswain } from '../../../base/advice.ts';
import { attempt } from '../../../base/errors.ts';
import { formatIp } from '../../../base/ip-address.ts';
import { detailsOf } from '../../../base/crypto/parse-certificates.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { mustExec, readFileIfExists } from '../../readiness/node-commands.ts';
import { restartContainers } from './renew-certificates.ts';

const pkiDirectory = '/etc/kubernetes/pki';
const certificateFile = `${pkiDirectory}/apiserver.crt`;

/**
 * Adds DNS names to the certificate of a node's API server, and restarts that. The certificate keeps its key, its other
 * names and its dates. It stays as it is unless the node has the key of the CA that has signed it.
 */
export async function addCertificateNames(control: ClusterNode, names: readonly string[]): Promise<void> {
  const pem = await readFileIfExists(control, certificateFile);
  const certificate = attempt(() => new X509Certificate(pem ?? ''));
  const details = certificate && attempt(() => detailsOf(certificate));
  if (certificate === undefined || details === undefined) return;
  const missing = names.filter((name) => !details.names.dnsNames.includes(name));
  if (missing.length === 0) return;

  const read = async (name: string): Promise<string> =>
    (await readFileIfExists(control, `${pkiDirectory}/${name}`)) ?? '';
  const [certPem, keyPem, serverKeyPem] = await Promise.all([read('ca.crt'), read('ca.key'), read('apiserver.key')]);
  const privateKey = attempt(() => createPrivateKey(serverKeyPem));
  const isOwnIssuer = attempt(() => certificate.verify(createPublicKey(keyPem))) === true;
  if (privateKey === undefined || !isOwnIssuer) return;

  const { certifyKeys } = await import('../../../base/pki/certificates.ts');
  const request = {
    commonName: details.subject.commonName,
    organizations: details.subject.organizations,
    usages: ['server auth'] as const,
    dnsNames: [...details.names.dnsNames, ...missing],
    ipAddresses: details.names.ips.map((ip) => formatIp([...ip])),
    notBeforeMs: details.notBeforeMs,
    notAfterMs: details.notAfterMs,
  };
  const issued = certifyKeys({ certPem, keyPem }, request, { privateKey, publicKey: certificate.publicKey });
  // The API server may be reading the file.
  await control.writeFile(`${certificateFile}.new`, issued.certPem, 0o644);
  const fix = advice`run ${coxswain('start')} again`;
  await mustExec(control, ['sync', `${certificateFile}.new`], { fix });
  await mustExec(control, ['mv', `${certificateFile}.new`, certificateFile], { fix });
  await restartContainers(control, '^kube-apiserver$', { fix });
}
