/** Deploys nginx, and waits until it responds by its Service's name. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { endpointSlices } from '../../../pkg/client/resources.ts';

const coxswain = path.join(import.meta.dirname, '../../../dist/coxswain/start.cjs');
const deployments = '/apis/apps/v1/namespaces/default/deployments';
const services = '/api/v1/namespaces/default/services';
const timeoutMs = 600_000;

export async function kubectl(kubeconfig: string, ...args: readonly string[]): Promise<string> {
  const command = [coxswain, 'kubectl', `--kubeconfig=${kubeconfig}`, ...args];
  return (await promisify(execFile)(process.execPath, command, { maxBuffer: 64 << 20 })).stdout;
}

export async function deployApp(client: ApiClient): Promise<void> {
  const labels = { app: 'bench' };
  const metadata = { name: 'bench', labels };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'nginx', image: 'nginx:1.22.1' }] } };
  await client.raw('POST', deployments, { metadata, spec: { selector: { matchLabels: labels }, template } });
  await client.raw('POST', services, { metadata, spec: { selector: labels, ports: [{ port: 80 }] } });
}

export async function deleteApp(client: ApiClient): Promise<void> {
  for (const collection of [deployments, services]) await client.raw('DELETE', `${collection}/bench`);
}

/** Resolves with the name of a ready pod of the Service. It is empty for a quick cluster's DNS, which is no pod. */
async function readyPodOf(client: ApiClient, service: string, signal: AbortSignal): Promise<string> {
  const query = { labelSelector: `kubernetes.io/service-name=${service}`, resourceVersion: '' };
  for await (const { object } of client.watch(endpointSlices, query, { signal })) {
    const ready = object.endpoints?.find(({ conditions }) => conditions?.ready !== false);
    if (ready !== undefined) return ready.targetRef?.name ?? '';
  }
  throw new Error(`the Service ${service} has no ready pod`);
}

/** Watches first, because polling would cost the cluster more on a slow host than on a fast one. */
export async function waitForApp(client: ApiClient, kubeconfig: string): Promise<void> {
  const signal = AbortSignal.timeout(timeoutMs);
  const [pod] = await Promise.all([readyPodOf(client, 'bench', signal), readyPodOf(client, 'kube-dns', signal)]);
  for (;;) {
    const response = await kubectl(kubeconfig, 'exec', pod, '--', 'wget', '-T2', '-qO-', 'http://bench/').catch(
      () => '',
    );
    if (response.includes('Welcome to nginx!')) return;
    await delay(100, undefined, { signal });
  }
}
