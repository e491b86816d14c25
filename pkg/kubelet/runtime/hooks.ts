import { type Clock, sleep } from '../../base/clock.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import { quoteAsGo } from '../../api/text.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Container, LifecycleHandler, Pod } from '../../generated/types/core-v1.ts';
import type { PodEvents } from '../contracts/events.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { formatPod } from '../contracts/labels.ts';
import { httpGet, HttpGetError } from '../probes/http-get.ts';
import { httpTarget, resolvePort } from '../probes/http-probe.ts';

/** 68 years. A postStart hook has no timeout, but the runtime's client needs one. */
const hookMsMax = (2 ** 31 - 1) * 1000;

export interface HookDeps {
  readonly cri: Pick<ContainerRuntime, 'execSync'>;
  readonly clock: Clock;
  readonly events?: Pick<PodEvents, 'pod'>;
  readonly stopping: AbortSignal;
  /** Sent in the User-Agent header. */
  readonly version: KubernetesVersion;
}

export interface HookTarget {
  readonly containerId: string;
  readonly container: Pick<Container, 'name' | 'ports'>;
  readonly podIp: string;
  /** Undefined if the pod no longer exists in any source. */
  readonly pod?: Pod | undefined;
}

/** The command of an exec hook has exited with an error. */
export class HookCommandError extends Error {
  /** Its standard output, followed by its standard error. */
  readonly output: string;
  constructor(command: readonly string[], exitCode: number, stdout: string, stderr: string) {
    super(`command '${command.join(' ')}' exited with ${exitCode}: ${stderr}`);
    this.output = stdout + stderr;
  }
}

/** Returns the waiting message of a container whose postStart hook has failed. */
export function hookFailureMessage(hook: LifecycleHandler, pod: Pod, { name }: Container, err: unknown): string {
  const failed = `for Container "${name}" in Pod "${formatPod(pod)}" failed - error: ${errorMessage(err)}`;
  const output = quoteAsGo(err instanceof HookCommandError ? err.output : '');
  if (hook.exec !== undefined)
    return `Exec lifecycle hook ([${(hook.exec.command ?? []).join(' ')}]) ${failed}, message: ${output}`;
  if (hook.httpGet !== undefined) return `HTTP lifecycle hook (${hook.httpGet.path ?? ''}) ${failed}`;
  return `Cannot run handler: ${errorMessage(err)}`;
}

/** Runs a postStart or preStop hook. Rejects if it fails or takes longer than `timeoutMs`. */
export async function runHook(
  deps: HookDeps,
  hook: LifecycleHandler,
  target: HookTarget,
  timeoutMs = hookMsMax,
): Promise<void> {
  if (hook.exec !== undefined) {
    const { exitCode, stdout, stderr } = await deps.cri.execSync(
      target.containerId,
      hook.exec.command ?? [],
      Math.ceil(timeoutMs / 1000),
    );
    if (exitCode === 0) return;
    throw new HookCommandError(hook.exec.command ?? [], exitCode, stdout.toString(), stderr.toString());
  }
  if (hook.sleep !== undefined) {
    await sleep(deps.clock, Math.min(timeoutMs, Number(hook.sleep.seconds) * 1000), { signal: deps.stopping });
    return;
  }
  if (hook.httpGet !== undefined) {
    const port = resolvePort(hook.httpGet.port, target.container.ports);
    const url = httpTarget(hook.httpGet, target.podIp, port);
    const userAgent = `kube-lifecycle/${deps.version}`;
    const get = {
      url,
      headers: hook.httpGet.httpHeaders ?? [],
      userAgent,
      timeoutMs,
      followsOtherHosts: true,
      protocol: hook.httpGet.protocol,
      signal: deps.stopping,
    };
    await httpGet(get, deps.clock).catch(async (err: unknown) => {
      if (!(err instanceof HttpGetError && err.isPlainServer)) throw err;
      // Kubelets before 1.26 ignored the scheme, so upstream falls back to HTTP, without the credentials.
      const headers = get.headers.filter(({ name }) => name.toLowerCase() !== 'authorization');
      await httpGet({ ...get, url: url.replace('https:', 'http:'), headers }, deps.clock).catch(() => {
        throw err;
      });
      const message = `request to HTTPS lifecycle hook ${url.split('/')[2] ?? ''} got HTTP response, retry with HTTP succeeded`;
      if (target.pod !== undefined) deps.events?.pod(target.pod, 'Warning', 'LifecycleHTTPFallback', message);
    });
    return;
  }
  throw new KubeletError(
    'unsupported',
    'invalid handler: tcpSocket hooks are not supported; use exec, httpGet or sleep',
  );
}
