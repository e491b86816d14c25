import { sleep } from '../../base/clock.ts';
import type { Container, LifecycleHandler } from '../../generated/types/core-v1.ts';
import { resolvePort } from '../../kubelet/probes/http-probe.ts';
import { HookCommandError } from '../../kubelet/runtime/hooks.ts';
import type { NodeContext } from './node-context.ts';
import type { PodContainers } from './pod-containers.ts';
import { noInput } from './process.ts';

export interface HookContext {
  readonly container: Container;
  readonly id: string;
  readonly containers: PodContainers;
  readonly node: Pick<NodeContext, 'clock' | 'version'>;
  readonly signal: AbortSignal;
}

/** Runs a postStart or preStop hook. Rejects if it fails. */
export async function runHook(
  hook: LifecycleHandler,
  { container, id, containers, node, signal }: HookContext,
): Promise<void> {
  if (hook.sleep !== undefined) return sleep(node.clock, Number(hook.sleep.seconds) * 1000, { signal });
  if (hook.exec !== undefined) {
    const argv = hook.exec.command ?? [];
    let [stdout, stderr] = ['', ''];
    const streams = {
      input: noInput,
      out: (text: string) => void (stdout += text),
      err: (text: string) => void (stderr += text),
    };
    const code = await containers.byId(id)?.exec(argv, streams);
    if (code !== 0) throw new HookCommandError(argv, code ?? 137, stdout, stderr);
    return;
  }
  if (hook.httpGet === undefined)
    throw new Error('invalid handler: tcpSocket is not supported in lifecycle hooks; use exec, httpGet or sleep');
  const { path = '/' } = hook.httpGet;
  const port = resolvePort(hook.httpGet.port, container.ports);
  const serve = containers.handler(port);
  const url = `http://${containers.ip}:${port}${path}`;
  if (serve === undefined)
    throw new Error(`Get "${url}": dial tcp ${containers.ip}:${port}: connect: connection refused`);
  await serve({
    method: 'GET',
    path,
    from: containers.ip,
    headers: { 'user-agent': `kube-lifecycle/${node.version}` },
  });
}
