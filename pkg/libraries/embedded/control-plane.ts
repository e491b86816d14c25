import { once } from 'node:events';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { Registry } from '../../base/metrics/registry.ts';
import { featureMetrics } from '../../api/features/feature-metrics.ts';
import { loadMetricsFormat } from '../../api/features/metrics-format.ts';
import { behaviorsWith } from '../../api/kinds/behaviors.ts';
import type { ApiServerConfig } from '../../apiserver/config.ts';
import { buildListener } from '../../apiserver/https-server.ts';
import { localConfig } from '../../apiserver/local-config.ts';
import type { ApiServerDeps } from '../../apiserver/server.ts';
import { nodeOutgoing } from '../../apiserver/outgoing/node-outgoing.ts';
import { SystemClock } from '../../base/clock.ts';
import { keyPairErrors } from '../../base/crypto/key-pair.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import type { KeyPair } from '../../base/pki/certificates.ts';
import { SimulatedCluster } from '../simulator/simulated-cluster.ts';
import { adminCertificateOf } from './admin-certificate.ts';
import { adminKubeconfig } from './admin-kubeconfig.ts';
import { FakeExec } from './fake-nodes/fake-exec.ts';
import { fakeNodeOutgoing } from './fake-nodes/fake-node-outgoing.ts';
import { processIdentity, tokenKeyOf, type Identity } from './identity.ts';
import type { CoreControlPlane, CoreOptions } from './core-types.ts';
import { joinStreams } from './simulated-streams.ts';
import { selectedFeatures, startCore, type ControlPlaneSettings, type CoreDependencies } from './core.ts';
import { UnrefClock } from './unref-clock.ts';

export type { Snapshot } from './core-types.ts';

export interface ControlPlaneOptions extends CoreOptions {
  /** The API server's port. Default: a free port. */
  readonly port?: number;
  /**
   * Whether the control plane keeps the process alive until `stop`. Default: true, except in Jest, which would
   * otherwise hang after a test times out.
   */
  readonly keepsProcess?: boolean;
  /** Lets real kubelets join. By default, the API server listens only on the loopback interface. */
  readonly access?: NodeAccess;
}

/** Settings for a control plane with real nodes. */
export interface NodeAccess {
  /** The host address that nodes and pods connect to. The API server listens on all interfaces. */
  readonly address: string;
  /** The CA, and a serving certificate for all names of the API server. */
  readonly identity: Identity;
  /** The range from which each node's pod CIDR is allocated. For dual-stack, add an IPv6 range after a comma. */
  readonly podNetworkCidr: string;
  /** The range of cluster IPs, in the same form. Default: 10.96.0.0/12. */
  readonly serviceCidr?: string;
  /**
   * The signing key for service account tokens. Reuse a key to keep existing tokens valid. Default: a key that is
   * generated once per process.
   */
  readonly serviceAccountKeyPem?: string;
}

/** An in-process control plane that serves the Kubernetes API on a TLS port. */
export interface ControlPlane extends CoreControlPlane {
  readonly url: string;
  /** The contents of an admin kubeconfig. The first read in a process generates its RSA key. */
  readonly kubeconfig: string;
  /** Scripts `exec` in pods on fake nodes. Simulated containers run their commands themselves. */
  readonly exec: FakeExec;
  /** Starts another control plane with a copy of the current state. */
  fork(options?: ControlPlaneOptions): Promise<ControlPlane>;
  /** Calls `stop`, for `await using controlPlane = await startControlPlane()`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Starts a control plane in this process and resolves when it is ready. It needs no root privileges or other binaries.
 * `extensions` lets the caller add HTTP handlers and replace the outgoing transport; forks do not inherit it.
 */
export async function startControlPlane(
  options: ControlPlaneOptions = {},
  extensions: Pick<ApiServerDeps, 'pages' | 'memoryPressure'> &
    Partial<Pick<ApiServerDeps, 'outgoing' | 'readText'>> &
    Pick<CoreDependencies, 'onStarted'> &
    ControlPlaneSettings = {},
): Promise<ControlPlane> {
  const { access, port: wantedPort = 0, keepsProcess = !isInJest(), logger = silentLogger } = options;
  const clock = options.clock ?? (keepsProcess ? new SystemClock() : new UnrefClock());
  const random = new SystemRandom();
  const identity = access?.identity ?? (await processIdentity());
  const kubeletClient = await identity.issue('kubernetes-admin', 'system:masters');
  const { certPem: caPem } = identity.ca;
  const tokenKey = tokenKeyOf(access?.serviceAccountKeyPem);
  // Aggregated API servers run in pods, so only a control plane with real nodes needs a proxy certificate.
  const proxy = access === undefined ? undefined : await identity.issue(proxyName);
  const files: Readonly<Record<string, string>> = {
    'ca.crt': caPem,
    'kubelet-client.crt': kubeletClient.certPem,
    'kubelet-client.key': kubeletClient.keyPem,
    'sa.key': tokenKey.privateKey,
    'sa.pub': tokenKey.publicKey,
    ...(proxy !== undefined && { 'proxy-client.crt': proxy.certPem, 'proxy-client.key': proxy.keyPem }),
  };
  const readText = (name: string): Promise<string> => {
    const text = files[name];
    if (text !== undefined) return Promise.resolve(text);
    return extensions.readText?.(name) ?? Promise.reject(new Error(`file ${name} not found`));
  };
  const own = serverConfig(identity.serving, access);
  const defaults = {
    ...own,
    features: selectedFeatures(options),
    serviceRanges: access?.serviceCidr?.split(',') ?? own.serviceRanges,
  };
  const local = extensions.apiserver?.(defaults) ?? defaults;
  const { features } = local;
  const registry = new Registry(await loadMetricsFormat(features));
  registry.register(...featureMetrics(features));
  const sources =
    features.atLeast('1.37') && options.containers !== undefined
      ? await import('../../kubelet/certificates/certificate-sources.ts')
      : undefined;
  const socket = await listenAt(local.bindAddress, wantedPort);
  const { port } = socket.address() as AddressInfo;
  if (!keepsProcess) socket.unref();
  const config = { ...local, port, socket, keepsProcess, tlsAtFirstClient: true };
  const exec = new FakeExec();
  const network = extensions.outgoing ?? nodeOutgoing();
  const core = await startCore(
    { ...options, clock, logger },
    {
      config,
      ...(extensions.pages !== undefined && { pages: extensions.pages }),
      memoryPressure: extensions.memoryPressure,
      random,
      readText,
      registry,
      outgoing: access === undefined ? fakeNodeOutgoing(network, exec) : network,
      simulator: new SimulatedCluster(joinStreams, sources?.CertificateSources),
      behaviors: behaviorsWith(keyPairErrors),
      controllerOptions: {
        rootCaPem: caPem,
        serviceAccountKeyPem: tokenKey.privateKey,
        ...(access !== undefined && {
          allocateNodeCidrs: true,
          clusterCidrs: access.podNetworkCidr.split(','),
          authorities: Object.fromEntries(signers.map((name) => [`kubernetes.io/${name}`, identity.ca])),
        }),
        ...extensions.controllerOptions,
      },
      schedulerOptions: extensions.schedulerOptions,
      onStarted: extensions.onStarted,
      listener: (server) => buildListener(config, server, { clock, logger, random, readText }),
    },
  ).catch((err: unknown) => {
    socket.close();
    throw err;
  });
  const url = `https://127.0.0.1:${port}`;
  return {
    ...core,
    url,
    exec,
    get kubeconfig() {
      return adminKubeconfig(url, caPem, adminCertificateOf(identity.ca).pair());
    },
    fork: (overrides = {}) => startControlPlane({ ...options, port: 0, ...overrides, from: core.snapshot() }),
    [Symbol.asyncDispose]: () => core.stop(),
  };
}

/** The test runner's global. `compiled/load.ts` passes it in, because the library runs outside the test's context. */
declare const expect: unknown;

/** Child processes of a test inherit JEST_WORKER_ID, but only the test itself has `expect`. */
const isInJest = (): boolean => process.env['JEST_WORKER_ID'] !== undefined && typeof expect !== 'undefined';

async function listenAt(address: string, port: number): Promise<Server> {
  const socket = createServer().listen(port, address);
  await once(socket, 'listening');
  return socket;
}

/** The built-in signers of CertificateSigningRequests. */
const signers = ['kube-apiserver-client', 'kube-apiserver-client-kubelet', 'kubelet-serving', 'legacy-unknown'];

/** The client name that this server presents to aggregated API servers. */
const proxyName = 'front-proxy-client';

function serverConfig(serving: KeyPair, access: NodeAccess | undefined): Omit<ApiServerConfig, 'features'> {
  const local = localConfig({ cert: serving.certPem, key: serving.keyPem });
  return {
    ...local,
    ...(access !== undefined && {
      bindAddress: '0.0.0.0',
      advertiseAddress: access.address,
      authorizationModes: ['Node', 'RBAC'],
      admission: { enabled: ['NodeRestriction'], disabled: [] },
    }),
    hostname: 'embedded',
    authentication: {
      ...local.authentication,
      bootstrapTokens: true,
      issuers: ['https://kubernetes.default.svc.cluster.local'],
      serviceAccountKeyFiles: ['sa.pub'],
      serviceAccountLookup: true,
      ...(access !== undefined && {
        requestHeader: {
          caFile: 'ca.crt',
          allowedNames: [proxyName],
          usernameHeaders: ['X-Remote-User'],
          uidHeaders: [],
          groupHeaders: ['X-Remote-Group'],
          extraHeaderPrefixes: ['X-Remote-Extra-'],
        },
      }),
    },
    ...(access !== undefined && { proxyClient: { certFile: 'proxy-client.crt', keyFile: 'proxy-client.key' } }),
    serviceAccount: { ...local.serviceAccount, signingKeyFile: 'sa.key' },
    kubelet: { ...local.kubelet, certFile: 'kubelet-client.crt', keyFile: 'kubelet-client.key' },
  };
}
