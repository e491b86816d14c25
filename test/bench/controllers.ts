import { freePorts } from '../../pkg/base/testing/free-ports.ts';
import { until as poll } from '../../pkg/base/testing/until.ts';
import { cell, endProgram, many, openRig, request, startProgram, usage, type ApiRig, type Usage } from './api-rig.ts';
import { median } from '../support/median.ts';

/**
 * Measures how quickly kube-controller-manager handles a burst of work, without nodes. KUBE_CONTROLLER_MANAGER_BIN runs
 * another binary against the same API server. The result is the median of BENCH_ROUNDS (3) rounds.
 * BENCH_CONTROLLERS_LOG names a file for the logs.
 */

const binary = process.env['KUBE_CONTROLLER_MANAGER_BIN'];
const rounds = Number(process.env['BENCH_ROUNDS'] ?? 3);
const sizes = { replicas: 1000, objects: 5000, deployments: 100, podsOfEach: 5 } as const;
const patienceMs = 300_000;
const write = (text: string): void => {
  process.stdout.write(text);
};

/** Waits for work to be done, and returns how long it took, in seconds. */
async function until(what: string, isDone: () => Promise<boolean>): Promise<number> {
  const startMs = performance.now();
  await poll(what, isDone, { timeoutMs: patienceMs, intervalMs: 25 });
  return (performance.now() - startMs) / 1000;
}

const podTemplate = (labels: object, version: string): object => ({
  metadata: { labels, annotations: { version } },
  spec: { containers: [{ name: 'c', image: 'i' }] },
});

interface Row {
  readonly what: string;
  /** Creates the workload and returns how long the controllers took. */
  readonly run: (rig: ApiRig, namespace: string) => Promise<number>;
}

async function fillReplicaSet({ connection }: ApiRig, namespace: string): Promise<number> {
  const where = `/apis/apps/v1/namespaces/${namespace}/replicasets`;
  const labels = { app: 'many' };
  const spec = { replicas: sizes.replicas, selector: { matchLabels: labels }, template: podTemplate(labels, '1') };
  await request(connection, 'POST', where, { metadata: { name: 'many' }, spec });
  return until('the ReplicaSet', async () => {
    const { status } = JSON.parse(await request(connection, 'GET', `${where}/many`)) as {
      readonly status: { readonly replicas?: number };
    };
    return status.replicas === sizes.replicas;
  });
}

async function emptyNamespace({ connection }: ApiRig, namespace: string): Promise<number> {
  const core = `/api/v1/namespaces/${namespace}`;
  await many(sizes.objects, (n) => {
    const metadata = { name: `o${n}` };
    if (n % 5 === 0)
      return request(connection, 'POST', `${core}/pods`, {
        metadata,
        spec: { containers: [{ name: 'c', image: 'i' }] },
      });
    return n % 2 === 0
      ? request(connection, 'POST', `${core}/configmaps`, { metadata, data: { key: 'value' } })
      : request(connection, 'POST', `${core}/secrets`, { metadata, stringData: { key: 'value' } });
  });
  await request(connection, 'DELETE', core);
  return until('the namespace', async () => (await connection.request({ path: core })).status === 404);
}

/** Marks each new pod ready, in place of the kubelets. */
async function readyPods({ connect, connection }: ApiRig, namespace: string): Promise<() => void> {
  const own = connect();
  const path = `/api/v1/namespaces/${namespace}/pods`;
  const body = { status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] } };
  let rest = '';
  await own.watch(
    `${path}?watch=1`,
    (chunk) => {
      const lines = (rest + chunk.toString()).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) {
        const { type, object } = JSON.parse(line) as {
          readonly type: string;
          readonly object: { readonly metadata: { readonly name: string } };
        };
        // A pod that was deleted in the meantime returns 404.
        if (type === 'ADDED')
          request(
            connection,
            'PATCH',
            `${path}/${object.metadata.name}/status`,
            body,
            'application/merge-patch+json',
          ).catch(() => undefined);
      }
    },
    'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1',
  );
  return () => own.close();
}

async function rollDeployments(rig: ApiRig, namespace: string): Promise<number> {
  const { connection } = rig;
  const where = `/apis/apps/v1/namespaces/${namespace}/deployments`;
  const stop = await readyPods(rig, namespace);
  const isRolled = async (): Promise<boolean> => {
    const { items } = JSON.parse(await request(connection, 'GET', where)) as {
      readonly items: readonly {
        readonly metadata: { readonly generation: number };
        readonly status: Readonly<Record<string, number | undefined>>;
      }[];
    };
    return items.every(
      ({ metadata, status }) =>
        status['observedGeneration'] === metadata.generation &&
        status['replicas'] === sizes.podsOfEach &&
        status['updatedReplicas'] === sizes.podsOfEach &&
        status['availableReplicas'] === sizes.podsOfEach,
    );
  };
  try {
    await many(sizes.deployments, (n) => {
      const labels = { app: `d${n}` };
      const template = podTemplate(labels, '1');
      const spec = { replicas: sizes.podsOfEach, selector: { matchLabels: labels }, template };
      return request(connection, 'POST', where, { metadata: { name: `d${n}` }, spec });
    });
    await until('the Deployments', isRolled);
    const change = { spec: { template: { metadata: { annotations: { version: '2' } } } } };
    await many(sizes.deployments, (n) =>
      request(connection, 'PATCH', `${where}/d${n}`, change, 'application/merge-patch+json'),
    );
    return await until('the rollouts', isRolled);
  } finally {
    stop();
  }
}

/** V8 optimizes the server during its first few thousand requests, which would penalize the first binary measured. */
async function warmUp({ connection }: ApiRig): Promise<void> {
  const where = '/api/v1/namespaces/default/pods';
  const spec = { containers: [{ name: 'c', image: 'i' }] };
  await many(5000, (n) => request(connection, 'POST', where, { metadata: { name: `p${n}` }, spec }));
  await request(connection, 'DELETE', `${where}?gracePeriodSeconds=0`);
}

const rows: readonly Row[] = [
  { what: `a ReplicaSet of ${sizes.replicas} pods`, run: fillReplicaSet },
  { what: `a namespace of ${sizes.objects} objects deleted`, run: emptyNamespace },
  { what: `${sizes.deployments} Deployments of ${sizes.podsOfEach} rolled at once`, run: rollDeployments },
];

interface Measurement extends Usage {
  readonly seconds: number;
}

/** Measures all workloads with one binary. */
async function measure(rig: ApiRig, theirs: string | undefined, round: number): Promise<readonly Measurement[]> {
  const { connection, credentials, dir } = rig;
  const [port = 0] = await freePorts(1);
  const child = startProgram(rig, 'kube-controller-manager', {
    flags: [
      `--kubeconfig=${credentials.adminKubeconfig}`,
      '--leader-elect=false',
      `--secure-port=${port}`,
      '--bind-address=127.0.0.1',
      `--root-ca-file=${credentials.caFile}`,
      `--service-account-private-key-file=${credentials.serviceAccountKeyFile}`,
    ],
    theirs,
    // Disables upstream's client-side rate limit, which ours does not have.
    theirFlags: ['--kube-api-qps=5000', '--kube-api-burst=5000', `--cert-dir=${dir}`],
    logFile: process.env['BENCH_CONTROLLERS_LOG'],
  });
  const done: Measurement[] = [];
  try {
    for (const [index, { run }] of rows.entries()) {
      const namespace = `${theirs === undefined ? 'ours' : 'theirs'}-${round}-${index}`;
      await request(connection, 'POST', '/api/v1/namespaces', { metadata: { name: namespace } });
      // The default service account shows that the controllers have seen the namespace.
      const account = `/api/v1/namespaces/${namespace}/serviceaccounts/default`;
      await until('the service account', async () => (await connection.request({ path: account })).status === 200);
      const before = usage(child).cpuSeconds;
      const seconds = await run(rig, namespace);
      const { cpuSeconds, residentMb } = usage(child);
      done.push({ seconds, cpuSeconds: cpuSeconds - before, residentMb });
      const path = `/api/v1/namespaces/${namespace}`;
      if ((await connection.request({ method: 'DELETE', path })).status < 300)
        await until('the end of it', async () => (await connection.request({ path })).status === 404);
    }
    return done;
  } finally {
    await endProgram(child);
  }
}

function middle(all: readonly (readonly Measurement[])[], row: number, of: keyof Measurement): number {
  return median(all.map((one) => one[row]?.[of] ?? 0));
}

async function main(): Promise<void> {
  const rig = await openRig('controllers');
  try {
    await warmUp(rig);
    const ours: (readonly Measurement[])[] = [];
    const theirs: (readonly Measurement[])[] = [];
    for (let round = 0; round < rounds; round++) {
      ours.push(await measure(rig, undefined, round));
      if (binary !== undefined) theirs.push(await measure(rig, binary, round));
      write('.');
    }
    const width = binary === undefined ? 10 : 20;
    const header = ['time, s', 'CPU, s', 'RSS, MB'].map((name) => name.padStart(width));
    write(`\n${(binary === undefined ? '' : 'ours/KUBE_CONTROLLER_MANAGER_BIN ratio').padEnd(42)}${header.join('')}\n`);
    for (const [row, { what }] of rows.entries()) {
      const columns = (['seconds', 'cpuSeconds', 'residentMb'] as const).map((of) =>
        cell(
          middle(ours, row, of),
          binary === undefined ? undefined : middle(theirs, row, of),
          of === 'residentMb' ? 0 : 2,
          10,
        ),
      );
      write(`${what.padEnd(42)}${columns.join('')}\n`);
    }
  } finally {
    await rig.close();
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`${err instanceof Error ? (err.stack ?? err.message) : String(err)}\n`);
  process.exitCode = 1;
});
