import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { rootUser, testWith } from '../../../pkg/base/testing/host-features.ts';
import { coxswain, useDemoClone } from '../demo/demo-clone.ts';

const { original, make } = useDemoClone('docker-demo');

testWith(rootUser)('the demo also runs with Docker as the container runtime', async () => {
  const output = await make('demo', 'RUNTIME=docker', 'WORKERS=1', `PORT=${await freePort()}`);
  expect(output.match(/ Ready .* docker:\/\//g)).toHaveLength(2);
  expect(output).toMatch(/^Response from .*: Welcome to nginx!$/m);
  expect(await coxswain('shell', `--state-dir=${original}`, 'w1-k8s', '--', 'docker', 'ps')).toContain('nginx');
});
