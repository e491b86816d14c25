import type { ApiClient } from '../../client/api-client.ts';
import { explain } from '../config/kubeadm-error.ts';
import { parseDurationMs } from '../../base/duration.ts';
import { OptionError } from '../../base/options.ts';
import { createCertificate } from '../../base/pki/certificates.ts';
import { formatTime } from '../../api/meta/time.ts';
import { completeCluster } from '../config/defaults.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';
import { initSettings, storedCluster } from '../config/load.ts';
import { localEndpoint } from '../plan/control-plane-node.ts';
import { connectToApi } from '../connections/api.ts';
import { parseCluster } from '../cluster/session.ts';
import { loadKubeconfig } from '../../client/kubeconfig.ts';
import { configMaps } from '../../client/resources.ts';
import { NodeFiles } from '../node/files.ts';
import { leafLifetime, readCa } from '../pki/certificates.ts';
import { caExpirations, certificateExpirations, expirationText, type Expiration } from '../pki/expiration.ts';
import { kubeconfig } from '../pki/kubeconfigs.ts';
import { renewableRows, renewCertificate, renewableOf } from '../pki/renew.ts';
import { writeSigningRequests } from '../pki/signing-requests.ts';
import { currentEndpoint } from '../upgrade/upgrade-context.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { Invocation } from './invocation.ts';
import { configDocuments, GivenOptions, readConfigFile } from './config-source.ts';
import { outputVersion, printOutput } from './print-output.ts';
import { clock, hostDefaults, printLine } from './environment.ts';
import { initDocuments } from './init.ts';

const files = new NodeFiles('/');
/**
 * A short timeout: certificate commands must work while the cluster is down, often because its certificates expired.
 */
const clusterTimeoutMs = 3000;

async function clusterConfiguration(options: GivenOptions, prefix: string): Promise<ClusterConfiguration> {
  const certificatesDir = options.text('cert-dir');
  const withDirectory = (cluster: ClusterConfiguration): ClusterConfiguration => ({
    ...cluster,
    ...(certificatesDir !== undefined && { certificatesDir }),
  });
  const file = options.text('config');
  if (file !== undefined) return withDirectory(storedCluster(readConfigFile(file)));
  const path = options.text('kubeconfig') ?? kubeadmPaths.adminConf;
  try {
    return withDirectory(await readCluster(connectToApi(loadKubeconfig(path), clock)));
  } catch (err) {
    printLine(
      `[${prefix}] Error reading configuration from the Cluster (${explain(err)}). Falling back to default configuration\n`,
    );
    return withDirectory(completeCluster({}));
  }
}

export async function checkExpiration(invocation: Invocation): Promise<void> {
  const options = new GivenOptions(invocation);
  const cluster = await clusterConfiguration(options, 'check-expiration');
  const certificates = await certificateExpirations(cluster, files);
  const signers = await caExpirations(cluster, files);
  const nowMs = clock.nowMs();
  const row = ({ name, endMs, authority, external }: Expiration): Record<string, string | number | boolean> => ({
    name,
    ...(endMs === undefined
      ? { missing: true }
      : { expirationDate: formatTime(endMs), residualTime: Math.floor((endMs - nowMs) / 1000) }),
    ...(authority !== undefined && { caName: authority }),
    externallyManaged: external,
  });
  printOutput(
    options,
    () => expirationText(certificates, signers, nowMs),
    () => [
      {
        apiVersion: outputVersion,
        kind: 'CertificateExpirationInfo',
        certificates: certificates.map(row),
        certificateAuthorities: signers.map(row),
      },
    ],
  );
}

export async function renew(invocation: Invocation): Promise<void> {
  const names = ['all', ...renewableRows.map(({ name }) => name)];
  const [requested = ''] = invocation.args;
  if (!names.includes(requested))
    throw new OptionError(
      requested === ''
        ? `missing subcommand; "renew" is not meant to be run on its own; valid subcommands: ${names.join(', ')}`
        : `invalid subcommand: "${requested}"; valid subcommands: ${names.join(', ')}`,
    );
  const cluster = await clusterConfiguration(new GivenOptions(invocation), 'renew');
  for (const row of renewableOf(cluster).filter(({ name }) => requested === 'all' || name === requested)) {
    const outcome = await renewCertificate(row, cluster, { files, nowMs: clock.nowMs() });
    if (outcome === 'renewed') printLine(`${row.longName} renewed`);
    else if (outcome === 'missing') printLine(`MISSING! ${row.longName}`);
    else printLine(`Detected external ${row.authority}, ${row.longName} can't be renewed`);
  }
  if (requested === 'all')
    printLine(
      '\nDone renewing certificates. You must restart the kube-apiserver, kube-controller-manager, kube-scheduler and etcd, so that they can use the new certificates.',
    );
}

export async function generateCsrs(invocation: Invocation): Promise<void> {
  const options = new GivenOptions(invocation);
  const { init, cluster } = initSettings(
    configDocuments({ ...invocation, given: [] }, 'InitConfiguration', initDocuments),
    hostDefaults(),
  );
  const certificatesDir = options.text('cert-dir') ?? cluster.certificatesDir;
  await writeSigningRequests(
    { cluster: { ...cluster, certificatesDir }, nodeName: init.nodeRegistration.name, endpoint: init.localAPIEndpoint },
    options.text('kubeconfig-dir') ?? kubeadmPaths.kubernetes,
    { files, printLine },
  );
}

/** Prints a kubeconfig for an additional user. */
export async function printUserKubeconfig(invocation: Invocation): Promise<void> {
  const { options } = invocation;
  const found = new GivenOptions(invocation);
  const name = options.required('client-name');
  const cluster = await configuredCluster(found);
  const authority = await readCa('ca', cluster, files);
  const endpoint = await currentEndpoint({ files });
  const server = cluster.controlPlaneEndpoint ?? (endpoint === undefined ? undefined : localEndpoint(endpoint));
  if (server === undefined)
    throw new OptionError(
      'no API server runs on this node: run this command on a control plane node, or pass --config with a controlPlaneEndpoint',
    );
  const token = found.text('token');
  const lifetime = leafLifetime(cluster, clock.nowMs());
  const credential =
    token !== undefined
      ? { token }
      : {
          certificate: await createCertificate(authority, {
            commonName: name,
            organizations: found.list('org'),
            usages: ['client auth'],
            keyAlgorithm: cluster.encryptionAlgorithm,
            ...lifetime,
            notAfterMs: clock.nowMs() + parseDurationMs(options.string('validity-period')),
          }),
        };
  process.stdout.write(kubeconfig(cluster.clusterName, `https://${server}`, authority.certPem, name, credential));
}

async function configuredCluster(options: GivenOptions): Promise<ClusterConfiguration> {
  const file = options.text('config');
  if (file !== undefined) return storedCluster(readConfigFile(file));
  // Print no warning here: standard output must contain only the kubeconfig.
  return readCluster(connectToApi(loadKubeconfig(kubeadmPaths.adminConf), clock)).catch(() => completeCluster({}));
}

/** Reads the configuration that the cluster stores, and closes the client. */
async function readCluster(client: ApiClient): Promise<ClusterConfiguration> {
  try {
    const key = { namespace: 'kube-system', name: 'kubeadm-config' };
    const { data = {} } = await client.get(configMaps, key, { deadlineMs: clusterTimeoutMs });
    return parseCluster(data['ClusterConfiguration'] ?? '');
  } finally {
    client.close();
  }
}
