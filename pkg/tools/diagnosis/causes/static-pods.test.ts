import { findingsOf, type Part } from '../../../../test/integration/diagnosis/scenario.ts';

const staticPod: Part = { annotations: { 'kubernetes.io/config.source': 'file' } };

async function explanation(path: string, ...parts: readonly Part[]): Promise<string | undefined> {
  const pod: Part = {
    container: {
      command: ['manager', `--kubeconfig=${path}`],
      volumeMounts: [{ name: 'conf', mountPath: '/etc/app' }],
    },
    spec: { volumes: [{ name: 'conf', hostPath: { path: '/srv/app' } }] },
  };
  const log = `error: cannot read kubeconfig ${path}: no such file or directory`;
  return (await findingsOf(log, pod, ...parts)).find(({ object }) => object === 'pods/app')?.explanation;
}

test.each([
  ['/etc/ap/a.conf', 'The most similar mount is `/etc/app`'],
  ['/etc/app/a.conf', '`/srv/app/a.conf` on the node'],
])('the missing file %s of a static pod is traced to its manifest', async (path, cause) => {
  const text = await explanation(path, staticPod);
  expect(text).toContain(`--kubeconfig=${path}`);
  expect(text).toContain(cause);
  expect(text).not.toContain('in-cluster');
});

test('another pod is told to use its ServiceAccount, unless it mounts a kubeconfig', async () => {
  expect(await explanation('/root/a.conf')).toContain('in-cluster');
  expect(await explanation('/etc/app/a.conf')).toContain('hostPath');
});
