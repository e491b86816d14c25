import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { checkResult, mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { layerType } from '../../../pkg/cluster/images/oci/oci-layout.ts';
import {
  sampleBlob,
  sampleImage,
  sampleLayer,
  sampleLayoutFiles,
  tarOf,
  type SampleImage,
} from '../../../pkg/cluster/images/testing/sample-images.ts';
import { busyboxLayers } from '../../support/registries/mock-registries.ts';
import {
  clusterNode,
  driver,
  eventually,
  kubectl,
  readyPods,
  repository,
  stateDirectory,
  tryKubectl,
} from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const testWithContainerd = driver.runtime === 'containerd' ? test : test.skip;
const directory = temporaryDirectory('shared-layers-');
const describeFiles = 'cd /data; stat -c "%n %h %u %a %Y" *; stat -c "%h %u" /bin/busybox; ls /etc | grep -c group';
const expectedFiles = 'first 2 1000 4755 86400\nmodel 1 1000 644 86400\nsecond 2 1000 4755 86400\n1 0\n0\n';

const archiveWith = (name: string, image: SampleImage): Buffer =>
  tarOf(sampleLayoutFiles({ [`docker.io/library/${name}`]: image }));

function load(name: string, image: SampleImage): Promise<string> {
  const archive = path.join(directory, 'image.tar');
  writeFileSync(archive, archiveWith(name, image));
  const command = ['load', `--state-dir=${stateDirectory}`, archive];
  return mustRun(process.execPath, [path.join(repository, 'dist/coxswain/start.cjs'), ...command]);
}

/** Returns an image above busybox with a hard link, a setuid file, another owner and a deleted file. */
function imageWithLinks(): SampleImage {
  const script = `umask 022; mkdir data etc; echo model > data/model; echo program > data/first; : > etc/.wh.group
    chmod 4755 data/first; ln data/first data/second; tar -c --owner=1000 --mtime=@86400 data etc`;
  const blob = sampleBlob(execFileSync('sh', ['-ec', script], { cwd: directory }), layerType);
  const busybox = busyboxLayers(path.join(stateDirectory, 'cache/layout'));
  return sampleImage('links', { below: [...busybox, { ...blob, diffId: blob.digest }] });
}

async function onNode(node: string, command: readonly string[], input: Buffer = Buffer.of()): Promise<string> {
  return checkResult(command, await clusterNode(node).exec(command, { input: Readable.from([input]) }));
}

async function startPod(name: string, image: string, spec: object): Promise<void> {
  const flags = [`--image=${image}`, `--labels=test=layers,run=${name}`, `--overrides=${JSON.stringify({ spec })}`];
  await kubectl('run', name, ...flags, '--command', '--', 'sleep', '3600');
  await readyPods(`run=${name}`, 1);
}

const inPod = (name: string, script: string): Promise<string> =>
  kubectl('exec', name, '--', 'sh', '-c', `${script}; true`);

beforeAll(() => load('links:1', imageWithLinks()));
afterAll(() => tryKubectl(['delete', 'pod', '-l=test=layers', '--grace-period=1']));

test("a loaded image's files have their own metadata, whatever another node does", async () => {
  await startPod('layers', 'links:1', { nodeName: 'w1-k8s' });
  const changeTime = await inPod('layers', 'stat -c %z /data/model');
  expect(await inPod('layers', describeFiles)).toBe(expectedFiles);
  await onNode('w2-k8s', ['crictl', 'rmi', 'links:1']);
  await startPod('layers-pulled', 'links:1', { nodeName: 'w2-k8s' });
  expect(await inPod('layers-pulled', describeFiles)).toBe(expectedFiles);
  await inPod('layers-pulled', 'echo changed > /data/model');
  expect(await inPod('layers', 'stat -c %z /data/model; cat /data/model')).toBe(`${changeTime}model\n`);
});

test('the files of a built-in image have one link and the time of the image', async () => {
  await startPod('layers-nginx', 'nginx:1.14.2', { nodeName: 'w1-k8s' });
  const script = 'find /usr ! -type d -exec stat -c "%h %Y" {} + | sort -u';
  expect(await inPod('layers-nginx', script)).toBe('1 0\n');
});

testWithContainerd('a pod with a user namespace sees the same files, with one layer and with several', async () => {
  await startPod('layers-one', 'busybox:1.28', { nodeName: 'w1-k8s', hostUsers: false });
  expect(await inPod('layers-one', 'stat -c "%h %u" /bin/busybox; touch /bin/new && echo ok')).toBe('1 0\nok\n');
  await startPod('layers-several', 'links:1', { nodeName: 'w1-k8s', hostUsers: false });
  expect(await inPod('layers-several', describeFiles)).toBe(expectedFiles);
});

testWithContainerd('a layer is stored once, and freed when the last node has removed it', async () => {
  const storedLayers = async (): Promise<readonly string[]> => readdirSync(path.join(stateDirectory, 'sandbox/layers'));
  const before = await storedLayers();
  // The state directory keeps the images that an earlier run has loaded, so these layers must be new.
  await load('freed:1', sampleImage('freed', { below: [sampleLayer({ freed: randomUUID() })] }));
  const added = (await storedLayers()).filter((id) => !before.includes(id));
  expect(added).toHaveLength(2);
  for (const { name } of driver.nodes()) await onNode(name, ['crictl', 'rmi', 'freed:1']);
  await eventually('the layers are gone', storedLayers, (ids) => !ids.some((id) => added.includes(id)));
});

testWithContainerd('a load that the runtime rejects leaves each node with exactly the images that it had', async () => {
  const images = ['ctr', '--namespace=k8s.io', 'images'];
  const namesOnNodes = (): Promise<readonly string[]> =>
    Promise.all(driver.nodes().map(({ name }) => onNode(name, [...images, 'list', '--quiet'])));
  const imported = sampleImage('imported');
  await onNode('w1-k8s', [...images, 'import', '-'], archiveWith('imported:1', imported));
  await eventually('the import has its ID', namesOnNodes, (lists) => lists.join().includes(imported.config.digest));

  const rejected = sampleImage('rejected', { created: 'not a date' });
  await expect(load('imported:1', rejected)).rejects.toThrow('the runtime rejected');
  expect(await onNode('w1-k8s', ['crictl', 'inspecti', 'imported:1'])).toContain(imported.config.digest);
  const names = (await namesOnNodes()).join('');
  expect(names.match(/library\/imported[:@].*/g)).toEqual(['library/imported:1']);
  expect(names).not.toContain(rejected.config.digest);
});
