import { existsSync } from 'node:fs';
import { SystemClock } from '../../pkg/base/clock.ts';
import { HealthServer } from '../../pkg/base/http/health-server.ts';
import { runMain } from '../../pkg/base/main.ts';
import { type Runnable, runServices } from '../../pkg/base/lifecycle.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { createRegistry } from '../../pkg/base/metrics/metrics.ts';
import { parseOptions, type OptionRow } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { connectClient } from '../../pkg/client/connect-client.ts';
import { EventRecorder } from '../../pkg/client/event-recorder.ts';
import { inClusterConfig, loadKubeconfig } from '../../pkg/client/kubeconfig.ts';
import { ClusterState } from '../../pkg/addons/ingress/cluster/cluster-state.ts';
import { GatewayApi, withoutGateways } from '../../pkg/addons/ingress/gateway/gateway-api.ts';
import { installGatewayApi, reinstallGatewayApi } from '../../pkg/addons/ingress/gateway/install.ts';
import { checkWithHaproxy } from '../../pkg/addons/ingress/haproxy/check-config.ts';
import { callRuntimeApi } from '../../pkg/addons/ingress/haproxy/runtime-api.ts';
import { Proxy } from '../../pkg/addons/ingress/haproxy/proxy.ts';
import { IngressController } from '../../pkg/addons/ingress/ingress-controller.ts';
import { findOptionalKinds } from '../../pkg/addons/ingress/gateway/optional-kinds.ts';
import { sameJson } from '../../pkg/base/same-json.ts';
import { rulesVersionServer } from './rules-version-server.ts';

export const optionRows: readonly OptionRow[] = [
  { name: 'kubeconfig', type: 'string', description: 'Kubeconfig for the API server; not needed in a pod.' },
  {
    name: 'proxy-dir',
    type: 'string',
    default: '/run/ingress',
    description: 'Directory that the proxy reads its configuration from.',
  },
  {
    name: 'namespace',
    type: 'string',
    default: 'kube-system',
    description: 'Namespace of the proxy and its Services.',
  },
  {
    name: 'service',
    type: 'string',
    default: 'ingress',
    description: 'Service whose address is published in the status of Ingresses.',
  },
  {
    name: 'http-port',
    type: 'int',
    default: '8080',
    description: 'Port on which the proxy serves HTTP for Ingresses.',
  },
  {
    name: 'https-port',
    type: 'int',
    default: '8443',
    description: 'Port on which the proxy serves HTTPS for Ingresses.',
  },
  {
    name: 'gateway-port-min',
    type: 'int',
    default: '10000',
    description: 'Lowest proxy port to assign to Gateways.',
  },
  {
    name: 'gateway-api',
    type: 'bool',
    default: 'true',
    description: 'Install the Gateway API where it is missing, and serve it.',
  },
  { name: 'access-log', type: 'bool', default: 'false', description: "Enable the proxy's access log." },
  {
    name: 'proxy-healthz-port',
    type: 'int',
    default: '10254',
    description: 'Port on which the proxy serves /healthz.',
  },
  { name: 'healthz-port', type: 'int', default: '10256', description: 'Port of /healthz, /readyz and /metrics.' },
];

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(
    {
      name: 'ingress-controller',
      description: 'Serve Ingresses and Gateways through an HAProxy that shares a directory with this process.',
      rows: optionRows,
    },
    argv,
  );
  const logger = createLogger('ingress-controller');
  await runMain(logger, async (signal) => {
    const deps = { clock: new SystemClock(), random: new SystemRandom(), logger };
    const kubeconfig = options.string('kubeconfig');
    const config = kubeconfig === '' ? inClusterConfig(process.env) : loadKubeconfig(kubeconfig);
    const client = connectClient({ ...config, userAgent: 'ingress-controller' }, deps);
    const namespace = options.required('namespace');
    const proxyPods = { namespace, selector: { 'k8s-app': 'ingress' }, firstPort: options.int('gateway-port-min') };
    const isServed = options.bool('gateway-api') && (await installGatewayApi(client, { ...deps, signal }));
    const kinds = isServed ? await findOptionalKinds(client, signal) : [];
    const gateways = isServed ? new GatewayApi(client, proxyPods, deps, kinds) : withoutGateways(client);
    const state = new ClusterState(client, gateways.watches, deps);
    const proxy = new Proxy(
      {
        directory: options.required('proxy-dir'),
        ipv6: existsSync('/proc/net/if_inet6'),
        accessLog: options.bool('access-log'),
        healthPort: options.int('proxy-healthz-port'),
      },
      { ...deps, runtimeApi: callRuntimeApi, checkConfig: checkWithHaproxy },
    );
    const controller = new IngressController(
      {
        namespace,
        service: options.required('service'),
        ports: { http: options.int('http-port'), https: options.int('https-port') },
      },
      {
        ...deps,
        client,
        state,
        others: [gateways],
        proxy,
        events: new EventRecorder(client, { component: 'ingress-controller' }, deps),
      },
    );
    const health = new HealthServer({
      address: '0.0.0.0',
      port: options.int('healthz-port'),
      checks: { proxy: () => (proxy.ready ? undefined : 'the proxy has no configuration yet') },
      registry: createRegistry(),
    });
    const installer: Runnable = {
      name: 'Gateway API installer',
      run: async (stop) => {
        const isOutdated = async (): Promise<boolean> => !sameJson(await findOptionalKinds(client, stop), kinds);
        await reinstallGatewayApi(client, { ...deps, signal: stop }, isOutdated);
        // The proxy keeps serving while this process restarts.
        if (!stop.aborted) throw new Error('the served versions of the Gateway API have changed');
      },
    };
    const versionServer = rulesVersionServer(options.required('proxy-dir'), controller, state);
    await runServices([health, state, controller, versionServer, ...(isServed ? [installer] : [])], signal);
  });
}
