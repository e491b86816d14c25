import { SystemClock } from '../../pkg/base/clock.ts';
import { HealthServer } from '../../pkg/base/http/health-server.ts';
import { runMain } from '../../pkg/base/main.ts';
import { runServices } from '../../pkg/base/lifecycle.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { createRegistry } from '../../pkg/base/metrics/metrics.ts';
import { OptionError, parseOptions, type OptionRow, type Options } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { connectClient } from '../../pkg/client/connect-client.ts';
import { inClusterConfig, loadKubeconfig } from '../../pkg/client/kubeconfig.ts';
import { webhookCertificate } from '../../pkg/addons/vpa/admission/serving-certificate.ts';
import { admissionWebhook } from '../../pkg/addons/vpa/admission/webhook.ts';
import { vpaRoles } from '../../pkg/addons/vpa/roles.ts';

export const optionRows: readonly OptionRow[] = [
  { name: 'kubeconfig', type: 'string', description: 'Kubeconfig for the API server; not needed in a pod.' },
  { name: 'interval', type: 'duration', default: '1m0s', description: 'Interval between usage samples; at least 10s.' },
  { name: 'bind-address', type: 'string', default: '0.0.0.0', description: 'Address of the HTTPS port.' },
  {
    name: 'port',
    type: 'int',
    default: '8000',
    description: 'HTTPS port of the webhook, /livez, /readyz and /metrics.',
  },
  {
    name: 'webhook-service',
    type: 'string',
    default: 'vpa-webhook.kube-system',
    description: 'Service of the webhook, as NAME.NAMESPACE. The certificate is issued for it.',
  },
];
const shortestIntervalMs = 10_000;

async function run(options: Options, signal: AbortSignal): Promise<void> {
  const intervalMs = options.durationMs('interval');
  if (intervalMs < shortestIntervalMs) throw new OptionError('--interval: at least 10s');
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: createLogger('vpa') };
  const file = options.optional('kubeconfig');
  const config = file === undefined ? inClusterConfig(process.env) : loadKubeconfig(file);
  const client = connectClient({ ...config, userAgent: 'vpa' }, deps);
  const { ca, ...tls } = await webhookCertificate(options.required('webhook-service'), deps.clock.nowMs());
  const { view, reviewer, services } = vpaRoles(client, { ca, intervalMs }, deps);
  const server = new HealthServer({
    address: options.string('bind-address'),
    port: options.int('port'),
    tls,
    checks: { 'cluster-view': () => (view.synced ? undefined : 'informer caches have not synced yet') },
    registry: createRegistry(),
    extra: admissionWebhook(reviewer),
  });
  await runServices([server, ...services], signal);
}

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(
    {
      name: 'vpa',
      description: 'Recommend and apply pod resource requests for VerticalPodAutoscalers.',
      rows: optionRows,
    },
    argv,
  );
  await runMain(createLogger('vpa'), (signal) => run(options, signal));
}
