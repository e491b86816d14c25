import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { ControlPlane } from '../../support/control-plane/control-plane.ts';
import { writeCredentials } from '../../support/control-plane/credentials.ts';
import { at, itemsOf } from '../../integration/contract/read-field.ts';
import { bundle, clock } from '../../integration/contract/server.ts';
import { WireClient } from '../../integration/contract/wire-client.ts';

const directory = temporaryDirectory('coxswain-emulated-version-');

test('objects of beta APIs that 1.36 stored are served as v1 after a restart with --emulated-version=1.37', async () => {
  const [api = 0, etcdClient = 0, etcdPeer = 0, controllerManager = 0, scheduler = 0] = await freePorts(5);
  const credentials = await writeCredentials(path.join(directory, 'pki'), `https://127.0.0.1:${api}`, clock.nowMs());
  const token = readFileSync(credentials.tokenFile, 'utf8').split(',', 1)[0] ?? '';
  const run = async (
    sharedFlags: readonly string[],
    apiserverFlags: readonly string[],
    use: (client: WireClient) => Promise<void>,
  ): Promise<void> => {
    const plane = new ControlPlane({
      ...{ dir: directory, credentials, bundle, clock, etcdProgram: undefined, apiserverFlags, sharedFlags },
      ports: { api, etcdClient, etcdPeer, controllerManager, scheduler },
    });
    await plane.start();
    const client = new WireClient({ port: api, ca: readFileSync(credentials.caFile), token, encoding: 'json' });
    try {
      await use(client);
      expect(plane.ended()).toEqual([]);
    } finally {
      client.close();
      await plane.stop();
    }
  };
  const list = async (client: WireClient, collection: string): Promise<readonly JsonObject[]> =>
    itemsOf((await client.get(collection)).object);
  const taint = { key: 'example.com/repair', effect: 'NoSchedule' };
  let published: unknown;

  await run(
    ['--feature-gates=ClusterTrustBundle=true,DRADeviceTaintRules=true'],
    ['--runtime-config=certificates.k8s.io/v1beta1=true,resource.k8s.io/v1beta2=true'],
    async (client) => {
      const rule = { apiVersion: 'resource.k8s.io/v1beta2', kind: 'DeviceTaintRule', metadata: { name: 'repair' } };
      const created = await client.create('/apis/resource.k8s.io/v1beta2/devicetaintrules', {
        ...rule,
        spec: { taint },
      });
      expect(created.status).toBe(201);
      await until("the controller manager publishes the API server's CA", async () => {
        const [first = {}] = await list(client, '/apis/certificates.k8s.io/v1beta1/clustertrustbundles');
        published = at(first, 'metadata', 'uid');
        return published !== undefined;
      });
    },
  );

  await run(['--emulated-version=kube=1.37'], [], async (client) => {
    expect(await list(client, '/apis/certificates.k8s.io/v1/clustertrustbundles')).toMatchObject([
      { metadata: { uid: published } },
    ]);
    const rule = '/apis/resource.k8s.io/v1/devicetaintrules/repair';
    const patched = await client.patch(rule, 'merge-patch', { metadata: { labels: { a: 'b' } } });
    expect(patched.object).toMatchObject({ apiVersion: 'resource.k8s.io/v1', spec: { taint } });

    // The scheduler reports a pod only after its informers have synced, which needs the roles and APIs of 1.37.
    const pods = '/api/v1/namespaces/default/pods';
    const spec = { containers: [{ name: 'c', image: 'i' }] };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'p' }, spec };
    await until('the pod is created', async () => (await client.create(pods, pod)).status === 201);
    await until(
      'the scheduler reports the pod',
      async () => at((await client.get(`${pods}/p`)).object, 'status', 'conditions') !== undefined,
    );
  });
});
