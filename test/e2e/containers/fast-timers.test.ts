// The usual waits of this pod are longer than the timeouts of the commands.
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { CoxswainContainer } from '../../../pkg/libraries/testcontainers/library.ts';
import { cli } from '../../support/checkout.ts';

jest.setTimeout(900_000);

const env = { KUBECONFIG: path.join(temporaryDirectory('fast-'), 'kubeconfig') };
const kubectl = (args: string, input = '') =>
  mustRun(process.execPath, [cli, 'kubectl', ...args.split(' ')], { env, input });

const readinessProbe = { exec: { command: ['true'] }, initialDelaySeconds: 3600 };
const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'sleeps' },
  spec: {
    terminationGracePeriodSeconds: 3600,
    containers: [
      { name: 'main', image: 'busybox', command: ['httpd', '-f'], ports: [{ containerPort: 80 }], readinessProbe },
    ],
  },
};

test('withFastTimers skips the delay of a probe and an unused grace period', async () => {
  const cluster = await new CoxswainContainer().withFastTimers().start();
  try {
    writeFileSync(env.KUBECONFIG, cluster.kubeConfig);
    await kubectl('create -f -', JSON.stringify(pod));
    await kubectl('wait pod/sleeps --for=condition=Ready --timeout=2m');
    await kubectl('delete pod/sleeps --timeout=2m');
    expect(await kubectl('get pods -o name')).toBe('');
  } finally {
    await cluster.stop();
  }
});
