import { explain } from '../../../pkg/kubeadm/config/kubeadm-error.ts';
import { parseDurationMs } from '../../../pkg/base/duration.ts';
import { OptionError } from '../../../pkg/base/options.ts';
import { createCertificate } from '../../../pkg/pki/certificates.ts';
import { formatTime } from '../../../pkg/api/meta/time.ts';
import { completeCluster } from '../../../pkg/kubeadm/config/defaults.ts';
import type { ClusterConfiguration } from '../../../pkg/kubeadm/config/kinds.ts';
import { initSettings, storedCluster } from '../../../pkg/kubeadm/config/load.ts';
import { localEndpoint } from '../../../pkg/kubeadm/plan/control-plane-node.ts';
import { connectToApi } from '../../../pkg/kubeadm/connections/api.ts';
import { parseCluster } from '../../../pkg/kubeadm/cluster/session.ts';
import { loadKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { configMaps } from '../../../pkg/client/resources.ts';
import { NodeFiles } from '../../../pkg/kubeadm/node/files.ts';
import { newCertificateKey } from '../../../pkg/kubeadm/cluster/certificate-copies.ts';
import { leafLifetime, readAuthority } from '../../../pkg/kubeadm/pki/certificates.ts';
import {
  authorityExpirations,
  certificateExpirations,
  expirationText,
  type Expiration,
} from '../../../pkg/kubeadm/pki/expiration.ts';
import { kubeconfig } from '../../../pkg/kubeadm/pki/kubeconfigs.ts';
import { renewableRows, renewCertificate, renewableOf } from '../../../pkg/kubeadm/pki/renew.ts';
import { writeSigningRequests } from '../../../pkg/kubeadm/pki/signing-requests.ts';
import { presentEndpoint } from '../../../pkg/kubeadm/upgrade/upgrade-context.ts';
import { kubeadmPaths } from '../../../pkg/kubeadm/config/constants.ts';
import type { Invocation, KubeadmCommand } from '../command-line.ts';
import { configDocuments, GivenOptions, readConfigFile } from '../../../pkg/kubeadm/commands/config-source.ts';
import type { OptionName } from '../../../pkg/kubeadm/commands/options.ts';
import { outputVersion, printOutput } from '../../../pkg/kubeadm/commands/print-output.ts';
import { clock, machineDefaults, random, say } from '../../../pkg/kubeadm/commands/environment.ts';
import { initDocuments } from './init.ts';

const files = new NodeFiles('/');
/** Certificates are looked after when the cluster does not run, too: that is often why it does not. */
const askClusterMs = 3000;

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
    const client = connectToApi(loadKubeconfig(path), clock);
    try {
      const key = { namespace: 'kube-system', name: 'kubeadm-config' };
      const { data = {} } = await client.get(configMaps, key, { deadlineMs: askClusterMs });
      return withDirectory(parseCluster(data['ClusterConfiguration'] ?? ''));
    } finally {
      client.close();
    }
  } catch (err) {
    say(
      `[${prefix}] Error reading configuration from the Cluster (${explain(err)}). Falling back to default configuration\n`,
    );
    return withDirectory(completeCluster({}));
  }
}

async function checkExpiration(invocation: Invocation): Promise<void> {
  const options = new GivenOptions(invocation);
  const cluster = await clusterConfiguration(options, 'check-expiration');
  const certificates = await certificateExpirations(cluster, files);
  const signers = await authorityExpirations(cluster, files);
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

async function renew(invocation: Invocation): Promise<void> {
  const names = ['all', ...renewableRows.map(({ name }) => name)];
  const [asked = ''] = invocation.args;
  if (!names.includes(asked))
    throw new OptionError(
      asked === ''
        ? `missing subcommand; "renew" is not meant to be run on its own: there are ${names.join(', ')}`
        : `invalid subcommand: "${asked}"; "kubeadm certs renew" has ${names.join(', ')}`,
    );
  const cluster = await clusterConfiguration(new GivenOptions(invocation), 'renew');
  for (const row of renewableOf(cluster).filter(({ name }) => asked === 'all' || name === asked)) {
    const outcome = await renewCertificate(row, cluster, { files, nowMs: clock.nowMs() });
    if (outcome === 'renewed') say(`${row.longName} renewed`);
    else if (outcome === 'missing') say(`MISSING! ${row.longName}`);
    else say(`Detected external ${row.authority}, ${row.longName} can't be renewed`);
  }
  if (asked === 'all')
    say(
      '\nDone renewing certificates. You must restart the kube-apiserver, kube-controller-manager, kube-scheduler and etcd, so that they can use the new certificates.',
    );
}

async function generateRequests(invocation: Invocation): Promise<void> {
  const options = new GivenOptions(invocation);
  const { init, cluster } = initSettings(
    configDocuments({ ...invocation, given: [] }, 'InitConfiguration', initDocuments),
    machineDefaults(),
  );
  const certificatesDir = options.text('cert-dir') ?? cluster.certificatesDir;
  await writeSigningRequests(
    { cluster: { ...cluster, certificatesDir }, nodeName: init.nodeRegistration.name, endpoint: init.localAPIEndpoint },
    options.text('kubeconfig-dir') ?? kubeadmPaths.kubernetes,
    { files, say },
  );
}

/** A kubeconfig for somebody else, on standard output. */
async function user(invocation: Invocation): Promise<void> {
  const { options } = invocation;
  const found = new GivenOptions(invocation);
  const name = options.required('client-name');
  const cluster = await configuredCluster(found);
  const authority = await readAuthority('ca', cluster, files);
  const endpoint = await presentEndpoint({ files });
  const server = cluster.controlPlaneEndpoint ?? (endpoint === undefined ? undefined : localEndpoint(endpoint));
  if (server === undefined)
    throw new OptionError(
      'there is no API server on this machine: run this on a control-plane machine, or give --config with a controlPlaneEndpoint',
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
            ...lifetime,
            notAfterMs: clock.nowMs() + parseDurationMs(options.string('validity-period')),
          }),
        };
  process.stdout.write(kubeconfig(cluster.clusterName, `https://${server}`, authority.certPem, name, credential));
}

async function configuredCluster(options: GivenOptions): Promise<ClusterConfiguration> {
  const file = options.text('config');
  if (file !== undefined) return storedCluster(readConfigFile(file));
  // Standard output is the kubeconfig: no word about the cluster may stand before it.
  const client = connectToApi(loadKubeconfig(kubeadmPaths.adminConf), clock);
  try {
    const key = { namespace: 'kube-system', name: 'kubeadm-config' };
    const { data = {} } = await client.get(configMaps, key, { deadlineMs: askClusterMs });
    return parseCluster(data['ClusterConfiguration'] ?? '');
  } catch {
    return completeCluster({});
  } finally {
    client.close();
  }
}

const source: readonly OptionName[] = ['cert-dir', 'config', 'kubeconfig'];

export const certsCommands: readonly KubeadmCommand[] = [
  {
    words: ['certs', 'check-expiration'],
    prose: 'Shows when the certificates on this machine end.',
    argsMax: 0,
    flags: [...source, 'allow-missing-template-keys', 'output', 'show-managed-fields'],
    run: checkExpiration,
  },
  {
    words: ['certs', 'renew'],
    prose: 'Renews all certificates of this machine, or one of them.',
    details: `NAME is one of ${renewableRows.map(({ name }) => name).join(', ')}.\n`,
    usage: 'all|NAME',
    argsMax: 1,
    flags: source,
    run: renew,
  },
  {
    words: ['certs', 'generate-csr'],
    prose: 'Writes keys and signing requests for an authority that is kept elsewhere.',
    argsMax: 0,
    flags: ['cert-dir', 'config', 'kubeconfig-dir'],
    run: generateRequests,
  },
  {
    words: ['certs', 'certificate-key'],
    prose: 'Prints a random key for --certificate-key.',
    argsMax: 0,
    flags: [],
    run: () => say(newCertificateKey(random)),
  },
  {
    words: ['kubeconfig', 'user'],
    prose: 'Prints a kubeconfig for another user.',
    argsMax: 0,
    flags: ['client-name', 'config', 'org', 'token', 'validity-period'],
    run: user,
  },
];
