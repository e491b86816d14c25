// The README's "make demo", and the Make targets that manage its cluster. The tests build on each other.
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { repository } from '../../support/checkout.ts';
import { eventually } from '../cluster/cluster.ts';
import { writeImageLayout } from '../cluster/load-image.ts';
import { coxswain, demoCloneAt, useDemoClone } from './demo-clone.ts';

/** CI has already run the demo in this checkout, and names the file with its output. The tests take that cluster. */
const demoLog = process.env['DEMO_LOG'];
const { original, copy, make } = demoLog === undefined ? useDemoClone('demo') : demoCloneAt(repository);

function kubectl(stateDirectory: string, line: string): Promise<string> {
  return coxswain('kubectl', `--kubeconfig=${stateDirectory}/kubeconfig`, ...line.split(' '));
}

async function waitForOutput(stateDirectory: string, line: string, text: string): Promise<void> {
  const run = (): Promise<string> => kubectl(stateDirectory, line);
  await eventually(`"kubectl ${line}" prints "${text}"`, run, (output) => output.includes(text), 180_000);
}

test('"make demo" serves nginx from real containers on three nodes', async () => {
  const output = demoLog === undefined ? await make('demo', `PORT=${await freePort()}`) : readFileSync(demoLog, 'utf8');
  expect(output).not.toContain('simulated');
  expect(output.match(/ Ready .* containerd:\/\//g)).toHaveLength(3);
  expect(output).toMatch(/^Dashboard: run ".* dashboard/m);
  expect(output).not.toContain('token=');
  const url = /^Response from (http:\/\/localhost:\d+\/): Welcome to nginx!$/m.exec(output)?.[1];
  if (url === undefined) throw new Error(`the demo printed no URL of nginx:\n${output}`);
  expect(await (await fetch(url)).text()).toContain('Welcome to nginx!');
});

test('"make load" provides an image that no registry has', async () => {
  const layout = await writeImageLayout(temporaryDirectory('demo-'), 'example.test/loaded:1', 'loaded', original);
  await make('load', `LOAD=${layout}`);
  await kubectl(original, 'run loaded --image=example.test/loaded:1 --image-pull-policy=Never');
  await waitForOutput(original, 'exec loaded -- /bin/busybox cat /text', 'loaded');
});

test('"make fork" starts an independent copy with the same pods and images', async () => {
  await make('fork', 'TO=copy');
  await waitForOutput(copy, 'exec loaded -- /bin/busybox cat /text', 'loaded');
  expect(await mustRun('git', ['-C', repository, 'ls-files', '--others', '--exclude-standard', copy])).toBe('');
  await kubectl(copy, 'delete service nginx-deployment');
  await coxswain('delete', '--purge', `--state-dir=${copy}`);
  expect(await kubectl(original, 'get services -o name')).toContain('service/nginx-deployment');
});

test('"make reset" leaves an empty cluster that runs pods', async () => {
  await make('reset');
  expect(await kubectl(original, 'get deployments,pods -o name')).toBe('');
  await kubectl(original, 'create deployment after-reset --image=nginx');
  expect(await kubectl(original, 'rollout status deployment/after-reset --timeout=180s')).toContain('rolled out');
});

test('"make down" deletes the cluster', async () => {
  const server = await kubectl(original, 'config view -o jsonpath={.clusters[0].cluster.server}');
  await make('down');
  await expect(fetch(server)).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } });
  expect(existsSync(path.join(original, 'sandbox/nodes'))).toBe(false);
});
