import { once } from 'node:events';
import { createServer } from 'node:https';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { adminKubeconfig } from '../../libraries/embedded/admin-kubeconfig.ts';
import { createIdentity } from '../../libraries/embedded/identity.ts';
import { ControlClient } from './control-client.ts';

test('a call works if the server has closed its idle connections, and this process has not noticed yet', async () => {
  const { ca, serving, issue } = await createIdentity();
  const socketPath = path.join(temporaryDirectory('control-client-'), 'socket');
  const server = createServer({ cert: serving.certPem, key: serving.keyPem }, (_, response) => response.end('done'));
  await once(server.listen(socketPath), 'listening');
  const kubeconfig = adminKubeconfig('https://localhost', ca.certPem, await issue('user'));
  const client = new ControlClient({ socketPath }, parseKubeconfig(kubeconfig, { file: 'test' }));
  try {
    await client.call('POST', '/kept');
    await new Promise(setImmediate);
    server.closeAllConnections();
    expect(await client.call('POST', '/kept')).toBe('done');
  } finally {
    client.close();
    server.close();
  }
});
