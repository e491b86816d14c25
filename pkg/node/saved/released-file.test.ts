import { readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { startControlPlane } from '../../libraries/embedded/control-plane.ts';
import { createIdentity } from '../../libraries/embedded/identity.ts';
import { readNodeFile } from '../../cluster/saved-files/node-file.ts';
import { readState } from './open-node.ts';
import { relocateObjects } from './relocate-objects.ts';

const recorded = path.resolve(__dirname, '../../../test/repository/releases/stores/saved-node-1.tar.gz');

test('a version 1 file is restored with its CA, and its tokens stay valid', async () => {
  const folder = temporaryDirectory('recorded-file-');
  const file = path.join(folder, 'app.tar');
  writeFileSync(file, gunzipSync(readFileSync(recorded)));
  const saved = await readNodeFile(file);
  expect(saved.manifest).toMatchObject({ version: 1, node: 'node-1' });
  const { keys, state } = await readState(saved, 0);
  expect(state.leftOut).toEqual([]);
  const secret = state.snapshot.get('/registry/secrets')?.items.get('/registry/secrets/default/token')?.object;
  const token = Buffer.from((secret?.['data'] as { readonly token: string }).token, 'base64').toString();
  const controlPlane = await startControlPlane({
    controllers: [],
    scheduler: false,
    from: relocateObjects(state.snapshot, { address: '127.0.0.1', podNetworkCidr: '172.16.0.0/16' }),
    access: {
      address: '127.0.0.1',
      identity: await createIdentity([], keys.authority),
      podNetworkCidr: '172.16.0.0/16',
      serviceAccountKeyPem: keys.serviceAccountKeyPem,
    },
  });
  try {
    const sent = request(`${controlPlane.url}/api/v1/nodes`, {
      ca: keys.authority.certPem,
      headers: { authorization: `Bearer ${token}` },
      agent: false,
    }).end();
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    // An unauthenticated request would get 401.
    expect([response.statusCode, await json(response)]).toEqual([
      403,
      expect.objectContaining({
        message: expect.stringContaining('User "system:serviceaccount:default:default" cannot list') as string,
      }),
    ]);
  } finally {
    await controlPlane.stop();
  }
});
