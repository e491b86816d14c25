// The build cache of a user with several clusters, and what frees its space.
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { eventually } from '../cluster/cluster.ts';
import { Developer } from './developer.ts';

jest.setTimeout(600_000);

const developer = new Developer('user subordinate-ids');
const Dockerfile = 'FROM busybox\nRUN cat /proc/sys/kernel/random/uuid > /step\nCOPY version /';
const project = (version: string): string => developer.project({ Dockerfile, version });

async function fileInPod(cluster: string, image: string, file: string): Promise<string> {
  await developer.coxswain('kubectl', 'config', 'use-context', `coxswain-${cluster}`);
  return developer.podOutput(image, `cat ${file}`, 'm-k8s');
}

async function usedMegabytes(): Promise<number> {
  // du fails if the engine removes a file meanwhile.
  return Number.parseInt(await mustRun('du', ['-smx', developer.home]).catch(() => 'NaN'));
}

beforeAll(async () => {
  await developer.createCluster(['--quick'], false);
  await developer.coxswain('fork', 'default', 'other');
});
afterAll(() => developer.remove());

test('two clusters that build one name at once each run their own image', async () => {
  await developer.shell(`coxswain image build --name=other -t app:test ${project('of the other')} &
    docker build -t app:test -t private:1 ${project('of the first')}; wait $!`);
  expect(await fileInPod('other', 'app:test', '/version')).toBe('of the other');
  expect(await fileInPod('default', 'app:test', '/version')).toBe('of the first');
});

test('a cluster does not see the names of another', async () => {
  expect(await developer.shell('docker images', 'other')).not.toContain('private');
  await expect(developer.shell('echo FROM private:1 | docker build -', 'other')).rejects.toThrow(/not in this cluster/);
});

test('the steps of a deleted cluster do not run again', async () => {
  const context = developer.project({ Dockerfile: Dockerfile.replace('/step', '/later'), version: '' });
  await developer.build('--name=other', '-t', 'later', context);
  const result = await fileInPod('other', 'later', '/later');
  await developer.coxswain('delete', '--force', 'other');
  await developer.build('-t', 'later', context);
  expect(await fileInPod('default', 'later', '/later')).toBe(result);
});

test('image prune keeps what a former revision or a checkpoint needs', async () => {
  await developer.shell(`for tag in saved former current unused; do docker tag later kept:$tag; done
    coxswain kubectl create cronjob saved --image=kept:saved --schedule=@yearly
    coxswain checkpoint; coxswain kubectl delete cronjob saved
    coxswain kubectl create deployment app --replicas=0 --image=kept:former
    coxswain kubectl rollout status deployment/app; coxswain kubectl set image deployment/app kept=kept:current`);
  const output = await developer.coxswain('image', 'prune');
  expect(output.match(/kept:\w+/g)).toEqual(['kept:unused']);
});

test('builds advise a prune, after which nothing is left of them', async () => {
  const shell = (script: string): Promise<string> =>
    developer.shell(`export COXSWAIN_BUILD_CACHE_SIZE=0; coxswain docker-env; ${script}`);
  const context = developer.project({ Dockerfile: 'FROM busybox\nARG N\nRUN head -c 41000000 /dev/urandom > /$N' });
  const build = (name: string): string => `build --build-arg=N=${name} -t ${name} ${context}`;
  await shell(`coxswain image build -t small ${project('')}`);
  const before = await usedMegabytes();
  const output = await shell(`docker ${build('a')}; coxswain image ${build('b')}; coxswain image ${build('c')}
    DOCKER_BUILDKIT=0 docker ${build('d')} --rm=false; docker tag "$(docker build -q --build-arg=N=e ${context})" e
    docker build -t small ${project('')} 2>&1; coxswain image build -t small ${project('')} 2>&1
    coxswain image prune`);
  expect(output.match(/6 unused images take 20\d MB/g)).toHaveLength(2);
  expect(output).toMatch(/Freed 20\d MB/);
  await eventually('the space is free', usedMegabytes, (megabytes) => megabytes < before + 20);
});
