import { setMaxListeners } from 'node:events';
import path from 'node:path';
import vm from 'node:vm';
import { stop } from 'esbuild';
import { bundleForBrowser } from '../../../pkg/tools/playground/browser/bundle.ts';
import { createWorkerContext } from '../../../pkg/tools/playground/browser/testing/worker-context.ts';
import { startBrowserControlPlane } from '../../../pkg/tools/playground/browser/browser-control-plane.ts';

// Node.js warns about many event listeners; browsers do not.
beforeAll(() => setMaxListeners(0));
afterAll(async () => {
  setMaxListeners(10);
  await stop();
});

/** Bundles an entry point and calls one of its exports in a context without Node.js APIs. */
async function runInWorker<T>(entry: string, call: string): Promise<T> {
  const { context, close } = createWorkerContext();
  try {
    vm.runInContext(
      await bundleForBrowser(path.join(__dirname, '../../../pkg/tools/playground/browser/testing', entry)),
      context,
    );
    return (await vm.runInContext(`bundle.${call}`, context)) as T;
  } finally {
    close();
  }
}

test('rolls out a Deployment without Node.js APIs', async () => {
  expect([...(await runInWorker<readonly string[]>('roll-out.ts', 'rollOut()'))]).toEqual([
    'Running',
    'Running',
    'Running',
  ]);
}, 120_000);

test('simulates logs, exec and crashes without Node.js APIs', async () => {
  const steps = [
    ['run web --image=nginx', 'created'],
    ['get pod web', '1/1     Running'],
    ['logs web', 'ready for connections'],
    ['exec web -- hostname', 'web'],
    ['run b --image=busybox', 'created'],
    ['get pod b', 'CrashLoopBackOff'],
  ];
  const printed = await runInWorker<readonly string[]>('run-commands.ts', `runCommands(${JSON.stringify(steps)})`);
  expect([...printed]).toEqual(steps.map(([, expected = '']) => expect.stringContaining(expected)));
}, 120_000);

test('requires the pods/exec permission for exec', async () => {
  const plane = await startBrowserControlPlane({ nodes: 1, containers: 'simulated' });
  try {
    const path = '/api/v1/namespaces/default/pods/web/exec?command=ls';
    await expect(plane.openSocket(plane.transport('bob'), path)).rejects.toThrow(
      'pods "web" is forbidden: cannot create resource "pods/exec" in the namespace "default"',
    );
    const socket = await plane.openSocket(plane.transport('ada', 'system:masters'), path);
    const told: string[] = [];
    for await (const message of socket.messages) told.push(Buffer.from(message.subarray(1)).toString());
    expect(told).toEqual([expect.stringContaining('container not found')]);
  } finally {
    await plane.stop();
  }
});
