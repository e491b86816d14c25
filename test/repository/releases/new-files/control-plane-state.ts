import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { defaultKubernetesVersion, newestKubernetesVersion } from '../../../../pkg/base/kubernetes-version.ts';
import { commandScript, deploySample, kubectl, listObjects, repository, type Outcome } from './checkouts.ts';

const definition = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: things.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { plural: things, kind: Thing }
  versions:
    - { name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } } }`;
const thing =
  '{ apiVersion: example.com/v1, kind: Thing, metadata: { name: t, namespace: sample }, spec: { count: 3 } }';
const resources = 'all,configmaps,secrets,serviceaccounts,endpointslices,pvc,pv,storageclasses,crds,things';

interface Run<T> {
  /** Absent if the control plane did not start. */
  readonly result?: T;
  readonly errors: string;
}

async function withControlPlane<T>(
  checkout: string,
  flags: readonly string[],
  use: (kubeconfig: string) => Promise<T>,
): Promise<Run<T>> {
  const args = [commandScript(checkout), 'control-plane', '--output=json', '--exit-with-parent', ...flags];
  const child = spawn(process.execPath, args);
  const errors = text(child.stderr);
  const [ready] = await Promise.race([once(child.stdout, 'data'), once(child, 'close')]);
  if (!Buffer.isBuffer(ready)) {
    return { errors: await errors };
  }
  const { kubeconfig } = JSON.parse(ready.toString()) as { readonly kubeconfig: string };
  const result = await use(kubeconfig).finally(() => child.stdin.end());
  return { result, errors: await errors };
}

async function createObjects(kubeconfig: string, directory: string): Promise<Record<string, object>> {
  const apply = async (manifest: string): Promise<void> => {
    const file = path.join(directory, 'manifest.yaml');
    await writeFile(file, manifest);
    await kubectl(kubeconfig, 'apply', '--server-side', '--filename', file);
  };
  await apply(definition);
  await deploySample(kubeconfig);
  await kubectl(kubeconfig, 'wait', 'crd/things.example.com', '--for=condition=Established', '--timeout=5m');
  await apply(thing);
  await kubectl(kubeconfig, '--namespace=sample', 'create', 'secret', 'generic', 'password', '--from-literal=key=text');
  return listObjects(kubeconfig, resources);
}

async function checkVersion(release: string, directory: string, version: string): Promise<Outcome> {
  const file = path.join(directory, `${version}.db`);
  const saveFlags = ['--nodes=2', `--kubernetes-version=${version}`, `--save=${file}`];
  const saved = await withControlPlane(repository, saveFlags, (kubeconfig) => createObjects(kubeconfig, directory));
  assert.ok(saved.result?.['Thing/t'], saved.errors);

  // Each control plane has its own authority, which a controller would publish.
  const openFlags = [`--state=${file}`, '--controllers=', '--scheduler=false'];
  const opened = await withControlPlane(release, openFlags, async (kubeconfig) => ({
    objects: await listObjects(kubeconfig, resources),
    version: await kubectl(kubeconfig, 'get', '--raw=/version'),
  }));
  if (opened.result === undefined) {
    assert.match(opened.errors, /newer release|from Kubernetes/);
    return 'rejected';
  }
  assert.equal(opened.errors, '');
  assert.deepEqual(opened.result.objects, saved.result);
  assert.ok(opened.result.version.includes(`"v${version}.`), opened.result.version);
  return 'opened whole';
}

/** Checks the file of `coxswain control-plane --save`. The outcome is that of the default Kubernetes version. */
export async function checkControlPlaneState(release: string, directory: string): Promise<Outcome> {
  await checkVersion(release, directory, newestKubernetesVersion);
  return checkVersion(release, directory, defaultKubernetesVersion);
}
