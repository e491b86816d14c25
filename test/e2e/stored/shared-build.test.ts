// An ordinary user's clusters refer to one build in the user's tree store. The tests share a cluster, and run in order.
import { chmodSync, existsSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describeWith, namespacesDriver } from '../../../pkg/base/testing/host-features.ts';
import {
  sampleImage,
  sampleLayer,
  sampleLayoutFiles,
  tarOf,
} from '../../../pkg/cluster/images/testing/sample-images.ts';
import { repository } from '../../support/checkout.ts';
import { OrdinaryUser } from '../../support/ordinary-user.ts';
import { busyboxLayers } from '../../support/registries/mock-registries.ts';

describeWith(namespacesDriver)('clusters that share a build', () => {
  let user: OrdinaryUser;

  /** Runs shell commands in which `cx` is the command of this checkout. */
  function shell(script: string): Promise<string> {
    const command = `cx() { node ${user.checkout}/dist/coxswain/start.cjs "$@" 2>&1; }`;
    return user.type(`${command}; export COXSWAIN_OFFLINE=1 KUBECONFIG=$HOME/kubeconfig; ${script}`);
  }

  /** Runs a script in a new pod of the cluster "dev", in which /data is a directory of the node. */
  async function inNewPod(image: string, script: string, nodeName = 'm-k8s'): Promise<string> {
    const volumeMounts = [{ name: 'data', mountPath: '/data' }];
    const containers = [{ name: 'main', image, command: ['sleep', '3600'], volumeMounts }];
    const volumes = [{ name: 'data', hostPath: { path: '/var/data' } }];
    const overrides = JSON.stringify({ spec: { nodeName, terminationGracePeriodSeconds: 0, containers, volumes } });
    return shell(`export COXSWAIN_CLUSTER=dev
      cx kubectl run reader --image=${image} --overrides='${overrides}' > /dev/null
      cx kubectl wait --for=condition=Ready pod/reader --timeout=2m > /dev/null
      cx kubectl exec reader -- sh -c '${script}'
      cx kubectl delete pod reader > /dev/null`);
  }

  const imagesOnNode = (cluster: string): Promise<string> => shell(`cx shell --name=${cluster} m-k8s -- crictl images`);

  beforeAll(async () => {
    user = new OrdinaryUser();
    chmodSync(user.home, 0o755);
    await user.takeBuild();
    const below = [...busyboxLayers(path.join(repository, '.coxswain/cache/layout')), sampleLayer({ note: 'loaded' })];
    const files = sampleLayoutFiles({ 'docker.io/library/app:1': sampleImage('app', { below }) });
    writeFileSync(path.join(user.home, 'app.tar'), tarOf(files), { mode: 0o644 });
    await shell('cx create first --quick; cx delete first; cx create dev --quick; cx load --name=dev app.tar');
  }, 900_000);

  afterAll(async () => {
    await shell('cx delete --all --force');
    user.remove();
  });

  test('a cluster has none of the files of the root filesystem and of the built-in layers', async () => {
    expect(await shell('find state -name libc.so.6 -o -name nginx.conf 2> /dev/null || true')).toBe('');
  });

  test('a pod sees one name for each file of a built-in image', async () => {
    expect(await inNewPod('nginx', 'stat -c "%h %Y" /usr/sbin/nginx')).toBe('1 0\n');
  });

  test('a loaded image reaches a new worker, and no other cluster', async () => {
    await shell('cx start dev --workers=1; cx create other --quick');
    expect(await inNewPod('app:1', 'cat /note', 'w1-k8s')).toBe('loaded');
    expect(await imagesOnNode('other')).not.toContain('library/app');
    await shell('cx start dev --workers=0; cx delete other');
  });

  test('a state directory below another top-level directory than the cache gets a node image', async () => {
    const output = await shell(`elsewhere=$(mktemp -d /tmp/elsewhere.XXXXXX); trap 'rm -rf $elsewhere' EXIT
      cx node-image --state-dir=$elsewhere`);
    expect(output).toContain('for "docker load"');
  }, 600_000);

  test('a fork below another top-level directory of the same disk refers to the build', async () => {
    const output = await shell(`elsewhere=$(mktemp -d /tmp/elsewhere.XXXXXX); trap 'rm -rf $elsewhere' EXIT
      cx fork dev $elsewhere > /dev/null
      if ln app.tar $elsewhere/probe 2> /dev/null; then find $elsewhere -name libc.so.6 2> /dev/null || true; fi
      cx delete --state-dir=$elsewhere > /dev/null`);
    expect(output).toBe('');
  });

  test('a start that fails on a damaged build repairs it', async () => {
    await shell('rm .local/share/coxswain/trees/rootfs-*/rootfs-*/usr/bin/tini-static');
    expect(await shell('cx create other --quick')).toContain("the nodes' software in the cache is damaged");
    await shell('cx delete other; cx start dev');
    expect(await inNewPod('app:1', 'cat /note')).toBe('loaded');
  });

  test('prune keeps the build of a cluster', async () => {
    await shell('cx prune; cx stop dev; cx start dev');
    expect(await inNewPod('nginx', 'echo started')).toBe('started\n');
  });

  test('a running or stopped cluster needs nothing of the cache', async () => {
    // As for a cleaner of old files, the directories stay.
    await shell('unshare --map-auto --map-root-user find cache/coxswain ! -type d -delete');
    expect(await inNewPod('nginx', 'echo started')).toBe('started\n');
    await shell('cx stop dev; unshare --map-auto --map-root-user rm -r cache/coxswain');
    await shell('DEBIAN_MIRROR=http://127.0.0.1:1 cx start dev --workers=1');
    expect(await inNewPod('app:1', 'cat /note', 'w1-k8s')).toBe('loaded');
    await shell('cx start dev --workers=0');
  });

  test('prune is safe beside creations', async () => {
    await user.takeBuild();
    await shell(`cx create first --quick & first=$!
      cx create second --quick & second=$!
      until [ -e state/coxswain/clusters/first/cache ] && [ -e state/coxswain/clusters/second/cache ]; do sleep 0.1; done
      while kill -0 $first 2> /dev/null; do cx prune || exit; done
      wait $first && wait $second && cx delete first && cx delete second`);
  }, 600_000);

  test('a running cluster loses no data with the tree store', async () => {
    await inNewPod('busybox', 'echo kept > /data/note');
    await shell(`export COXSWAIN_CLUSTER=dev
      cx shell m-k8s -- ctr --namespace=k8s.io images tag docker.io/library/nginx:1.22.1 docker.io/library/own:1
      cx kubectl create configmap latest
      rm -rf cache/coxswain .local/share/coxswain`);
    // This stands for the downloads.
    await user.takeBuild();
    await shell('cx start dev');
    expect(await shell('COXSWAIN_CLUSTER=dev cx kubectl get configmap latest --output=name')).toBe(
      'configmap/latest\n',
    );
    expect(await inNewPod('app:1', 'cat /data/note /note')).toBe('kept\nloaded');
    expect(await inNewPod('own:1', 'nginx -v 2>&1')).toContain('1.22.1');
  });

  test('prune removes a build when its last cluster is gone', async () => {
    await shell('cx create other --quick; cx delete other; cx create other --quick; cx prune');
    const cache = path.join(user.home, 'cache/coxswain');
    const data = path.join(user.home, '.local/share/coxswain');
    expect(existsSync(cache)).toBe(false);
    expect(readdirSync(data)).toEqual(['trees']);
    await shell('cx delete --all; cx prune');
    expect(existsSync(data)).toBe(false);
  });
});
