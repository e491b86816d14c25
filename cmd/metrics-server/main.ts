import { readFileSync } from 'node:fs';
import { SystemClock } from '../../pkg/base/clock.ts';
import { HealthServer } from '../../pkg/base/http/health-server.ts';
import { runMain } from '../../pkg/base/main.ts';
import { runServices } from '../../pkg/base/lifecycle.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { createRegistry } from '../../pkg/base/metrics/metrics.ts';
import { loggingRows } from '../../pkg/base/flags/logging-flags.ts';
import { OptionError, parseOptions, type OptionRow, type Options } from '../../pkg/base/options.ts';
import { createSelfSigned } from '../../pkg/base/pki/certificates.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { connectClient } from '../../pkg/client/connect-client.ts';
import { Informer } from '../../pkg/client/informer.ts';
import { inClusterConfig, loadKubeconfig } from '../../pkg/client/kubeconfig.ts';
import { nodes, pods } from '../../pkg/client/resources.ts';
import { kubeletReader } from '../../pkg/addons/metrics-server/kubelet-reader.ts';
import { MetricsServer } from '../../pkg/addons/metrics-server/metrics-server.ts';
import { apiRegistration } from '../../pkg/addons/metrics-server/registration.ts';
import { Scraper } from '../../pkg/addons/metrics-server/scraper.ts';
import { UsageStore } from '../../pkg/addons/metrics-server/usage-store.ts';
import { accessRows, delegatedAccess } from '../../pkg/controller/flags/access.ts';

const addressTypes = 'Hostname,InternalDNS,InternalIP,ExternalDNS,ExternalIP';
export const optionRows: readonly OptionRow[] = [
  {
    name: 'kubeconfig',
    type: 'string',
    description: 'Kubeconfig for the API server; default: the service account of the pod.',
  },
  { name: 'bind-address', type: 'string', default: '0.0.0.0', description: 'Address of the HTTPS port.' },
  {
    name: 'secure-port',
    type: 'int',
    default: '443',
    description: 'HTTPS port of the metrics API, /livez, /readyz and /metrics.',
  },
  {
    name: 'cert-dir',
    type: 'string',
    ignored: true,
    description: 'The certificate is generated at startup and kept in memory.',
  },
  { name: 'tls-cert-file', type: 'string', description: 'Serving certificate; default: a self-signed one.' },
  { name: 'tls-private-key-file', type: 'string', description: 'Private key of the serving certificate.' },
  {
    name: 'metric-resolution',
    type: 'duration',
    default: '1m0s',
    description: 'Interval between kubelet scrapes; at least 10s.',
  },
  {
    name: 'kubelet-preferred-address-types',
    type: 'list',
    default: addressTypes,
    description: 'Node address types to use, in order of preference.',
  },
  {
    name: 'kubelet-use-node-status-port',
    type: 'bool',
    default: 'false',
    description: "Use the port in the node's status, not --kubelet-port.",
  },
  { name: 'kubelet-port', type: 'int', default: '10250', description: 'Port of kubelets.' },
  {
    name: 'kubelet-insecure-tls',
    type: 'bool',
    default: 'false',
    description: "Do not verify kubelets' serving certificates.",
  },
  {
    name: 'kubelet-certificate-authority',
    type: 'string',
    description: "CA bundle for kubelet serving certificates. Defaults to the API server's CA.",
  },
  {
    name: 'register-service',
    type: 'string',
    description: 'Register the metrics API for this Service, as NAMESPACE/NAME, whenever it has no APIService.',
  },
  { name: 'v', type: 'int', default: '0', short: 'v', description: 'Log level; 4 or more for debugging.' },
  ...loggingRows,
  ...accessRows,
];
const shortestResolutionMs = 10_000;

async function servingCertificate(
  options: Options,
  nowMs: number,
): Promise<{ readonly cert: string; readonly key: string }> {
  const cert = options.optional('tls-cert-file');
  if (cert === undefined) return createSelfSigned('metrics-server', nowMs);
  return { cert: readFileSync(cert, 'utf8'), key: readFileSync(options.required('tls-private-key-file'), 'utf8') };
}

function registeredService(options: Options): { readonly namespace: string; readonly name: string } | undefined {
  const text = options.optional('register-service');
  if (text === undefined) return undefined;
  const [, namespace, name] = /^([^/]+)\/([^/]+)$/.exec(text) ?? [];
  if (namespace === undefined || name === undefined)
    throw new OptionError(`--register-service: "${text}" is not NAMESPACE/NAME`);
  return { namespace, name };
}

async function run(options: Options, signal: AbortSignal): Promise<void> {
  const resolutionMs = options.durationMs('metric-resolution');
  if (resolutionMs < shortestResolutionMs) throw new OptionError('--metric-resolution: at least 10s');
  const service = registeredService(options);
  const logger = createLogger('metrics-server', options.int('v') >= 4 ? 'debug' : 'info');
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger };
  const file = options.optional('kubeconfig');
  const config = file === undefined ? inClusterConfig(process.env) : loadKubeconfig(file);
  const client = connectClient({ ...config, userAgent: 'metrics-server' }, deps);
  const nodeInformer = new Informer(client, nodes, {}, deps);
  const podInformer = new Informer(client, { ...pods, metadataOnly: true }, {}, deps);
  const access = delegatedAccess(options, deps, client);
  const store = new UsageStore(2 * resolutionMs);
  const read = kubeletReader(
    config,
    {
      addressTypes: options.list('kubelet-preferred-address-types'),
      port: options.int('kubelet-port'),
      useStatusPort: options.bool('kubelet-use-node-status-port'),
      insecure: options.bool('kubelet-insecure-tls'),
      caPath: options.optional('kubelet-certificate-authority'),
    },
    { ...deps, connect: connectClient },
  );
  const scraper = new Scraper({ nodes: nodeInformer, store, read, resolutionMs, clock: deps.clock, logger });
  const server = new MetricsServer({ store, nodes: nodeInformer, pods: podInformer });
  const health = new HealthServer({
    address: options.string('bind-address'),
    port: options.int('secure-port'),
    tls: await servingCertificate(options, deps.clock.nowMs()),
    admission: (request) => access.refusal(request),
    checks: { 'metric-storage-ready': () => scraper.health() },
    registry: createRegistry(),
    extra: (request, response) => server.take(request, response),
  });
  const registration = service === undefined ? [] : [apiRegistration(client, service, deps)];
  await runServices([health, nodeInformer, podInformer, access, scraper, ...registration], signal);
}

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(
    {
      name: 'metrics-server',
      version: 'v0.8.0',
      description: 'Serve node and pod resource metrics at metrics.k8s.io.',
      rows: optionRows,
    },
    argv,
  );
  await runMain(createLogger('metrics-server'), (signal) => run(options, signal));
}
