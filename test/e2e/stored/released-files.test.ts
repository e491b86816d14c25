/** The files that releases from b1412221 on wrote, opened with the commands that their users run. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { repository } from '../../repository/docs/code-blocks.ts';

jest.setTimeout(600_000);

const samples = path.join(repository, 'test/repository/releases/stores/b1412221');
const root = temporaryDirectory('released-');
const env = { XDG_STATE_HOME: root, KUBECONFIG: path.join(root, 'kubeconfig'), SAMPLES: samples };

async function run(commands: string): Promise<string> {
  const script = `cd "$XDG_STATE_HOME"; coxswain() { node "$0/dist/coxswain/start.cjs" "$@"; }\n${commands}`;
  const { code, stdout, stderr } = await runCommand('bash', ['-euo', 'pipefail', '-c', script, repository], { env });
  if (code !== 0) throw new Error(`${commands} exited with ${code}: ${stdout}${stderr}`);
  return stdout;
}

const nodeSettings = (): Promise<string> =>
  run('coxswain kubectl get nodes -o jsonpath="{..nodeInfo.kubeletVersion} {..capacity.pods}"');

/** Returns the text, the owner and the mode of the file in the sample's volume. */
function readNote(): Promise<string> {
  const commands = 'cat /data/note.txt; stat -c "%u:%g %a" /data/note.txt';
  return run(`coxswain kubectl -n sample exec deploy/web -- sh -c '${commands}'`);
}

async function expectSavedNote(): Promise<void> {
  expect(await readNote()).toMatch(/^written before the save\s*1000:2000 640\n$/);
}

afterEach(() => run('coxswain delete --all'));

test('a snapshot of format 3 keeps its version, flags, objects and volumes', async () => {
  await run('coxswain create --from "$SAMPLES/quick-cluster-1.37.tar"');
  expect(await nodeSettings()).toMatch(/^v1\.37\.\S+ 50$/);
  expect(await run('coxswain kubectl get devicetaintrule sample -o jsonpath={.spec.taint.key}')).toBe(
    'example.com/broken',
  );
  await expectSavedNote();
});

test('a snapshot of format 5 keeps its version and volumes', async () => {
  await run('coxswain create --from "$SAMPLES/../2211768a/cluster.tar"');
  expect(await nodeSettings()).toMatch(/^v1\.38\.\S+ v1\.38\./);
  await expectSavedNote();
});

test('a saved all-in-one cluster gets an ordinary control plane, and keeps its volumes and flags', async () => {
  await run('coxswain create --from "$SAMPLES/../792c2856/all-in-one.tar"');
  await expectSavedNote();
  const pods = 'coxswain kubectl -n kube-system get pods';
  expect(await run(`${pods} -l tier=control-plane -o jsonpath='{.items[*].spec.containers[*].command[0]}'`)).toBe(
    'etcd kube-apiserver kube-controller-manager kube-scheduler',
  );
  expect(await run(`${pods} -l component=kube-scheduler -o jsonpath='{..command}'`)).toContain('--v=2');
  expect(await run('coxswain kubectl -n kube-system get configmap kubeadm-config -o yaml')).not.toContain('AllInOne');
});

test.each([
  ['cluster.tar', ['checkpoint-cluster', 'm-k8s', 'w1-k8s']],
  ['quick-cluster.tar', ['checkpoint-quick-cluster', 'm-k8s']],
])('%s of release 2.5.0 keeps its fast timers, volumes and checkpoint', async (file, [prefix, ...nodes]) => {
  await run(`coxswain create --from "$SAMPLES/../792c2856/${file}"`);
  expect(await run('coxswain status')).toMatch(/fast timers/i);
  await expectSavedNote();
  await expectRollbackToSample(`$SAMPLES/../792c2856/${prefix}`, nodes);
});

test.each([
  ['cluster', ['m-k8s', 'w1-k8s']],
  ['quick-cluster', ['m-k8s']],
])('the %s of release 3.0.0 keeps its volumes and checkpoint, and starts with its record', async (sample, nodes) => {
  const directory = '$SAMPLES/../456152e0';
  await run(`coxswain create sample --from "${directory}/${sample}.tar"`);
  await expectSavedNote();
  await expectRollbackToSample(`${directory}/checkpoint-${sample}`, nodes);
  await expectStartWithRecord(`${directory}/coxswain-${sample}.json`, nodes);
});

test.each([
  ['cluster', ['m-k8s', 'w1-k8s']],
  ['quick-cluster', ['m-k8s']],
])("the %s of release 4.0.0 also keeps a container's own files in its checkpoint", async (sample, nodes) => {
  const directory = '$SAMPLES/../ece46db3';
  await run(`coxswain create sample --from "${directory}/${sample}.tar"`);
  await expectSavedNote();
  await expectRollbackToSample(`${directory}/checkpoint-${sample}`, nodes);
  const files = await run('coxswain kubectl -n sample exec deploy/web -- cat /own.txt /dev/shm/memory.txt');
  expect(files).toBe('written before the checkpoint\n'.repeat(2));
  await expectStartWithRecord(`${directory}/coxswain-${sample}.json`, nodes);
});

test("a container's file of release 4.0.0 becomes a quick cluster with its volume", async () => {
  await run('coxswain create --from "$SAMPLES/../ece46db3/container.tar"');
  await expectSavedNote();
});

async function expectStartWithRecord(record: string, nodes: readonly string[]): Promise<void> {
  await run(`coxswain stop sample
    sed "s|/home/user|$PWD|" "${record}" > coxswain/clusters/sample/coxswain-cluster.json
    coxswain start sample`);
  expect(await run('coxswain list')).toMatch(new RegExp(`sample +Running +${nodes.length}/${nodes.length} .*1\\.38`));
}

test('a v1alpha1 configuration creates its cluster', async () => {
  await run('coxswain create --config "$SAMPLES/cluster-config.yaml"');
  expect(await run('coxswain list')).toMatch(/sample +Running +1\/1/);
  expect(await nodeSettings()).toMatch(/^v1\.37\.\S+ 50$/);
});

// A record applies only while its nodes exist, so it replaces the record of a stopped cluster of the same size.
test.each([
  ['coxswain-cluster.json', '--quick --kubernetes-version=1.37', /old +Running +1\/1 .*:22492 +1\.37/],
  ['coxswain-cluster-kubeadm.json', '--workers=1 --kubernetes-version=1.36', /old +Running +2\/2 .*:23378 +1\.36/],
])('a cluster starts with the record %s', async (record, flags, row) => {
  await run(`mkdir -p src; coxswain create old ${flags}; coxswain stop old
    sed "s|/home/user|$PWD|" "$SAMPLES/${record}" > coxswain/clusters/old/coxswain-cluster.json
    coxswain start old`);
  expect(await run('coxswain list')).toMatch(row);
});

describe.each(['e91122d6', 'dfcad222'])('release %s', (release) => {
  const directory = `$SAMPLES/../${release}`;

  test.each([
    ['cluster.tar', /^v1\.36\.\S+ v1\.36\./],
    ['kind-cluster-1.34.tar', /^v1\.34\.\S+ 50$/],
    ['quick-cluster-1.35.tar', /^v1\.35\./],
  ])('%s keeps its version, settings and volumes', async (file, settings) => {
    await run(`coxswain create sample --from "${directory}/${file}"`);
    expect(await nodeSettings()).toMatch(settings);
    await expectSavedNote();
  });
});

describe.each([
  ['b3a5255f', { kubeadm: '10.100.191.160', kind: '10.96.56.11', quick: '10.200.2.225' }],
  ['1159e398', { kubeadm: '10.99.137.102', kind: '10.96.98.167', quick: '10.200.8.0' }],
])('release %s', (release, serviceIps) => {
  const restore = (file: string): Promise<string> =>
    run(`coxswain create sample --from "$SAMPLES/../${release}/${file}"`);
  const kubectl = (args: string): Promise<string> => run(`coxswain kubectl -n sample ${args}`);
  const get = (objects: string, fields: string): Promise<string> => kubectl(`get ${objects} -o jsonpath='${fields}'`);

  /** Returns the name, first address, version and readiness of each node. */
  async function nodeRows(): Promise<readonly string[]> {
    const fields = [
      '{.metadata.name}',
      '{.status.addresses[0].address}',
      '{.status.nodeInfo.kubeletVersion}',
      'Ready={.status.conditions[?(@.type=="Ready")].status}',
    ];
    return (await get('nodes', `{range .items[*]}${fields.join(' ')}{"\\n"}{end}`)).trim().split('\n');
  }

  async function expectSampleObjects(clusterIp: string): Promise<void> {
    await expectSavedNote();
    expect(await get('service web', '{.spec.clusterIP}')).toBe(clusterIp);
    expect(await get('pvc data', '{.status.phase}')).toBe('Bound');
    expect(await get('configmap settings', '{.data.greeting} {.data.answer} {.binaryData.bytes}')).toBe(
      'Grüße, 안녕 42 /u3+7QAB/w==',
    );
    // kube-proxy learns of a ready pod a moment after the API server.
    const request = 'for attempt in $(seq 30); do wget -qO- -T 2 http://web/note.txt && exit; sleep 1; done; exit 1';
    expect(await kubectl(`exec deploy/web -- sh -c '${request}'`)).toMatch(/^written before the save\s*$/);
  }

  test("cluster.tar keeps its nodes, objects, volumes, kubeadm's files and a loaded image", async () => {
    await restore('cluster.tar');
    expect(await nodeRows()).toEqual([
      'm-k8s 192.168.213.10 v1.38.0 Ready=True',
      'w1-k8s 192.168.213.101 v1.38.0 Ready=True',
    ]);
    await expectSampleObjects(serviceIps.kubeadm);
    expect(await run('coxswain kubectl -n kube-system get pods -l component=etcd -o name')).toBe('pod/etcd-m-k8s\n');
    expect(await get('deploy tiny', '{..containers[0].image} {..containers[0].imagePullPolicy}')).toBe('tiny:1 Never');
    expect(await kubectl('logs deploy/tiny')).toBe('loaded before the save\n');
    expect(await run('coxswain image list')).toMatch(/tiny:1 +1be60b1749e5 +10\.8 kB +restored +all$/m);
    for (const node of ['m-k8s', 'w1-k8s']) {
      expect(await run(`coxswain shell ${node} -- ls /etc/kubernetes/generated`)).toContain('config.yaml.orig');
      expect(await run(`coxswain shell ${node} -- cat /var/lib/kubelet/emulated-version`)).toContain('1.38');
    }
    if (release === '1159e398') {
      expect(await get('node w1-k8s', '{.status.capacity.pods}')).toBe('42');
      expect(await run('coxswain shell w1-k8s -- systemctl is-active sample')).toBe('active\n');
    }
  });

  test("kind-cluster-1.34.tar keeps its objects, volumes, both IP families and kind's settings", async () => {
    await restore('kind-cluster-1.34.tar');
    expect(await nodeRows()).toEqual(['sample-control-plane 192.168.213.10 v1.34.3 Ready=True']);
    await expectSampleObjects(serviceIps.kind);
    expect(await get('nodes', '{..spec.podCIDRs[*]}')).toBe('10.244.0.0/24 fd00:10:244::/64');
    expect(await get('nodes', '{..capacity.pods}')).toBe('50');
    expect(await get('nodes', '{..labels.ingress-ready}')).toBe('true');
    expect(await get('storageclass standard', '{.provisioner}')).toBe('rancher.io/local-path');
  });

  test('quick-cluster-1.35.tar keeps its objects, volumes and Service range', async () => {
    await restore('quick-cluster-1.35.tar');
    expect(await nodeRows()).toEqual(['m-k8s 192.168.213.10 v1.35.6 Ready=True']);
    await expectSampleObjects(serviceIps.quick);
    expect(await get('servicecidr kubernetes', '{.spec.cidrs[*]}')).toBe('10.200.0.0/20');
  });
});

/** A saved cluster has no checkpoints, so this copies the sample's checkpoint to the nodes first. */
async function expectRollbackToSample(archivePrefix: string, nodes: readonly string[]): Promise<void> {
  for (const node of nodes) {
    await run(`coxswain shell ${node} -- tar -C /var/lib --numeric-owner -xzf - < "${archivePrefix}-${node}.tgz"`);
  }
  await run('coxswain rollback --to=sample');
  expect(await readNote()).toBe('written before the checkpoint\n1000:2000 640\n');
  expect(await run('coxswain kubectl -n sample get configmaps')).not.toContain('after-checkpoint');
}

/** Writes the file /marker in the sample's container, and rolls back once more. Returns the names in its root. */
async function listRootAfterRollback(): Promise<string> {
  const podIp = (): Promise<string> => run('coxswain kubectl -n sample get pods -l app=web -o jsonpath={..podIP}');
  const before = await podIp();
  await run('coxswain kubectl -n sample exec deploy/web -- touch /marker; coxswain rollback --to=sample');
  expect(await podIp()).toBe(before);
  return run('coxswain kubectl -n sample exec deploy/web -- ls /');
}

test.each([
  ['quick-cluster-1.35.tar', 'checkpoint-quick', ['m-k8s']],
  ['cluster.tar', 'checkpoint', ['m-k8s', 'w1-k8s']],
])('a checkpoint of format 1 rolls back the cluster of %s, and keeps its pods running', async (file, prefix, nodes) => {
  const directory = '$SAMPLES/../1159e398';
  await run(`coxswain create --from "${directory}/${file}"`);
  await expectRollbackToSample(`${directory}/${prefix}`, nodes);
  expect(await listRootAfterRollback()).toContain('marker');
});

test.each([
  ['quick-cluster.tar', 'checkpoint-quick'],
  ['cluster.tar', 'checkpoint'],
])('%s of format 6 keeps its fast timers, and its checkpoint of format 2 restarts pods', async (file, prefix) => {
  const directory = '$SAMPLES/../b607fe81';
  await run(`coxswain create --from "${directory}/${file}"`);
  expect(await run('coxswain status')).toMatch(/fast timers/i);
  await expectSavedNote();
  await expectRollbackToSample(`${directory}/${prefix}`, ['m-k8s']);
  expect(await listRootAfterRollback()).not.toContain('marker');
});

describe.each(['e91122d6', 'dfcad222', 'b3a5255f', '1159e398'])('the settings of release %s', (release) => {
  const directory = `$SAMPLES/../${release}`;

  test.each([
    ['create --config', 'cluster-config.yaml', 'coxswain-cluster.json', /sample +Running +2\/2/],
    ['kind create cluster --config', 'kind-config.yaml', 'coxswain-cluster-kind.json', /sample +Running +1\/1 .*1\.34/],
  ])('"%s %s" creates a cluster, which then starts with the record %s', async (command, config, record, row) => {
    await run(`coxswain ${command} "${directory}/${config}"; coxswain stop --force sample
      sed "s|/home/user|$PWD|" "${directory}/${record}" > coxswain/clusters/sample/coxswain-cluster.json
      coxswain start sample`);
    expect(await run('coxswain list')).toMatch(row);
  });

  test('a quick cluster starts with its record', async () => {
    await run(`coxswain create sample --quick --kubernetes-version 1.35 --service-cidr 10.200.0.0/20
      coxswain stop --force sample
      sed "s|/home/user|$PWD|" "${directory}/coxswain-cluster-quick.json" > coxswain/clusters/sample/coxswain-cluster.json
      coxswain start sample`);
    expect(await run('coxswain list')).toMatch(/sample +Running +1\/1 .*1\.35/);
  });
});

test("check-operator's command line gives a report with the same fields and plans", async () => {
  const output = await run(`cp -r "$SAMPLES/check-operator/." .
    mkdir -p bin; printf '#!/bin/sh\\nexec node "%s" kubectl "$@"\\n' "$0/dist/coxswain/start.cjs" > bin/kubectl
    chmod +x bin/kubectl; PATH=$PWD/bin:$PATH
    coxswain check-operator --steps steps --faults crash --jobs 1 --confirm-time 8s -o json -- sh operator.sh ||
      [ $? = 1 ]`);
  const [seconds, plansPerMinute, notes] = [expect.any(Number), expect.any(Number), expect.any(Array)] as unknown[];
  for (const release of ['b1412221', 'e91122d6', 'dfcad222']) {
    const file = path.join(samples, '..', release, 'check-operator/report.json');
    // The reports repeat their command line, in which this flag had its former name.
    const released = JSON.parse(
      readFileSync(file, 'utf8').replaceAll('--confirm-patience', '--confirm-time'),
    ) as object;
    expect(JSON.parse(output)).toMatchObject({ ...released, seconds, plansPerMinute, notes });
  }
});
