import { readdir, readFile } from 'node:fs/promises';
import { hostname, networkInterfaces } from 'node:os';
import { featureMetrics } from '../../pkg/api/features/feature-metrics.ts';
import { loadMetricsFormat } from '../../pkg/api/features/metrics-format.ts';
import { adoptWhenAvailable, versionRecorder } from '../../pkg/apiserver/downgrade/stored-version.ts';
import { installedGitVersion } from '../../pkg/base/installed-version.ts';
import { featureSettings } from '../../pkg/apiserver/flags/feature-options.ts';
import { checkFlags } from '../../pkg/base/flags/check-flags.ts';
import { SystemClock } from '../../pkg/base/clock.ts';
import { collectWhenIdle } from '../../pkg/base/memory/heap.ts';
import { runMain } from '../../pkg/base/main.ts';
import { type Runnable, runServices } from '../../pkg/base/lifecycle.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { createRegistry } from '../../pkg/base/metrics/metrics.ts';
import { OptionError, parseOptions, type Options } from '../../pkg/base/options.ts';
import { processMemoryPressure } from '../../pkg/base/memory/process-memory.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { decodeText } from '../../pkg/base/files/text-file.ts';
import { behaviorsWith } from '../../pkg/api/kinds/behaviors.ts';
import { keyPairErrors } from '../../pkg/base/crypto/key-pair.ts';
import type { ApiServerConfig } from '../../pkg/apiserver/config.ts';
import { buildHttpsServer } from '../../pkg/apiserver/https-server.ts';
import { nodeOutgoing } from '../../pkg/apiserver/outgoing/node-outgoing.ts';
import type { ConfiguredEncryption, EncryptionDeps } from '../../pkg/apiserver/storage/encryption/encryption.ts';
import { raftEndpoint } from '../../pkg/apiserver/routes/raft-endpoint.ts';
import { openStorage } from '../../pkg/apiserver/storage/open-storage.ts';
import { loadDashboardFiles } from '../../pkg/tools/dashboard/server/static-files.ts';
import { StoreMembers } from '../../pkg/etcd/client/store-members.ts';
import { optionRows } from '../../pkg/apiserver/flags/options.ts';
import { present, proxyClient, securityWarnings } from '../../pkg/apiserver/flags/security-config.ts';
import { servingCertificate } from './serving-certificate.ts';
import { sharedConfig } from '../../pkg/apiserver/flags/shared-config.ts';

const readText = async (path: string): Promise<string> => decodeText(await readFile(path));
const listFiles = async (directory: string): Promise<readonly string[]> =>
  (await readdir(directory, { withFileTypes: true })).flatMap((entry) => (entry.isDirectory() ? [] : [entry.name]));

function advertised(options: Options): string {
  const given = options.optional('advertise-address');
  if (given !== undefined) return given;
  const bind = options.string('bind-address');
  if (bind !== '0.0.0.0' && bind !== '::') return bind;
  const own = Object.values(networkInterfaces())
    .flatMap((list) => list ?? [])
    .find((entry) => !entry.internal && entry.family === 'IPv4');
  return own?.address ?? '127.0.0.1';
}

function mediaType(text: string): ApiServerConfig['etcd']['mediaType'] {
  if (text === 'application/json' || text === 'application/vnd.kubernetes.protobuf') return text;
  throw new OptionError(
    `--storage-media-type: "${text}" is neither application/json nor application/vnd.kubernetes.protobuf`,
  );
}

async function etcdTls(options: Options): Promise<Pick<ApiServerConfig['etcd'], 'tls'>> {
  const [ca, cert, key] = [
    options.optional('etcd-cafile'),
    options.optional('etcd-certfile'),
    options.optional('etcd-keyfile'),
  ];
  if (ca === undefined) return {};
  return {
    tls: {
      ca: await readFile(ca),
      ...(cert === undefined ? {} : { cert: await readFile(cert) }),
      ...(key === undefined ? {} : { key: await readFile(key) }),
    },
  };
}

async function readConfig(options: Options, nowMs: number): Promise<ApiServerConfig> {
  const kubelet = {
    certFile: options.optional('kubelet-client-certificate'),
    keyFile: options.optional('kubelet-client-key'),
    caFile: options.optional('kubelet-certificate-authority'),
  };
  const shared = sharedConfig(options);
  if (options.list('etcd-servers').length === 0) throw new OptionError('--etcd-servers is required');
  const advertiseAddress = advertised(options);
  const pair = await servingCertificate(options, advertiseAddress, nowMs);
  return {
    ...shared,
    bindAddress: options.string('bind-address'),
    port: options.int('secure-port'),
    advertiseAddress,
    hostname: hostname(),
    flags: options.all(),
    build: { commit: '0'.repeat(40), date: '1970-01-01T00:00:00Z', runtime: process.version },
    tls: { cert: await readText(pair.certFile), key: await readText(pair.keyFile) },
    etcd: {
      endpoints: options.list('etcd-servers'),
      prefix: options.string('etcd-prefix'),
      mediaType: mediaType(options.string('storage-media-type')),
      compactionIntervalMs: options.durationMs('etcd-compaction-interval'),
      ...(await etcdTls(options)),
    },
    ...(await proxyClient(options)),
    ...present({ publicHandler: loadDashboardFiles(import.meta.dirname) }),
    serving: { ...shared.serving, ...pair },
    serviceAccount: {
      ...shared.serviceAccount,
      ...present({ signingKeyFile: options.optional('service-account-signing-key-file') }),
    },
    kubelet: { ...present(kubelet), addressTypes: options.list('kubelet-preferred-address-types') },
    serviceRanges: options.list('service-cluster-ip-range'),
  };
}

async function openEncryptionAtRest(options: Options, deps: EncryptionDeps): Promise<ConfiguredEncryption | undefined> {
  const file = options.optional('encryption-provider-config');
  const reload = options.bool('encryption-provider-config-automatic-reload');
  if (file === undefined) {
    if (reload)
      throw new OptionError('--encryption-provider-config-automatic-reload needs --encryption-provider-config');
    return undefined;
  }
  const { openEncryption } = await import('../../pkg/apiserver/storage/encryption/encryption.ts');
  return openEncryption({ file, reload }, deps);
}

/**
 * Interval between garbage collections while idle. The watch caches drop changes after about 100 s, so each collection
 * can free them.
 */
const idleCollectMs = 110_000;

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(
    {
      name: 'kube-apiserver',
      version: `Kubernetes ${installedGitVersion()}`,
      description: 'Serve the Kubernetes API, backed by etcd.',
      rows: optionRows,
    },
    argv,
  );
  const logger = createLogger('kube-apiserver', options.int('v') >= 4 ? 'debug' : 'info');
  await runMain(logger, async (signal) => {
    const clock = new SystemClock();
    const { warnings } = featureSettings(options);
    for (const warning of [...checkFlags(options), ...warnings]) logger.warn({ warning }, 'flag has no effect');
    const config = await readConfig(options, clock.nowMs());
    const { features } = config;
    const metricsFormat = await loadMetricsFormat(features);
    for (const warning of securityWarnings(options, features.version))
      logger.warn({ warning }, 'flag was overridden or ignored');
    const random = new SystemRandom();
    // Storage is closed last, after all services have stopped.
    const end = new AbortController();
    const encryption = await openEncryptionAtRest(options, { clock, logger, random, readText, signal: end.signal });
    const storage = openStorage(
      { ...config.etcd, ...(encryption === undefined ? {} : { encryption }) },
      { clock, logger, signal: end.signal },
    );
    const members = new StoreMembers({ ...config.etcd, clock });
    const version = { ...config, features, behaviors: behaviorsWith(keyPairErrors) };
    try {
      const server = await buildHttpsServer(config, {
        storage,
        pages: [raftEndpoint(() => members.look())],
        clock,
        logger,
        random,
        registry: createRegistry(featureMetrics(features), metricsFormat),
        memoryPressure: processMemoryPressure(logger),
        outgoing: nodeOutgoing(),
        readText,
        listFiles,
        behaviors: version.behaviors,
        ...(encryption === undefined ? {} : { extraChecks: encryption.healthChecks }),
      });
      const memory: Runnable = {
        name: 'memory',
        run: (ended) => collectWhenIdle({ clock, againMs: idleCollectMs }, { signal: ended }),
      };
      await adoptWhenAvailable(storage, version, { clock, logger }, signal);
      const recorder = versionRecorder(storage, features, { clock, logger });
      await runServices([memory, recorder, ...server.services], signal);
    } finally {
      end.abort(new Error('the server has stopped'));
      members.close();
      await storage.close();
    }
  });
}
