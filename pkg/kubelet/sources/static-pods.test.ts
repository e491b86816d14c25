import { mkdirSync, renameSync, rmSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { podDefaults } from '../../api/kinds/core/pod-defaults.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import { StaticPods } from './static-pods.ts';

let root: string;
beforeEach(() => {
  root = temporaryDirectory('manifests-');
  mkdirSync(path.join(root, 'manifests'));
});

const file = (name: string): string => path.join(root, 'manifests', name);
const write = (name: string, spec = '', container = ''): void =>
  writeFileSync(
    file(`${name}.yaml`),
    `{apiVersion: v1, kind: Pod, metadata: {name: ${name}}, spec: {containers: [{name: c, image: i${container}}]${spec}}}`,
  );

/** Returns the last report after the start and after each change; "nothing" if there was none. */
async function reports(...changes: readonly (() => void)[]): Promise<readonly string[]> {
  const clock = new VirtualClock(0);
  let last = 'nothing';
  const reader = new StaticPods(
    {
      directory: path.join(root, 'manifests'),
      nodeName: 'w1',
      checkMs: 1000,
      defaults: (pod) => podDefaults(pod, defaultFeatures),
    },
    {
      clock,
      logger: silentLogger,
      onPods: (pods, isComplete) => {
        last = [...pods.map(({ metadata }) => metadata.name), ...(isComplete ? [] : ['and others'])].join();
      },
    },
  );
  const [stop, found] = [new AbortController(), [] as string[]];
  const running = reader.run(stop.signal);
  for (const change of [() => undefined, ...changes]) {
    change();
    last = 'nothing';
    await advanceSeconds(clock, 1.1);
    found.push(last);
  }
  stop.abort();
  await running;
  return found;
}

test('pods are kept while the directory is unreadable, and removed when it is deleted', async () => {
  write('etcd');
  const directory = path.join(root, 'manifests');
  const found = await reports(
    () => {
      renameSync(directory, path.join(root, 'aside'));
      writeFileSync(directory, 'not a directory');
    },
    () => {
      unlinkSync(directory);
      renameSync(path.join(root, 'aside'), directory);
    },
    () => rmSync(directory, { recursive: true }),
  );
  expect(found).toEqual(['etcd-w1', 'nothing', 'etcd-w1', '']);
});

test('keeps the pod of an unreadable file, and reports the list as incomplete at startup', async () => {
  write('etcd');
  const loop = (): void => {
    rmSync(file('etcd.yaml'));
    symlinkSync('etcd.yaml', file('etcd.yaml'));
  };
  expect(await reports(loop, () => rmSync(file('etcd.yaml')))).toEqual(['etcd-w1', 'etcd-w1', '']);
  write('proxy');
  symlinkSync('etcd.yaml', file('etcd.yaml'));
  expect(await reports()).toEqual(['proxy-w1,and others']);
});

test('ignores a link to a directory', async () => {
  symlinkSync(root, file('more'));
  expect(await reports()).toEqual(['']);
});

test.each([
  [', serviceAccountName: robot'],
  [', serviceAccount: robot'],
  [', imagePullSecrets: [{name: login}]'],
  [', resourceClaims: [{name: gpu, resourceClaimName: gpu}]'],
  [', volumes: [{name: v, secret: {secretName: key}}]'],
  [', volumes: [{name: v, configMap: {name: settings}}]'],
  [', volumes: [{name: v, persistentVolumeClaim: {claimName: disk}}]'],
  [', volumes: [{name: v, csi: {driver: d.example.com}}]'],
  [', volumes: [{name: v, cinder: {volumeID: x, secretRef: {name: key}}}]'],
  [', volumes: [{name: v, projected: {sources: [{serviceAccountToken: {path: token}}]}}]'],
  ['', ', env: [{name: KEY, valueFrom: {secretKeyRef: {name: key, key: k}}}]'],
  ['', ', envFrom: [{configMapRef: {name: settings}}]'],
])('rejects a static pod that references API objects (%s%s)', async (spec, container = '') => {
  write('reader', spec, container);
  const own = 'volumes: [{name: v, hostPath: {path: /etc}}, {name: e, emptyDir: {}}, {name: n}]';
  write('etcd', `, ${own}`, ', env: [{name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]');
  expect(await reports()).toEqual(['etcd-w1']);
});

test('a manifest added during a scan is read immediately, not at the next check', async () => {
  const clock = new VirtualClock(0);
  const found: string[] = [];
  const reader = new StaticPods(
    {
      directory: path.join(root, 'manifests'),
      nodeName: 'w1',
      checkMs: 1e9,
      defaults: (pod) => podDefaults(pod, defaultFeatures),
    },
    {
      clock,
      logger: silentLogger,
      onPods: (pods) => {
        found.push(pods.map(({ metadata }) => metadata.name).join());
        if (found.length === 1) write('etcd');
      },
    },
  );
  const stop = new AbortController();
  const running = reader.run(stop.signal);
  // The kernel reports the change in real time.
  for (let tries = 0; found.length < 2 && tries < 100; tries++) await advanceSeconds(clock, 1);
  expect(found).toEqual(['', 'etcd-w1']);
  stop.abort();
  await running;
});
