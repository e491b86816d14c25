import { parseDurationMs } from '../../base/duration.ts';
import { waitFor } from '../connections/api.ts';
import type { ApiEndpoint, Timeouts } from '../config/kinds.ts';
import { explain, KubeadmError } from '../config/kubeadm-error.ts';
import { lastLogLine } from '../node/health.ts';
import type { RunContext } from '../node/run-context.ts';
import { hasSystemd } from '../node/service-manager.ts';
import { localEndpoint } from '../plan/control-plane-node.ts';
import type { Component } from './static-pods.ts';

type WaitContext = Pick<RunContext, 'files' | 'host' | 'clock' | 'printLine'>;

const kubeletHealth = 'http://127.0.0.1:10248/healthz';

/** Waits for the kubelet to be healthy. The error says where to find its log. */
export async function waitForKubelet(context: WaitContext, timeouts: Timeouts): Promise<void> {
  const log = hasSystemd(context)
    ? 'see "systemctl status kubelet" and "journalctl -xeu kubelet"'
    : 'see /var/log/kubelet.log';
  await waitFor(`a healthy kubelet at ${kubeletHealth}; ${log}`, () => context.host.checkHealth(kubeletHealth), {
    timeoutMs: parseDurationMs(timeouts.kubeletHealthCheck),
    intervalMs: 50,
    clock: context.clock,
    onProgress: (line) => context.printLine(`[kubelet-check] ${line}`),
  });
}

export function healthUrl(component: Exclude<Component, 'etcd'>, endpoint: ApiEndpoint): string {
  switch (component) {
    case 'kube-apiserver':
      return `https://${localEndpoint(endpoint)}/readyz`;
    case 'kube-controller-manager':
      return 'https://127.0.0.1:10257/healthz';
    case 'kube-scheduler':
      return 'https://127.0.0.1:10259/healthz';
  }
}

/**
 * Waits for a component on this node to be healthy. The error includes its last log line. Pass `sendRequest` to check
 * with credentials instead of anonymously.
 */
export async function waitForComponent(
  component: Exclude<Component, 'etcd'>,
  endpoint: ApiEndpoint,
  context: WaitContext,
  timeouts: Timeouts,
  sendRequest = (): Promise<true> => context.host.checkHealth(healthUrl(component, endpoint)),
): Promise<void> {
  try {
    await waitFor(`${component} to be healthy`, sendRequest, {
      timeoutMs: parseDurationMs(timeouts.controlPlaneComponentHealthCheck),
      intervalMs: 50,
      clock: context.clock,
      onProgress: (line) => context.printLine(`[control-plane-check] ${line}`),
    });
  } catch (cause) {
    const guilty = component === 'kube-apiserver' ? (['etcd', component] as const) : ([component] as const);
    const lines: string[] = [];
    for (const name of guilty) {
      const line = await lastLogLine(context.files, name);
      lines.push(
        line === undefined
          ? `${name} has written no log: the kubelet has not started it`
          : `the last log line of ${name}: ${line}`,
      );
    }
    throw new KubeadmError(
      'timeout',
      `${explain(cause)}; ${lines.join('; ')}; list its containers with "crictl ps -a", and see their logs in /var/log/pods`,
    );
  }
}
