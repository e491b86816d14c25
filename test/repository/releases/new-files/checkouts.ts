import { createRequire } from 'node:module';
import path from 'node:path';
import { mustRun } from '../../../../pkg/host/run-command.ts';

export const repository = path.resolve(__dirname, '../../../..');

/** A Deployment, its Service, a ConfigMap and a claim, in the namespace `sample`. */
const sampleManifest = path.join(repository, 'test/repository/releases/stores/29933703/sample.yaml');

/** Throws if the checkout `release` opens a new file with a loss. `directory` is empty. */
export type FileCheck = (release: string, directory: string) => Promise<Outcome>;

export type Outcome = 'opened whole' | 'rejected';

/** Returns the script of a built checkout's `coxswain` command. */
export const commandScript = (checkout: string): string => path.join(checkout, 'dist/coxswain/start.cjs');

/** Loads a source file of a checkout. Its type is assumed to be that of the same file here. */
export function loadSource<Module>(checkout: string, file: string): Module {
  return createRequire(__filename)(path.join(checkout, file)) as Module;
}

export function kubectl(kubeconfig: string, ...args: readonly string[]): Promise<string> {
  return mustRun(path.join(repository, '.cache/clients/kubectl'), [`--kubeconfig=${kubeconfig}`, ...args]);
}

export async function deploySample(kubeconfig: string): Promise<void> {
  await kubectl(kubeconfig, 'apply', '--filename', sampleManifest);
  await kubectl(kubeconfig, '--namespace=sample', 'rollout', 'status', 'deployment/web', '--timeout=5m');
}

/** Returns the objects of these resources by kind and name, without resourceVersion, which a restore changes. */
export async function listObjects(kubeconfig: string, resources: string): Promise<Record<string, object>> {
  const text = await kubectl(
    kubeconfig,
    '--namespace=sample',
    'get',
    resources,
    '--output=json',
    '--show-managed-fields',
  );
  const { items } = JSON.parse(text, (key, value: unknown) => (key === 'resourceVersion' ? undefined : value)) as {
    readonly items: readonly { readonly kind: string; readonly metadata: { readonly name: string } }[];
  };
  return Object.fromEntries(items.map((item) => [`${item.kind}/${item.metadata.name}`, item]));
}
