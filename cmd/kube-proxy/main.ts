import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { availableParallelism, hostname, networkInterfaces } from 'node:os';
import type { IpFamily } from '../../pkg/base/ip-address.ts';
import { readEmulatedVersion } from '../../pkg/api/features/emulated-version.ts';
import { featureMetrics } from '../../pkg/api/features/feature-metrics.ts';
import { loadMetricsFormat } from '../../pkg/api/features/metrics-format.ts';
import { checkFlags } from '../../pkg/base/flags/check-flags.ts';
import { emulatedVersionVariable } from '../../pkg/base/flags/emulated-version-flag.ts';
import { SystemClock } from '../../pkg/base/clock.ts';
import { errorMessage } from '../../pkg/base/errors.ts';
import { HealthServer } from '../../pkg/base/http/health-server.ts';
import { installedGitVersion } from '../../pkg/base/installed-version.ts';
import { runMain } from '../../pkg/base/main.ts';
import { runServices } from '../../pkg/base/lifecycle.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { createRegistry } from '../../pkg/base/metrics/metrics.ts';
import { OptionError, parseOptions, type Options } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { connectClient } from '../../pkg/client/connect-client.ts';
import { StepSender } from '../../pkg/client/step-sender.ts';
import { Informer, keepLabels } from '../../pkg/client/informer.ts';
import { loadKubeconfig, withServer } from '../../pkg/client/kubeconfig.ts';
import { endpointSlices, nodes, services } from '../../pkg/client/resources.ts';
import { runSystemCommand } from '../../pkg/base/iptables/iptables.ts';
import { healthReport } from '../../pkg/proxy/health-report.ts';
import { applyKernelValues, kernelValues, withKernelsOwn } from '../../pkg/proxy/kernel-settings.ts';
import { rulesVersion, rulesVersionPath } from '../../pkg/proxy/rules-version.ts';
import { Proxy } from '../../pkg/proxy/proxy.ts';
import { proxyFeatures } from '../../pkg/proxy/proxy-features.ts';
import { serviceKeyOf } from '../../pkg/proxy/service-ports.ts';
import { parseConfiguration, proxySettings } from '../../pkg/proxy/settings.ts';
import { optionRows, withFlags } from '../../pkg/proxy/flags/options.ts';
import { removeAllRules, ruleWriters } from '../../pkg/proxy/rule-writers.ts';

function readSettings(options: Options): ReturnType<typeof proxySettings> {
  const file = options.optional('config');
  try {
    return proxySettings(withFlags(file === undefined ? {} : parseConfiguration(readFileSync(file)), options));
  } catch (cause) {
    throw new OptionError(`${file === undefined ? '' : `--config=${file}: `}${errorMessage(cause)}`, { cause });
  }
}

function address(text: string): { readonly address: string; readonly port: number } {
  const at = text.lastIndexOf(':');
  return { address: text.slice(0, at).replace(/^\[|\]$/g, ''), port: Number(text.slice(at + 1)) };
}

const interfaceAddresses = (): readonly string[] =>
  Object.values(networkInterfaces()).flatMap((rows = []) => rows.map((row) => row.address));

function emulatedVersions(options: Options): readonly string[] {
  const ofVariable = process.env[emulatedVersionVariable] ?? '';
  return options.has('emulated-version') || ofVariable === '' ? options.list('emulated-version') : [ofVariable];
}

async function run(options: Options, signal: AbortSignal): Promise<void> {
  const { settings: read, warnings } = readSettings(options);
  const settings = withKernelsOwn(read);
  const logger = createLogger('kube-proxy', settings.verbosity >= 4 ? 'debug' : 'info');
  const version = readEmulatedVersion(emulatedVersions(options));
  const { features, warnings: gateWarnings } = proxyFeatures(
    new Map([...settings.featureGates, ...options.map('feature-gates')]),
    settings.mode,
    version,
  );
  for (const warning of [...warnings, ...gateWarnings, ...checkFlags(options)])
    logger.warn({ warning }, 'configuration');
  if (options.bool('cleanup')) {
    await removeAllRules(settings, options.string('iptables-backend'));
    logger.info({}, 'removed the rules of all modes');
    return;
  }
  if (settings.kubeconfig === '')
    throw new OptionError('--kubeconfig is required (or clientConnection.kubeconfig in --config)');
  const registry = createRegistry(featureMetrics(features), await loadMetricsFormat(features));
  const clock = new SystemClock();
  const deps = { clock, random: new SystemRandom(), logger };
  const connection = withServer(loadKubeconfig(settings.kubeconfig), options.optional('master'));
  const client = connectClient({ ...connection, userAgent: 'kube-proxy' }, deps);
  const steps = new StepSender(deps);
  const nodeName = (settings.hostnameOverride || hostname()).toLowerCase();
  const serviceInformer = new Informer(client, services, { transform: keepLabels }, deps);
  const nodeInformer = new Informer(client, nodes, { fieldSelector: `metadata.name=${nodeName}` }, deps);
  const sliceInformer = new Informer(
    client,
    endpointSlices,
    { indexes: { service: (slice) => [serviceKeyOf(slice)] } },
    deps,
  );
  const { families, writerOf, backend } = await ruleWriters(settings, options.string('iptables-backend'));
  const proxyOf = (family: IpFamily): Proxy =>
    new Proxy(
      { nodeName, family, settings, features },
      {
        services: serviceInformer,
        slices: sliceInformer,
        nodes: nodeInformer,
        nodeAddresses: interfaceAddresses,
        rules: writerOf(family),
        run: runSystemCommand,
        ...deps,
        steps,
      },
    );
  const proxies = families.map(proxyOf);
  logger.info({ backend, families, node: nodeName }, 'starting');
  // NetworkPolicies are enforced in the forward hook, but IPVS moves packets from the input hook to the output hook.
  if (settings.mode === 'ipvs')
    logger.warn(
      {},
      "in IPVS mode, node-network's NetworkPolicies see only the responses of Service connections, so a single datagram can get through",
    );
  applyKernelValues(kernelValues(settings, availableParallelism()), logger);
  const checks = { sync: () => proxies.map((proxy) => proxy.problem).find((problem) => problem !== undefined) };
  const currentRulesVersion = (): string => {
    if (!proxies.every(({ isUpToDate }) => isUpToDate)) return '';
    const objects = [...serviceInformer.list(), ...sliceInformer.list()];
    return rulesVersion(objects.flatMap(({ metadata }) => metadata.resourceVersion ?? []));
  };
  const textPages: TextPages = new Map([
    ['/proxyMode', (): string => settings.mode || 'iptables'],
    [rulesVersionPath, currentRulesVersion],
  ]);
  await runServices(
    [
      new HealthServer({
        ...address(settings.healthzBindAddress),
        checks: {},
        report: (page) =>
          healthReport(
            page,
            proxies.map(({ health }) => health),
            nodeInformer.get(nodeName),
            clock.nowMs(),
          ),
      }),
      new HealthServer({
        ...address(settings.metricsBindAddress),
        checks,
        registry,
        extra: (request, response) => answerText(textPages, request, response),
      }),
      ...[serviceInformer, sliceInformer, nodeInformer, steps.through(client)],
      ...proxies,
    ],
    signal,
  );
}

/** The endpoints that tests and tools read, by their paths. */
type TextPages = ReadonlyMap<string | undefined, () => string>;

function answerText(pages: TextPages, request: IncomingMessage, response: ServerResponse): boolean {
  const page = pages.get(request.url);
  if (page === undefined) return false;
  response
    .writeHead(200, { 'content-type': 'text/plain; charset=utf-8', 'x-content-type-options': 'nosniff' })
    .end(page());
  return true;
}

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(
    {
      name: 'kube-proxy',
      version: `Kubernetes ${installedGitVersion()}`,
      description: 'Route Service traffic on one node.',
      rows: optionRows,
    },
    argv,
  );
  await runMain(createLogger('kube-proxy'), (signal) => run(options, signal));
}
