/** Runs every command that removes something on a cluster and on its fork, and checks all that it must leave alone. */
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { poll } from '../../../pkg/cluster/host/poll.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { TestCluster } from '../../support/test-cluster.ts';
import { OrdinaryUser } from '../../support/ordinary-user.ts';

export interface SafetyCase {
  readonly isRootless: boolean;
  /** Creates the cluster "dev", when it also gets a kind config. */
  readonly create: readonly string[];
  /** The directory of the default StorageClass, which the config mounts from the host. */
  readonly volumeRoot: string;
  readonly hasKubeadm: boolean;
}

const timeoutMs = 600_000;

const workload = `
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
apiVersion: v1
kind: Pod
metadata: {name: app}
spec:
  terminationGracePeriodSeconds: 1
  volumes:
  - {name: data, persistentVolumeClaim: {claimName: data}}
  - {name: src, hostPath: {path: /src}}
  - {name: scratch, emptyDir: {}}
  containers:
  - name: main
    image: busybox
    command: [sleep, 1d]
    volumeMounts:
    - {name: data, mountPath: /data}
    - {name: src, mountPath: /lib-src, subPath: lib, readOnly: true}
    - {name: scratch, mountPath: /scratch}`;

const staticVolume = (directory: string): string => `
apiVersion: v1
kind: PersistentVolume
metadata: {name: catalog}
spec:
  storageClassName: manual
  accessModes: [ReadOnlyMany]
  capacity: {storage: 1Gi}
  hostPath: {path: ${directory}}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}`;

/** The cluster "dev", its forks, and a directory of the user's files. */
class Clusters {
  readonly user: TestCluster;
  readonly files: string;
  readonly #case: SafetyCase;
  readonly #owner: OrdinaryUser;
  constructor(safetyCase: SafetyCase) {
    this.#case = safetyCase;
    this.#owner = new OrdinaryUser({ isSimulated: safetyCase.isRootless });
    this.user = new TestCluster({ user: this.#owner });
    this.files = path.join(this.user.home, 'files');
  }

  run(...args: readonly string[]): Promise<string> {
    return this.user.coxswain(args);
  }

  directory(name: string): string {
    return path.join(this.user.stateDirectory, '..', name);
  }

  kubectl(name: string, args: string, input = ''): Promise<string> {
    return this.user.coxswain(
      ['kubectl', `--kubeconfig=${this.directory(name)}/kubeconfig`, ...args.split(' ')],
      input,
    );
  }

  /** Returns the config, which mounts two of the directories. Only symbolic links lead to the third. */
  async #writeUserFiles(): Promise<string> {
    const { files, user } = this;
    for (const name of ['src/lib', 'volumes/catalog', 'documents']) {
      mkdirSync(path.join(files, name), { recursive: true });
      writeFileSync(path.join(files, name, 'text'), name);
    }
    symlinkSync(`${files}/documents`, `${files}/src/documents`);
    const extraMounts = [
      { hostPath: `${files}/src`, containerPath: '/src' },
      { hostPath: `${files}/volumes`, containerPath: this.#case.volumeRoot },
    ];
    const nodes = [{ role: 'control-plane', extraMounts }];
    writeFileSync(
      `${files}/kind.yaml`,
      JSON.stringify({ kind: 'Cluster', apiVersion: 'kind.x-k8s.io/v1alpha4', nodes }),
    );
    await mustRun('chown', ['-hR', `--reference=${user.home}`, files]);
    return `${files}/kind.yaml`;
  }

  async create(): Promise<void> {
    chmodSync(this.user.home, 0o755);
    await this.#owner.takeBuild();
    await this.run(...this.#case.create, `--config=${await this.#writeUserFiles()}`);
    await this.run('image', 'tag', 'busybox', 'app:1');
    await this.kubectl('dev', 'apply -f -', workload);
    await this.kubectl('dev', 'wait --for=condition=Ready --timeout=5m pod/app');
    await this.kubectl('dev', 'exec -i app -- tee /data/text /scratch/setuid-file', 'original');
    await this.kubectl('dev', 'exec app -- chmod 4777 /scratch/setuid-file');
    // One link resolves on the node, and the other on the host.
    for (const volume of ['/data', '/scratch']) {
      await this.kubectl('dev', `exec app -- ln -s /src ${this.files}/documents ${volume}`);
    }
  }

  /** A change of a file's content, owner or mode changes its ctime. The provisioned volume belongs to "dev". */
  userFiles(): Promise<string> {
    const listing = ['-type', 'd', '-printf', '%p %m %U\n', '-o', '-printf', '%p %C@\n'];
    return mustRun('find', [this.files, '-name', 'pvc-*', '-prune', '-o', ...listing]);
  }

  async contents(name: string): Promise<object> {
    const [volume, objects, images] = await Promise.all([
      this.kubectl(name, 'exec app -- cat /data/text'),
      this.kubectl(name, 'get pod,pvc,pv -o jsonpath={..metadata.uid}{..restartCount}'),
      this.run('image', 'list', '--all', `--name=${name}`, '--output=name'),
    ]);
    return { volume, objects, images };
  }

  async #deleteClaim(name: string): Promise<void> {
    await this.kubectl(name, 'delete pod/app pvc/data');
    expect(await poll(async () => (await this.kubectl(name, 'get pv -o name')) === '', 120_000, 500)).toBe(true);
  }

  async #rollBack(name: string): Promise<void> {
    await this.run('checkpoint', name);
    await this.kubectl(name, 'exec -i app -- tee /data/text', 'changed');
    await this.kubectl(name, 'apply -f -', staticVolume(`${this.#case.volumeRoot}/catalog`));
    await this.run('rollback', name);
    await this.run('checkpoint', name, '--delete=default');
  }

  async #removeWorker(name: string): Promise<void> {
    await this.run('start', name, '--workers=1');
    await this.run('shell', `--name=${name}`, 'w1-k8s', '--', 'ln', '-s', `${this.files}/documents`, '/srv');
    await this.run('start', name, '--workers=0');
  }

  async #resetKubeadm(name: string): Promise<void> {
    const onNode = (command: string): Promise<string> =>
      this.run('shell', `--name=${name}`, '--', ...command.split(' '));
    await onNode('mount --mkdir --bind /src /etc/kubernetes/tmp/src');
    await expect(onNode('kubeadm reset phase cleanup-node --cleanup-tmp-dir')).rejects.toThrow(/mounted|EBUSY/);
    await onNode('kubeadm reset phase cleanup-node');
  }

  /** Ends with the deletion of the cluster. */
  destructiveSteps(name: string): Readonly<Record<string, () => Promise<unknown>>> {
    return {
      rollback: () => this.#rollBack(name),
      'delete a claim': () => this.#deleteClaim(name),
      'image remove': () => this.run('image', 'remove', `--name=${name}`, 'app:1'),
      'image prune': () => this.run('image', 'prune', `--name=${name}`),
      ...(this.#case.hasKubeadm
        ? { 'kubeadm reset': () => this.#resetKubeadm(name) }
        : { 'remove a worker': () => this.#removeWorker(name) }),
      reset: () => this.run('reset', name, '--force'),
      prune: () => this.run('prune'),
      delete: () => this.run('delete', name, '--force'),
    };
  }
}

/** Returns the paths that a second user can open, if that user knows them. */
function reachableByOthers(paths: readonly string[]): readonly string[] {
  return paths.filter((file) => spawnSync('test', ['-r', file], { uid: 61_234, gid: 61_234, cwd: '/' }).status === 0);
}

async function checkPrivacy(clusters: Clusters): Promise<void> {
  const { home, stateDirectory } = clusters.user;
  const cache = `${home}/cache/coxswain`;
  const podFile = (await mustRun('find', [stateDirectory, '-name', 'setuid-file', '-print', '-quit'])).trim();
  expect(statSync(podFile).mode & 0o7777).toBe(0o4777);
  const paths = [podFile, cache, ...readdirSync(stateDirectory).map((name) => path.join(stateDirectory, name))];
  expect(reachableByOthers(paths)).toEqual([]);

  // The next command closes the directories of release 2.4.0.
  for (let directory = path.dirname(podFile); directory !== home; directory = path.dirname(directory)) {
    chmodSync(directory, statSync(directory).mode | 0o055);
  }
  for (const directory of [path.dirname(cache), cache]) chmodSync(directory, 0o755);
  expect(reachableByOthers(paths)).toEqual(expect.arrayContaining([podFile, cache]));
  await clusters.run('list');
  expect(reachableByOthers(paths)).toEqual([]);
}

async function checkSteps(clusters: Clusters, target: string, bystander: string): Promise<void> {
  const observe = async (): Promise<object> => ({
    files: await clusters.userFiles(),
    ...(await clusters.contents(bystander)),
  });
  const before = await observe();
  expect(before).toMatchObject({ volume: 'original', images: expect.stringContaining('app:1') as string });
  for (const [step, run] of Object.entries(clusters.destructiveSteps(target))) {
    await run();
    expect({ step, ...(await observe()) }).toEqual({ step, ...before });
  }
  expect(existsSync(clusters.directory(target))).toBe(false);
}

export function testDataSafety(safetyCase: SafetyCase): void {
  let clusters: Clusters;
  jest.setTimeout(timeoutMs);
  beforeAll(async () => {
    clusters = new Clusters(safetyCase);
    await clusters.create();
  });
  afterAll(() => clusters.user.remove());

  test('another user reaches neither the cluster nor the cache', () => checkPrivacy(clusters));

  if (!safetyCase.isRootless) {
    test('a pod with a user namespace runs below the closed directories', async () => {
      await clusters.kubectl('dev', 'run mapped --image=nginx --overrides={"spec":{"hostUsers":false}}');
      await clusters.kubectl('dev', 'wait --for=condition=Ready --timeout=2m pod/mapped');
      expect(await clusters.kubectl('dev', 'exec mapped -- cat /proc/self/uid_map')).toMatch(/\s65536\n/);
      await clusters.kubectl('dev', 'delete pod mapped');
    });
  }

  test.each([
    ['copy', 'dev'],
    ['dev', 'copy'],
  ])("the commands for %s leave %s and the host's files alone", async (target, bystander) => {
    await clusters.run('fork', 'dev', 'copy', `--mount=${clusters.files}/src:/src`);
    await checkSteps(clusters, target, bystander);
  });
}
