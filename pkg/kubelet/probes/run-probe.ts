import { connect } from 'node:net';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import { isCriError } from '../../cri/client/cri-error.ts';
import type { Container, Probe } from '../../generated/types/core-v1.ts';
import { expand } from '../pod/expand.ts';
import { dialError } from './http-get.ts';
import { httpProbe, httpTarget, type ProbeResult, resolvePort, targetHost } from './http-probe.ts';

type Runtime = Pick<ContainerRuntime, 'execSync'>;

export interface ProbeDeps {
  readonly cri: Runtime;
  readonly clock: Clock;
  /** Sent in the User-Agent header. */
  readonly version: KubernetesVersion;
}

export interface ProbeTarget {
  readonly containerId: string;
  readonly container: Container;
  readonly podIp: string;
}

const outputBytesMax = 10 * 1024;

/** Runs one probe once, within its timeout. Never rejects: a probe that cannot be run has an unknown result. */
export async function runProbe(deps: ProbeDeps, probe: Probe, target: ProbeTarget): Promise<ProbeResult> {
  try {
    return await request(deps, probe, target);
  } catch (err) {
    return { outcome: 'unknown', output: errorMessage(err) };
  }
}

async function request(
  { cri, clock, version }: ProbeDeps,
  probe: Probe,
  { containerId, container, podIp }: ProbeTarget,
): Promise<ProbeResult> {
  const timeoutSeconds = probe.timeoutSeconds ?? 1;
  if (probe.exec !== undefined)
    return execProbe(cri, containerId, probeCommand(container, probe.exec.command ?? []), timeoutSeconds);
  const action = probe.httpGet ?? probe.tcpSocket;
  if (action !== undefined) {
    const port = resolvePort(action.port, container.ports);
    if (probe.httpGet !== undefined)
      return httpProbe(
        httpTarget(probe.httpGet, podIp, port),
        probe.httpGet.httpHeaders,
        timeoutSeconds * 1000,
        clock,
        version,
        probe.httpGet.protocol,
      );
    return tcpProbe(targetHost(action.host, podIp), port, timeoutSeconds * 1000);
  }
  if (probe.grpc !== undefined) {
    // Loaded on demand: the library takes 3 MB, and few pods have gRPC probes.
    const { grpcProbe } = await import('./grpc-probe.ts');
    return grpcProbe(podIp, probe.grpc.port, probe.grpc.service ?? '', timeoutSeconds * 1000, version, probe.grpc.mode);
  }
  return { outcome: 'unknown', output: `missing probe handler for ${container.name}` };
}

/** Expands $(NAME) with the values in the spec. A variable with `valueFrom` has none there, and expands to nothing. */
export function probeCommand({ env = [] }: Container, command: readonly string[]): readonly string[] {
  const values = new Map(env.map(({ name, value = '' }) => [name, value]));
  return command.map((word) => expand(word, values));
}

async function execProbe(
  cri: Runtime,
  containerId: string,
  command: readonly string[],
  timeoutSeconds: number,
): Promise<ProbeResult> {
  try {
    const { stdout, stderr, exitCode } = await cri.execSync(containerId, command, timeoutSeconds);
    const output = Buffer.concat([stdout, stderr]).toString('utf8', 0, outputBytesMax);
    return { outcome: exitCode === 0 ? 'success' : 'failure', output };
  } catch (err) {
    if (isCriError(err, 'deadline'))
      return {
        outcome: 'failure',
        output: `command timed out: ${JSON.stringify(command.join(' '))} timed out after ${timeoutSeconds}s`,
      };
    // The command could not be started (it may be missing in the image), so the result says nothing about the
    // container.
    return { outcome: 'unknown', output: errorMessage(err) };
  }
}

function tcpProbe(host: string, port: number, timeoutMs: number): Promise<ProbeResult> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const hostname = host.includes(':') ? `[${host}]` : host;
    socket.setTimeout(timeoutMs);
    const finish = (result: ProbeResult): void => {
      socket.destroy();
      resolve(result);
    };
    socket.once('connect', () => finish({ outcome: 'success', output: '' }));
    socket.once('timeout', () => finish({ outcome: 'failure', output: `dial tcp ${hostname}:${port}: i/o timeout` }));
    socket.once('error', (err) =>
      finish({ outcome: 'failure', output: dialError(err, { hostname, port: String(port) }).message }),
    );
  });
}
