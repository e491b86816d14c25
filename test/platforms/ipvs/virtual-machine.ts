// The fixtures of the IPVS test: the VM, its pods, an API server and kube-proxy.
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { SystemClock } from '../../../pkg/base/clock.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { loadKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { startControlPlane } from '../../../pkg/libraries/embedded/library.ts';

export const say = (line: string): unknown => process.stdout.write(`${line}\n`);
export function run(command: string): string {
  const { status, stdout, stderr } = spawnSync('sh', ['-c', command], { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${command}: ${stdout}${stderr}`);
  return stdout;
}

let failures = 0;
export const failureCount = (): number => failures;

/** Waits up to five minutes until `probe` returns `wanted`. Reports the last result otherwise. */
export async function expect(what: string, wanted: unknown, probe: () => unknown): Promise<unknown> {
  const end = Date.now() + 300_000;
  const text = JSON.stringify(wanted);
  for (;;) {
    const answer = JSON.stringify(await probe());
    if (answer === text) return say(`  ok ${what.padEnd(70)} ${Math.round(process.uptime())} s`);
    if (Date.now() > end) {
      failures++;
      return say(`  !! ${what}: expected ${text}, got ${answer}`);
    }
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
}

/**
 * Sends a request from `from` to a Service. Returns the backend's name and the address that it saw, or an error code.
 */
export const probe = (from: string, how: 'http' | 'udp' | 'held', host: string, port: number): Promise<string> =>
  new Promise((resolve, reject) => {
    const path = `/${how}/${encodeURIComponent(host)}/${port}`;
    request({ socketPath: `/run/${from}.sock`, path, agent: false }, (response) => {
      let text = '';
      response.on('data', (chunk: Buffer) => (text += chunk.toString()));
      response.on('end', () => resolve(text));
    })
      .on('error', reject)
      .end();
  });
/** Returns the distinct responses to six requests. */
export async function answers(
  from: string,
  how: 'http' | 'udp',
  host: string,
  port: number,
): Promise<readonly string[]> {
  const all: string[] = [];
  for (let i = 0; i < 6; i++) all.push(await probe(from, how, host, port));
  return [...new Set(all)].sort();
}

const kubeconfig = '/run/kubeconfig';

/** Starts an API server in this process. */
export async function startApi(): Promise<ApiClient> {
  const controlPlane = await startControlPlane({ controllers: [], scheduler: false });
  writeFileSync(kubeconfig, controlPlane.kubeconfig);
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  say(`  ok an API server ${Math.round(process.uptime())} s`);
  return connectClient({ ...loadKubeconfig(kubeconfig), userAgent: 'test' }, deps);
}

export const slicesUrl = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';
export const servicesUrl = '/api/v1/namespaces/default/services';

export const serviceBody = (name: string, spec: JsonObject): JsonObject => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec,
});

export const sliceBody = (name: string, ips: readonly string[], elsewhere = false): JsonObject => ({
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  metadata: {
    name: `${name}-${ips[0]?.includes(':') === true ? 'six' : 'four'}`,
    labels: { 'kubernetes.io/service-name': name },
  },
  addressType: ips[0]?.includes(':') === true ? 'IPv6' : 'IPv4',
  ports: [
    { name: 'web', port: 8080, protocol: 'TCP' },
    { name: 'held', port: 8081, protocol: 'TCP' },
    { name: 'dns', port: 8080, protocol: 'UDP' },
  ],
  endpoints: ips.map((ip) => ({
    addresses: [ip],
    conditions: { ready: true },
    nodeName: elsewhere ? 'other' : 'guest',
  })),
});

export function startProxy(...flags: readonly string[]): ChildProcess {
  const usual = [`--kubeconfig=${kubeconfig}`, '--hostname-override=guest'];
  const child = spawn(process.execPath, ['/test/coxswain/start.cjs', 'kube-proxy', ...usual, ...flags], {
    stdio: 'inherit',
  });
  child.once('exit', (code, signal) => signal ?? (code === 0 || say(`kube-proxy exited with code ${code}`)));
  return child;
}

export async function stopProxy(proxy: ChildProcess): Promise<void> {
  const ended = new Promise((resolve) => proxy.once('exit', resolve));
  if (proxy.exitCode === null && proxy.kill('SIGTERM')) await ended;
}
