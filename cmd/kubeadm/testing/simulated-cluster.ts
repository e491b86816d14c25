// What kubeadm talks to on a simulated host: systemd, the kubelet, the container runtime, the API server and etcd.
import { createHmac } from 'node:crypto';
import type { Clock } from '../../../pkg/base/clock.ts';
import type { ProgramResult } from '../../../pkg/base/testing/simulated-host/programs.ts';
import type { SimulatedHost } from '../../../pkg/base/testing/simulated-host/simulated-host.ts';
import { ApiClient } from '../../../pkg/client/api-client.ts';
import { configMaps, secrets } from '../../../pkg/client/resources.ts';
import { MemoryTransport } from '../../../pkg/client/testing/memory-transport.ts';
import { tokenFrom } from '../../../pkg/kubeadm/cluster/tokens.ts';
import { NodeFiles } from '../../../pkg/kubeadm/node/files.ts';
import { SimulatedNode } from '../../../pkg/kubeadm/testing/simulated-node.ts';

export type ClientSettings = ApiClient['config'];

export class SimulatedCluster extends SimulatedNode {
  /** The requests and programs that could have changed something. */
  writes: string[] = [];
  mounts: readonly string[] = [];
  /** Programs and URLs that contain this text fail. With "static-pods", the kubelet ignores new manifests. */
  failing: string | undefined;
  readonly #host: SimulatedHost;

  constructor(host: SimulatedHost) {
    super();
    this.#host = host;
    const urls = { peerURLs: ['https://192.0.2.10:2380'], clientURLs: ['https://192.0.2.10:2379'] };
    this.etcdMembers = [{ id: '1', name: 'm-k8s', isLearner: false, ...urls }];
  }

  override get files(): NodeFiles {
    return new NodeFiles('/');
  }

  override runKubelet(): void {
    if (this.failing !== 'static-pods') super.runKubelet();
  }

  #recordWrite(line: string): void {
    this.writes.push(line);
    this.#host.record(line);
  }

  #fails(text: string): boolean {
    return this.failing !== undefined && text.includes(this.failing);
  }

  runProgram(argv: readonly string[]): ProgramResult {
    const line = argv.join(' ');
    if (this.#fails(line)) return { code: 1, stderr: 'it failed' };
    if (argv[0] === 'findmnt') return { stdout: this.mounts.map((mount) => `${mount}\n`).join('') };
    if (line === 'systemctl is-enabled kubelet') return {};
    this.#recordWrite(`run ${line}`);
    if (argv[0] === 'umount') this.mounts = this.mounts.filter((mount) => mount !== argv.at(-1));
    if (line === 'systemctl restart kubelet') this.runKubelet();
    return { stdout: /containers list|docker ps/.test(line) ? 'c0ffee\n' : '' };
  }

  connect(config: ClientSettings, clock: Clock): ApiClient {
    const memory = new MemoryTransport(this.server);
    const send: MemoryTransport['send'] = (request) => {
      if (request.method !== 'GET') this.writes.push(`${request.method} ${request.path}`);
      if (/\/(pods|nodes)/.test(request.path)) this.runKubelet();
      return memory.send(request);
    };
    return new ApiClient(config, { send, close: () => memory.close() }, { token: () => undefined }, { clock });
  }

  /** Answers health checks, requests for cluster-info, and etcd's member API. */
  respond(url: string, body = '{}'): { readonly status: number; readonly text: string } {
    if (this.#fails(url)) return { status: 500, text: '{"message": "it failed"}' };
    if (url.endsWith('/cluster-info')) return { status: 200, text: JSON.stringify({ data: this.#signedInfo() }) };
    if (url.includes('/v3/cluster/member/')) return { status: 200, text: JSON.stringify(this.#callEtcd(url, body)) };
    this.#host.record(`GET ${url}`);
    return { status: 200, text: 'ok' };
  }

  /** Only the token with the ID "abcdef" gets a signature. */
  #signedInfo(): object {
    const kubeconfig = this.server.get(configMaps, 'kube-public/cluster-info')?.data?.['kubeconfig'] ?? '';
    const stored = this.server.get(secrets, 'kube-system/bootstrap-token-abcdef');
    const [kid, secret = ''] = (stored && tokenFrom(stored))?.token.split('.') ?? [];
    const encode = (text: string): string => Buffer.from(text).toString('base64url');
    const header = encode(JSON.stringify({ alg: 'HS256', kid }));
    const mac = createHmac('sha256', secret).update(`${header}.${encode(kubeconfig)}`);
    return { kubeconfig, [`jws-kubeconfig-${kid}`]: `${header}..${mac.digest('base64url')}` };
  }

  #callEtcd(url: string, body: string): object {
    const {
      ID,
      peerURLs = [],
      isLearner = false,
    } = JSON.parse(body) as { ID?: string; peerURLs?: string[]; isLearner?: boolean };
    this.runKubelet();
    const members = this.etcdMembers;
    if (url.endsWith('/list')) return { members: members.map(({ id, ...member }) => ({ ID: id, ...member })) };
    this.#recordWrite(`POST ${url} ${body}`);
    if (url.endsWith('/add')) {
      this.etcdMembers = [
        ...members,
        { id: String(members.length + 1), name: '', peerURLs, clientURLs: [], isLearner },
      ];
    } else if (url.endsWith('/promote')) {
      this.etcdMembers = members.map((member) => (member.id === ID ? { ...member, isLearner: false } : member));
    } else {
      this.etcdMembers = members.filter(({ id }) => id !== ID);
    }
    return {};
  }
}
