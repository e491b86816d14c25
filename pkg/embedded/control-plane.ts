import { once } from 'node:events';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { Registry } from '../base/registry.ts';
import { behaviorsWith } from '../api/kinds/behaviors.ts';
import type { ApiServerConfig } from '../apiserver/config.ts';
import { buildListener } from '../apiserver/https-server.ts';
import { localConfig } from '../apiserver/local-config.ts';
import type { ApiServerDeps } from '../apiserver/server.ts';
import { nodeOutgoing } from '../apiserver/outgoing/node-outgoing.ts';
import { SystemClock } from '../base/clock.ts';
import { keyPairErrors } from '../base/key-pair.ts';
import { silentLogger } from '../base/log.ts';
import { SystemRandom } from '../base/random.ts';
import type { KeyPair } from '../pki/certificates.ts';
import { SimulatedCluster } from './simulator/simulated-cluster.ts';
import { adminKubeconfig } from './admin-kubeconfig.ts';
import { processIdentity, tokenKeyOf, type Identity } from './identity.ts';
import type { CoreControlPlane, CoreOptions } from './core-types.ts';
import { joinStreams } from './simulated-streams.ts';
import { startCore, type ControlPlaneSettings } from './core.ts';
import { UnrefClock } from './unref-clock.ts';

export type { Snapshot } from './core-types.ts';

export interface ControlPlaneOptions extends CoreOptions {
  /** Default: a free one. */
  readonly port?: number;
  /**
   * Whether the process goes on until `stop`. Default: true, but not in Jest, which would wait for ever for the control plane
   * of a test that ran out of time.
   */
  readonly keepsProcess?: boolean;
  /** For kubelets that join. Default: only this machine reaches the API. */
  readonly access?: NodeAccess;
}

/** What a control plane needs that serves nodes of its own. */
export interface NodeAccess {
  /** This machine's address for nodes and pods. The API server then listens on all addresses. */
  readonly address: string;
  /** Certificates for all names by which clients call the API server. */
  readonly identity: Identity;
  /** Each node gets a part of this range for its pods. */
  readonly podNetworkCidr: string;
  /** Signs the tokens of service accounts: those of a former control plane with this key stay valid. Default: that of this process. */
  readonly serviceAccountKeyPem?: string;
}

/** A control plane in this process that any client can reach, with TLS on a port of its own. */
export interface ControlPlane extends CoreControlPlane {
  readonly url: string;
  /** For an administrator; any client reads it. */
  readonly kubeconfig: string;
  /** Another control plane that begins with the state of this one. */
  fork(options?: ControlPlaneOptions): Promise<ControlPlane>;
  /** `stop`, for `await using controlPlane = await startControlPlane()`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Starts a control plane in this process and resolves when it is ready. Needs neither root nor any other program. `more` is
 * for the program around it: pages for paths that Kubernetes does not have, and its way to other servers. Forks are without.
 */
export async function startControlPlane(
  options: ControlPlaneOptions = {},
  more: Pick<ApiServerDeps, 'pages'> &
    Partial<Pick<ApiServerDeps, 'outgoing' | 'readText'>> &
    ControlPlaneSettings = {},
): Promise<ControlPlane> {
  const { access, port: wantedPort = 0, keepsProcess = !isInJest(), logger = silentLogger } = options;
  const clock = options.clock ?? (keepsProcess ? new SystemClock() : new UnrefClock());
  const random = new SystemRandom();
  const identity = access?.identity ?? (await processIdentity());
  const admin = await identity.issue('kubernetes-admin', 'system:masters');
  const { certPem: authority } = identity.authority;
  const tokenKey = tokenKeyOf(access?.serviceAccountKeyPem);
  // Only pods run API servers that this one passes requests on to.
  const proxy = access === undefined ? undefined : await identity.issue(proxyName);
  const files: Readonly<Record<string, string>> = {
    'ca.crt': authority,
    'kubelet-client.crt': admin.certPem,
    'kubelet-client.key': admin.keyPem,
    'sa.key': tokenKey.privateKey,
    'sa.pub': tokenKey.publicKey,
    ...(proxy !== undefined && { 'proxy-client.crt': proxy.certPem, 'proxy-client.key': proxy.keyPem }),
  };
  const readText = (name: string): Promise<string> => {
    const text = files[name];
    if (text !== undefined) return Promise.resolve(text);
    return more.readText?.(name) ?? Promise.reject(new Error(`no file ${name}`));
  };
  const own = serverConfig(identity.serving, access);
  const local = more.apiserver?.(own) ?? own;
  const socket = await listenAt(local.bindAddress, wantedPort);
  const { port } = socket.address() as AddressInfo;
  if (!keepsProcess) socket.unref();
  const config = { ...local, port, socket, keepsProcess, tlsAtFirstClient: true };
  const plane = await startCore(
    { ...options, clock, logger },
    {
      config,
      ...(more.pages !== undefined && { pages: more.pages }),
      random,
      readText,
      registry: new Registry(),
      outgoing: more.outgoing ?? nodeOutgoing(),
      simulator: new SimulatedCluster(joinStreams),
      behaviors: behaviorsWith(keyPairErrors),
      controllerOptions: {
        rootCaPem: authority,
        serviceAccountKeyPem: tokenKey.privateKey,
        ...(access !== undefined && {
          allocateNodeCidrs: true,
          clusterCidrs: [access.podNetworkCidr],
          authorities: Object.fromEntries(signers.map((name) => [`kubernetes.io/${name}`, identity.authority])),
        }),
        ...more.controllerOptions,
      },
      schedulerOptions: more.schedulerOptions,
      listener: (server) => buildListener(config, server, { clock, logger, random, readText }),
    },
  ).catch((err: unknown) => {
    socket.close();
    throw err;
  });
  const url = `https://127.0.0.1:${port}`;
  return {
    ...plane,
    url,
    kubeconfig: adminKubeconfig(url, authority, admin),
    fork: (more = {}) => startControlPlane({ ...options, port: 0, ...more, from: plane.snapshot() }),
    [Symbol.asyncDispose]: () => plane.stop(),
  };
}

/** What test runners give to a test. `compiled/load.ts` passes it on: the compiled library has other globals than its test. */
declare const expect: unknown;

/** Jest tells each of its processes a number, and a program that a test starts inherits it. Only the test has `expect`. */
const isInJest = (): boolean => process.env['JEST_WORKER_ID'] !== undefined && typeof expect !== 'undefined';

async function listenAt(address: string, port: number): Promise<Server> {
  const socket = createServer().listen(port, address);
  await once(socket, 'listening');
  return socket;
}

/** The built-in signers of CertificateSigningRequests. */
const signers = ['kube-apiserver-client', 'kube-apiserver-client-kubelet', 'kubelet-serving', 'legacy-unknown'];

/** The name by which aggregated API servers know this one. */
const proxyName = 'front-proxy-client';

function serverConfig(serving: KeyPair, access: NodeAccess | undefined): ApiServerConfig {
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
