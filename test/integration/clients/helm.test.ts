import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fetched, run, startServer, type Server } from './server.ts';

const helmProgram = fetched('helm');
let server: Server;
beforeAll(async () => {
  server = await startServer();
});
afterAll(async () => {
  await server.stop();
});

/** Covers everything that needs only the API. `helm test` needs running pods, so it is tested in a real cluster. */
(helmProgram === undefined ? describe.skip : describe)('helm 4', () => {
  const helm = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await run(helmProgram ?? '', args, {
      cwd: server.directory,
      env: {
        KUBECONFIG: server.kubeconfig,
        HELM_CACHE_HOME: `${server.directory}/cache`,
        HELM_CONFIG_HOME: `${server.directory}/config`,
        HELM_DATA_HOME: `${server.directory}/data`,
      },
    });
    expect({ args: args.join(' '), code, stderr: code === 0 ? '' : stderr }).toEqual({
      args: args.join(' '),
      code: 0,
      stderr: '',
    });
    return stdout;
  };
  const kubectl = async (...args: readonly string[]): Promise<string> =>
    (await run(fetched('kubectl') ?? 'kubectl', ['--kubeconfig', server.kubeconfig, ...args])).stdout;

  test('a chart made by helm create: install, upgrade, rollback, history, uninstall', async () => {
    await helm('create', 'demo');
    expect(await helm('install', 'demo', './demo', '--namespace', 'shop', '--create-namespace')).toContain(
      'STATUS: deployed',
    );
    expect(await kubectl('get', 'deploy,svc,sa', '-n', 'shop', '-o', 'name')).toBe(
      'deployment.apps/demo\nservice/demo\nserviceaccount/default\nserviceaccount/demo\n',
    );
    await helm('upgrade', 'demo', './demo', '--namespace', 'shop', '--set', 'replicaCount=3');
    expect(await kubectl('get', 'deploy', 'demo', '-n', 'shop', '-o', 'jsonpath={.spec.replicas}')).toBe('3');
    await helm('rollback', 'demo', '1', '--namespace', 'shop');
    expect(await kubectl('get', 'deploy', 'demo', '-n', 'shop', '-o', 'jsonpath={.spec.replicas}')).toBe('1');
    expect(JSON.parse(await helm('history', 'demo', '--namespace', 'shop', '-o', 'json'))).toMatchObject([
      { revision: 1, status: 'superseded' },
      { revision: 2, status: 'superseded' },
      { revision: 3, status: 'deployed', description: 'Rollback to 1' },
    ]);
    expect(await helm('list', '-A')).toMatch(/demo\s+shop\s+3/);
    await helm('uninstall', 'demo', '--namespace', 'shop', '--wait');
    expect(await kubectl('get', 'deploy,svc', '-n', 'shop', '-o', 'name')).toBe('');
  });

  test('a chart with a custom resource definition: helm waits until it is established', async () => {
    await helm('create', 'crds');
    const { mkdirSync } = await import('node:fs');
    const chart = path.join(server.directory, 'crds');
    mkdirSync(`${chart}/crds`);
    writeFileSync(
      `${chart}/crds/boat.yaml`,
      `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: boats.sea.example.com}
spec:
  group: sea.example.com
  scope: Namespaced
  names: {plural: boats, singular: boat, kind: Boat, listKind: BoatList}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {length: {type: integer, minimum: 1}}}}}}}]
`,
    );
    writeFileSync(
      `${chart}/templates/boat.yaml`,
      'apiVersion: sea.example.com/v1\nkind: Boat\nmetadata: {name: {{ .Release.Name }}}\nspec: {length: 7}\n',
    );
    expect(readFileSync(`${chart}/Chart.yaml`, 'utf8')).toContain('name: crds');
    await helm('install', 'fleet', './crds');
    expect(await kubectl('get', 'boat', 'fleet', '-o', 'jsonpath={.spec.length}')).toBe('7');
    await helm('uninstall', 'fleet', '--wait');
    expect(await kubectl('get', 'boats', '-o', 'name')).toBe('');
  });
});
