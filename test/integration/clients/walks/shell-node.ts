import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Duplex } from 'node:stream';
import { SystemClock } from '../../../../pkg/base/clock.ts';
import { defaultKubernetesVersion } from '../../../../pkg/base/kubernetes-version.ts';
import { runServices } from '../../../../pkg/base/lifecycle.ts';
import { silentLogger } from '../../../../pkg/base/log.ts';
import { freePort } from '../../../../pkg/base/testing/free-ports.ts';
import { listening } from '../../../../pkg/base/testing/listening.ts';
import type { Session } from '../../../../pkg/cri/docker/commands.ts';
import { StreamingServer } from '../../../../pkg/cri/docker/streaming/streaming-server.ts';
import type { Pod } from '../../../../pkg/generated/types/core-v1.ts';
import { settingsFrom } from '../../../../pkg/kubelet/settings/config.ts';
import { KubeletServer, type ServerView } from '../../../../pkg/kubelet/server/kubelet-server.ts';
import { RequestAuth } from '../../../../pkg/kubelet/server/request-auth.ts';
import type { Streams } from '../../../../pkg/transport/streaming/remote-streams.ts';
import type { Credentials } from '../../../support/control-plane/credentials.ts';
import type { WireClient } from '../../contract/wire-client.ts';

const address = '127.0.0.1';
const nodeName = 'w1-k8s';
const frameHeadBytes = 8;

/**
 * A node on loopback with one pod, `shell`, in the default namespace. It uses the real kubelet server and streaming
 * server. Commands run as host processes, and ports are on the host's loopback interface.
 */
export class ShellNode {
  readonly #stop: AbortController;
  readonly #running: Promise<void>;
  private constructor(stop: AbortController, running: Promise<void>) {
    this.#stop = stop;
    this.#running = running;
  }

  static async start(client: WireClient, credentials: Credentials): Promise<ShellNode> {
    const port = await freePort();
    const deps = { clock: new SystemClock(), logger: silentLogger };
    const streaming = new StreamingServer(address, 0, deps);
    const settings = settingsFrom(
      {
        authentication: { anonymous: { enabled: true } },
        authorization: { mode: 'AlwaysAllow' },
      },
      defaultKubernetesVersion,
    );
    const pair = { cert: readFileSync(credentials.servingCertFile), key: readFileSync(credentials.servingKeyFile) };
    const kubelet = new KubeletServer(
      {
        address,
        port,
        pair: () => ({ cert: pair.cert.toString(), key: pair.key.toString() }),
        clientCa: () => undefined,
        tlsLimits: settings.tlsLimits,
        debuggingHandlers: true,
        logDir: undefined,
        logQuery: false,
      },
      {
        view: view(),
        auth: new RequestAuth(settings, nodeName, { client: () => undefined, clock: deps.clock }),
        cri: {
          exec: (_container, command, streams) =>
            Promise.resolve(
              streaming.url({ kind: 'command', streams, begin: () => Promise.resolve(begin(command, streams)) }),
            ),
          portForward: (_sandbox, ports) =>
            Promise.resolve(
              streaming.url({ kind: 'ports', ports, namespace: () => Promise.resolve('/proc/self/ns/net') }),
            ),
          attach: () => Promise.reject(new Error('the pod has no first process')),
          execSync: () => Promise.reject(new Error('use exec')),
        },
        ...deps,
      },
    );
    const stop = new AbortController();
    const running = runServices([streaming, kubelet], stop.signal);
    await listening(port);
    await client.create('/api/v1/nodes', {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: nodeName },
      status: {
        addresses: [{ type: 'InternalIP', address }],
        daemonEndpoints: { kubeletEndpoint: { Port: port } },
      },
    });
    const pods = '/api/v1/namespaces/default/pods';
    await client.create(pods, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'shell' },
      spec: { nodeName, containers: [{ name: 'c', image: 'i', ports: [{ containerPort: 80 }] }] },
    });
    // kubectl forwards ports only for running pods.
    await client.patch(`${pods}/shell/status`, 'merge-patch', { status: { phase: 'Running' } });
    return new ShellNode(stop, running);
  }

  async stop(): Promise<void> {
    this.#stop.abort(new Error('the test is over'));
    await this.#running;
  }
}

function view(): ServerView {
  const pod = { metadata: { name: 'shell', namespace: 'default', uid: 'u' } } as unknown as Pod;
  const state = { sandboxes: [{ id: 's', state: 'SANDBOX_READY' }], containers: [{ id: 'c', name: 'c' }] };
  return {
    pods: () => [pod],
    find: (namespace: string, name: string) => (namespace === 'default' && name === 'shell' ? pod : undefined),
    cache: { get: () => state },
  } as unknown as ServerView;
}

function begin([program = '', ...args]: readonly string[], streams: Streams): Session {
  const child = spawn(program, args, { stdio: 'pipe' });
  const closed = once(child, 'close');
  const socket = new Duplex({
    read: () => undefined,
    write: (chunk, _encoding, done) => {
      child.stdin.write(chunk, () => done());
    },
    final: (done) => {
      child.stdin.end();
      done();
    },
  });
  for (const [source, name] of [
    [1, 'stdout'],
    [2, 'stderr'],
  ] as const)
    child[name].on('data', (chunk: Buffer) => {
      if (!streams[name]) return;
      const head = Buffer.alloc(frameHeadBytes);
      head[0] = source;
      head.writeUInt32BE(chunk.length, 4);
      socket.push(Buffer.concat([head, chunk]));
    });
  void closed.then(
    () => socket.push(null),
    (err: Error) => socket.destroy(err),
  );
  child.stdin.on('error', () => undefined);
  if (!streams.stdin) child.stdin.end();
  return {
    socket,
    resize: () => Promise.resolve(),
    exitCode: async () => {
      await closed;
      return child.exitCode ?? 1;
    },
  };
}
