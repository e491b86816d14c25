/** The steps that end-to-end suites spend their time on. Each runs upstream's kubectl, and waits for its result. */
import path from 'node:path';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';

/** Steps by their names. Each depends on the earlier ones. */
export type Steps = Readonly<Record<string, () => Promise<unknown>>>;

const kubectl = path.join(import.meta.dirname, '../../../.cache/clients/kubectl');
const image = 'nginx:1.22.1';
const readinessProbe = { httpGet: { port: 80 } };

function podTemplate(name: string, container: object = {}, spec: object = {}): object {
  return {
    metadata: { name, labels: { app: name } },
    spec: { containers: [{ name: 'main', image, ...container }], ...spec },
  };
}

function listensAfter(seconds: number): object {
  return { readinessProbe, command: ['sh', '-c', `sleep ${seconds}; exec nginx -g "daemon off;"`] };
}

class TestNamespace {
  readonly #kubeconfig: string;
  readonly #name: string;
  constructor(kubeconfig: string, name: string) {
    this.#kubeconfig = kubeconfig;
    this.#name = name;
  }

  run(line: string, object?: object): Promise<string> {
    const args = [`--kubeconfig=${this.#kubeconfig}`, `--namespace=${this.#name}`, ...line.split(' ')];
    return mustRun(kubectl, args, object === undefined ? {} : { input: JSON.stringify(object) });
  }

  wait(line: string): Promise<string> {
    return this.run(`${line} --timeout=5m`);
  }

  async deploy(kind: string, name: string, replicas: number, container?: object, podSpec?: object): Promise<void> {
    const spec = {
      replicas,
      selector: { matchLabels: { app: name } },
      template: podTemplate(name, container, podSpec),
    };
    await this.run('create -f -', { apiVersion: 'apps/v1', kind, metadata: { name }, spec });
    await this.wait(`rollout status ${kind}/${name}`);
  }

  async runJob(command: string, limits: object, condition: 'Complete' | 'Failed'): Promise<void> {
    const spec = { ...limits, template: podTemplate('job', { command: [command] }, { restartPolicy: 'Never' }) };
    await this.run('create -f -', { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'job' }, spec });
    await this.wait(`wait --for=condition=${condition} job/job`);
  }
}

/** Prepares the ten steps in which a cluster reacts to changes. */
export async function prepareWork(kubeconfig: string, name: string): Promise<Steps> {
  const namespace = new TestNamespace(kubeconfig, name);
  await namespace.run(`create namespace ${name}`);
  const initContainers = ['a', 'b', 'c'].map((letter) => ({ name: letter, image, command: ['true'] }));
  return {
    'One pod': () => namespace.deploy('Deployment', 'one', 1),
    'A default probe': () => namespace.deploy('Deployment', 'probe', 1, { readinessProbe }),
    'A start of 0.5 s': () => namespace.deploy('Deployment', 'slow', 1, listensAfter(0.5)),
    'Three init containers': () => namespace.deploy('Deployment', 'init', 1, {}, { initContainers }),
    'A StatefulSet of three': () => namespace.deploy('StatefulSet', 'set', 3, { readinessProbe }),
    'A Job of five pods': () => namespace.runJob('true', { completions: 5 }, 'Complete'),
    '20 execs and logs': async () => {
      for (let count = 0; count < 10; count++) {
        await namespace.run('exec set-0 -- true');
        await namespace.run('logs set-0');
      }
    },
    '20 pods': () => namespace.deploy('Deployment', 'many', 20),
    'Their rollout': async () => {
      await namespace.run('rollout restart deployment/many');
      await namespace.wait('rollout status deployment/many');
    },
    'Deleting the namespace': () => namespace.wait(`delete namespace ${name}`),
  };
}

/** Prepares the four steps in which a cluster waits for a timer. */
export async function prepareWaits(kubeconfig: string, name: string): Promise<Steps> {
  const namespace = new TestNamespace(kubeconfig, name);
  await namespace.run(`create namespace ${name}`);
  await namespace.deploy('Deployment', 'sleeps', 1, { command: ['sleep', '3600'] });
  return {
    'A start of 3 s': () => namespace.deploy('Deployment', 'slow', 1, listensAfter(3)),
    'A Job that fails': () => namespace.runJob('false', { backoffLimit: 2 }, 'Failed'),
    'Three restarts': async () => {
      const pod = { apiVersion: 'v1', kind: 'Pod', ...podTemplate('crashes', { command: ['false'] }) };
      await namespace.run('create -f -', pod);
      await namespace.wait('wait --for=jsonpath={.status.containerStatuses[0].restartCount}=3 pod/crashes');
    },
    'Deleting a sleeping pod': () => namespace.wait(`delete namespace ${name}`),
  };
}
