import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import { listen } from '../../../base/http/listen.ts';
import { stub } from '../../../base/testing/stub.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import type { BootedNodes } from '../bootstrap.ts';
import { logFile } from '../../model/config/quick-node.ts';
import { Progress } from '../../model/contracts/progress.ts';
import { QuickBootstrap, type QuickOptions } from './quick-cluster.ts';

const directory = temporaryDirectory('quick-');
const kubeconfig = JSON.stringify({
  'current-context': 'a',
  contexts: [{ name: 'a', context: { cluster: 'a' } }],
  clusters: [{ name: 'a', cluster: { server: 'https://127.0.0.1:6443' } }],
});

test('a process that closes the control connection long before it exits is reported with its failure', async () => {
  const server = createServer((socket) =>
    socket.once('data', () => {
      socket.destroy();
      setTimeout(() => writeFileSync(path.join(directory, 'ended'), '1'), 500);
    }),
  );
  const node = {
    name: 'm-k8s',
    ip: '127.0.0.1',
    pathFromHere: (file: string) => path.join(directory, file.endsWith('/ended') ? 'ended' : 'control'),
    readFile: (file: string) =>
      Promise.resolve(file === logFile ? '{"msg":"failed","err":{"message":"ENOSPC"}}' : kubeconfig),
    writeFile: () => Promise.resolve(),
  };
  await listen(server, { path: path.join(directory, 'control') });
  const progress = new Progress(() => undefined, Date.now, false);
  const booted = stub<BootedNodes>({ workers: [], bootTimes: () => Promise.resolve(new Map([['m-k8s', 0]])) });
  const bootstrap = new QuickBootstrap(
    { driver: { nodes: () => [node] }, progress } as unknown as QuickOptions,
    booted,
  );
  const started = bootstrap.startControlPlane().finally(() => server.close());
  await expect(started).rejects.toThrow("the cluster's process exited: failed: ENOSPC");
});
