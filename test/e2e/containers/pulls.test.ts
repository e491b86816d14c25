import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { CoxswainContainer } from '../../../pkg/libraries/testcontainers/library.ts';
import { startMockHub } from './mock-hub.ts';

jest.setTimeout(600_000);

test("a cluster in a container pulls with the host's proxy, CA and login, and prefers the registry's image", async () => {
  const directory = temporaryDirectory('container-pulls-');
  const hub = await startMockHub(directory);
  const environment = jest.replaceProperty(process, 'env', { ...process.env, ...hub.env });
  const cluster = await new CoxswainContainer()
    .withRegistryLogins('docker.io')
    .start()
    .finally(() => environment.restore());
  try {
    const script = `kubectl run hub --image=nginx:1.26.3 && kubectl wait --for=condition=Ready --timeout=120s pod/hub &&
      kubectl exec hub -- nginx -v`;
    expect((await cluster.exec(['sh', '-c', script])).output).toContain('nginx/1.22.1');
  } finally {
    await cluster.stop();
    hub.close();
  }
});
