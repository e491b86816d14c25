import { type Clock, sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { Probe } from '../../generated/types/core-v1.ts';
import { type ProbeResult, resolvePort } from '../../kubelet/probes/http-probe.ts';
import { probeCommand, type ProbeTarget } from '../../kubelet/probes/run-probe.ts';
import type { SimulatedContainer } from './simulated-container.ts';
import type { SimulatedResponse, HttpHandler } from './http.ts';
import { noInput } from './process.ts';

export interface ProbeContext {
  readonly container: (id: string) => SimulatedContainer | undefined;
  readonly handler: (ip: string, port: number) => HttpHandler | 'none' | undefined;
  readonly clock: Clock;
  readonly version: KubernetesVersion;
}

/** Runs a probe against a simulated container. Results and messages match the kubelet's. */
export async function simulateProbe(context: ProbeContext, probe: Probe, target: ProbeTarget): Promise<ProbeResult> {
  try {
    if (probe.exec !== undefined) return await execProbe(context, probe, target);
    return await portProbe(context, probe, target);
  } catch (err) {
    return { outcome: 'unknown', output: errorMessage(err) };
  }
}

/** Resolves with the result of `work`, or with `late` after the probe's timeout. */
async function inTime<T>(work: Promise<T>, { clock }: ProbeContext, probe: Probe, late: T): Promise<T> {
  const over = new AbortController();
  const timer = sleep(clock, (probe.timeoutSeconds ?? 1) * 1000, { signal: over.signal }).then(() => late);
  timer.catch(() => undefined);
  return Promise.race([work, timer]).finally(() => over.abort(new Error('probe finished')));
}

/** Whether a TCP probe of each port would succeed. */
export async function simulateListeners(
  context: ProbeContext,
  ports: readonly number[],
  target: ProbeTarget,
): Promise<boolean> {
  const results = await Promise.all(ports.map((port) => simulateProbe(context, { tcpSocket: { port } }, target)));
  return results.every(({ outcome }) => outcome === 'success');
}

async function execProbe(
  context: ProbeContext,
  probe: Probe,
  { containerId, container }: ProbeTarget,
): Promise<ProbeResult> {
  const simulated = context.container(containerId);
  if (simulated === undefined) return { outcome: 'unknown', output: 'container is not running' };
  const argv = probeCommand(container, probe.exec?.command ?? []);
  let output = '';
  const take = (text: string): void => void (output += text);
  const run = simulated
    .exec(argv, { input: noInput, out: take, err: take })
    .then((code): ProbeResult => ({ outcome: code === 0 ? 'success' : 'failure', output }));
  const late = `command timed out: ${JSON.stringify(argv.join(' '))} timed out after ${probe.timeoutSeconds ?? 1}s`;
  return inTime(run, context, probe, { outcome: 'failure', output: late });
}

async function portProbe(context: ProbeContext, probe: Probe, { container, podIp }: ProbeTarget): Promise<ProbeResult> {
  const action = probe.httpGet ?? probe.tcpSocket ?? probe.grpc;
  if (action === undefined) return { outcome: 'unknown', output: `missing probe handler for ${container.name}` };
  const port = resolvePort(action.port, container.ports);
  const host = ('host' in action ? action.host : undefined) ?? podIp;
  const handler = context.handler(host, port) ?? 'none';
  const refused = `dial tcp ${host}:${port}: connect: connection refused`;
  if (probe.httpGet === undefined)
    return handler === 'none' ? { outcome: 'failure', output: refused } : { outcome: 'success', output: '' };
  const { scheme = 'HTTP', path = '/', httpHeaders = [] } = probe.httpGet;
  const url = `${scheme.toLowerCase()}://${host}:${port}${path.startsWith('/') ? path : `/${path}`}`;
  if (handler === 'none') return { outcome: 'failure', output: `Get "${url}": ${refused}` };
  const headers = Object.fromEntries(httpHeaders.map(({ name, value }) => [name.toLowerCase(), value]));
  const agent = { 'user-agent': `kube-probe/${context.version}` };
  const request = { method: 'GET', path, from: podIp, headers: { ...agent, ...headers } };
  const pending = Promise.resolve(handler(request)).then(resultOf);
  const late = `Get "${url}": context deadline exceeded (Client.Timeout exceeded while awaiting headers)`;
  return inTime(pending, context, probe, { outcome: 'failure', output: late });
}

const resultOf = ({ status, body }: SimulatedResponse): ProbeResult =>
  status >= 200 && status < 400
    ? { outcome: 'success', output: body }
    : { outcome: 'failure', output: `HTTP probe failed with statuscode: ${status}` };
