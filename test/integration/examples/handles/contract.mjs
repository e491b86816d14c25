// One suite for the three handles, as a user would write it. run-contract.ts installs it, and checks its results.
import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
// The wrappers of any entry point work with the clusters of all three.
import { diagnoseOnFailure, startCluster } from 'coxswain';
import { recordOnFailure, startControlPlane } from 'coxswain/testing';

const starts = {
  embedded: () => startControlPlane({ nodes: 1 }),
  async cluster() {
    const cluster = await startCluster({ temporary: true, quick: true });
    // The tests have no network, so the cluster gets the BuildKit that was downloaded in advance.
    const cache = path.join(path.dirname(cluster.kubeconfigFile), 'cache');
    await promisify(execFile)('cp', ['-a', 'downloaded/cache/builder', cache]);
    return cluster;
  },
  container: async () => new (await import('coxswain/testcontainers')).CoxswainContainer().start(),
};

const database = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: db}
spec:
  containers: [{name: db, image: "db:test", volumeMounts: [{name: data, mountPath: /data}]}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
`;

/** `directory` is for this file alone. `runner` is `jest` or `vi`. */
export function testContract(handle, directory, runner) {
  let cluster;
  const write = (name, text) => {
    writeFileSync(`${directory}/${name}`, text);
    return `${directory}/${name}`;
  };
  const kubectl = async (...args) => {
    const command = ['kubectl', `--kubeconfig=${directory}/kubeconfig`, ...args];
    return (await promisify(execFile)('node_modules/.bin/coxswain', command)).stdout.trim();
  };
  const secrets = () => kubectl('get', 'secrets', '--output=name');

  beforeAll(async () => {
    cluster = await starts[handle]();
    mkdirSync(directory);
    write('kubeconfig', cluster.kubeconfig);
  });
  afterAll(() => cluster?.stop());

  describe('a running cluster', () => {
    afterEach(() => cluster.reset());

    test('restores its snapshots in any order, also after a reset', async () => {
      await kubectl('create', 'secret', 'generic', 'first');
      const first = await cluster.snapshot();
      await kubectl('create', 'secret', 'generic', 'second');
      const second = await cluster.snapshot();
      await cluster.restore(first);
      expect(await secrets()).toBe('secret/first');
      await cluster.reset();
      expect(await secrets()).toBe('');
      await cluster.restore(second);
      expect(await secrets()).toBe('secret/first\nsecret/second');
    });

    test('survives concurrent resets', async () => {
      await kubectl('create', 'secret', 'generic', 'first');
      await Promise.all([cluster.reset(), cluster.reset()]);
      expect(await secrets()).toBe('');
    });

    test('resets while the test has fake timers', async () => {
      await kubectl('run', 'sleeper', '--image=busybox', '--', 'sleep', '9999');
      runner.useFakeTimers();
      await cluster.reset().finally(() => runner.useRealTimers());
      expect(await kubectl('get', 'pods', '--output=name')).toBe('');
    });

    describe('with a pod that fits no node', () => {
      const overrides = JSON.stringify({ spec: { nodeSelector: { disk: 'none' } } });
      beforeEach(() => kubectl('run', `stuck-${directory}`, '--image=busybox', `--overrides=${overrides}`));

      const withEvidence = (body) => {
        const recorded = recordOnFailure(body, { folder: `${directory}/recordings` });
        return diagnoseOnFailure(() => cluster, recorded);
      };
      const fail = withEvidence(() => expect(1).toBe(2));
      const hang = withEvidence(() => new Promise(() => undefined));
      test('fails on purpose', fail);
      test('times out on purpose', hang, 1);
    });

    if (handle === 'embedded') return;

    test('runs a built image, restores its volume, and exports its log', async () => {
      write('Dockerfile', 'FROM busybox\nARG WORD\nRUN echo $WORD > /word\nCMD cat /word && exec sleep 9999\n');
      await cluster.buildImage({ tag: 'db:test', context: directory, buildArgs: { WORD: directory } });
      await kubectl('apply', '-f', write('db.yaml', database));
      await kubectl('wait', '--for=condition=Ready', 'pod/db', '--timeout=5m');
      await kubectl('exec', 'db', '--', 'cp', '/word', '/data/rows');
      const prepared = await cluster.snapshot();
      await kubectl('exec', 'db', '--', 'rm', '/data/rows');
      await cluster.restore(prepared);
      expect(await kubectl('exec', 'db', '--', 'cat', '/data/rows')).toBe(directory);

      expect(await cluster.exportLogs(`${directory}/logs`)).toEqual([]);
      const log = readdirSync(`${directory}/logs`, { recursive: true }).find((file) => /default_db_.*\.log/.test(file));
      expect(readFileSync(`${directory}/logs/${log}`, 'utf8')).toContain(directory);
    });

    test('keeps a loaded image over a reset', async () => {
      await cluster.loadImage('loaded.tar');
      await cluster.reset();
      await kubectl('run', 'loaded', '--image=loaded:test', '--image-pull-policy=Never', '--', 'sleep', '9999');
      expect(await kubectl('wait', '--for=condition=Ready', 'pod/loaded', '--timeout=5m')).toContain('condition met');
    });

    test('names the cause of a failed load, build or restore', async () => {
      await expect(cluster.loadImage('nothing:here')).rejects.toThrow('nothing:here');
      const file = write('Failing', 'FROM busybox\nRUN echo step-$((40 + 2)) && false\n');
      await expect(cluster.buildImage({ tag: 'bad:test', context: directory, file })).rejects.toThrow('step-42');
      await expect(cluster.restore({ name: 'never-taken' })).rejects.toThrow('never-taken');
    });
  });

  test('a cluster stops more than once, and a reset does not start it again', async () => {
    await Promise.all([cluster.stop(), cluster.stop()]);
    await expect(secrets()).rejects.toThrow('refused');
    if (handle === 'embedded') {
      await expect(cluster.reset()).resolves.toBeUndefined();
    } else {
      await expect(cluster.reset()).rejects.toThrow('stopped');
    }
  });
}
