import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import type * as Library from '../../../../pkg/cluster/testcontainers/library.ts';
import { makeLocalImage } from '../../../e2e/containers/local-image.ts';
import { deploySample, kubectl, listObjects, loadSource, repository, type Outcome } from './checkouts.ts';

const localImage = 'kept:1';
/** The status of other objects changes when their pods restart. */
const resources = 'services,configmaps,serviceaccounts,pvc,pv,storageclasses';

/** The module builds its node image from the cache in the working directory. */
function newContainer(checkout: string): Library.CoxswainContainer {
  process.chdir(checkout);
  const { CoxswainContainer } = loadSource<typeof Library>(checkout, 'pkg/cluster/testcontainers/library.ts');
  return new CoxswainContainer().withStartupTimeout(600_000);
}

/** Checks the file of `saveTo()`. It needs a Docker Engine. */
export async function checkContainerSnapshot(release: string, directory: string): Promise<Outcome> {
  const file = path.join(directory, 'saved.tar');
  const kubeconfig = path.join(directory, 'kubeconfig');
  const inWeb = (script: string): Promise<string> =>
    kubectl(kubeconfig, '--namespace=sample', 'exec', 'deployment/web', '--', 'sh', '-c', script);

  const original = await newContainer(repository).start();
  let objects: Record<string, object>;
  try {
    await writeFile(kubeconfig, original.kubeConfig);
    await makeLocalImage(directory, localImage);
    await original.use(localImage);
    await deploySample(kubeconfig);
    await inWeb('echo kept > /data/note.txt && chown 1000:2000 /data/note.txt && chmod 640 /data/note.txt');
    objects = await listObjects(kubeconfig, resources);
    assert.deepEqual(await original.saveTo(file), []);
  } finally {
    await original.stop();
  }

  let restored: Library.StartedCoxswainContainer;
  try {
    restored = await newContainer(release).withSavedCluster(file).start();
  } catch (err) {
    assert.match(String(err), /saved by a newer release/);
    return 'rejected';
  }
  try {
    await writeFile(kubeconfig, restored.kubeConfig);
    assert.deepEqual(await listObjects(kubeconfig, resources), objects);
    assert.equal(await inWeb('cat /data/note.txt; stat -c "%u:%g %a" /data/note.txt'), 'kept\n1000:2000 640\n');
    const podFlags = [`--image=${localImage}`, '--image-pull-policy=Never', '--restart=Never'];
    await kubectl(kubeconfig, 'run', 'kept', ...podFlags, '--', 'busybox', 'true');
    await kubectl(kubeconfig, 'wait', 'pod/kept', '--for=jsonpath={.status.phase}=Succeeded', '--timeout=5m');
  } finally {
    await restored.stop();
  }
  return 'opened whole';
}
