import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { loadKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { createServingChain } from '../../../pkg/base/pki/certificates.ts';
import type { CoxswainCommand } from './coxswain-command.ts';
import { loadProgram, run, untilSuccess, upstreamKubectl, type Command } from './programs.ts';
import type { Recorder, Work } from './recorder.ts';

export const defaultNamespace = '/api/v1/namespaces/default';
/** The program `load` in a pod of the rig. */
export const loadInPod = '/tools/load';

const nodeDirectories = { tools: '/var/lib/bench', logs: '/var/log/pods' };

export interface PodOptions {
  /** Waits until the pod has succeeded, instead of until it is ready. */
  readonly runsOnce?: boolean;
  /** Mounts this claim at /data. */
  readonly claim?: string;
}

/** A running cluster with one node, whose kubeconfig is in $KUBECONFIG. Files go to the working directory. */
export class Rig {
  readonly recorder: Recorder;
  readonly client: ApiClient;
  /** Undefined for upstream's components. */
  readonly coxswain: CoxswainCommand | undefined;
  constructor(recorder: Recorder, kubeconfig: string, coxswain?: CoxswainCommand) {
    const dependencies = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
    this.recorder = recorder;
    this.client = connectClient(loadKubeconfig(kubeconfig), dependencies);
    this.coxswain = coxswain;
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return run([...upstreamKubectl, ...args]);
  }

  /** Returns a field of an object, such as `service/server`. */
  field(object: string, jsonPath: string, namespace = 'default'): Promise<string> {
    return this.kubectl('get', object, `--namespace=${namespace}`, `--output=jsonpath={${jsonPath}}`);
  }

  inClientPod(...command: Command): Command {
    return [...upstreamKubectl, 'exec', 'client', '--', ...command];
  }

  /**
   * Measures a row with upstream's kubectl. On Coxswain, a second row compares the built-in kubectl with that. `tag`
   * differs between the two, for the names of what they create.
   */
  async withBothKubectls(
    id: string,
    title: string,
    use: (kubectl: Command, tag: string) => Promise<unknown>,
  ): Promise<void> {
    const { recorder, coxswain } = this;
    if (!recorder.selectsAnyOf(id)) return;
    await recorder.guarded(id, title, async () => {
      const seconds = await recorder.step(id, title, () => use(upstreamKubectl, 'upstream'));
      if (coxswain === undefined) return;
      const builtIn: Work = () => use(coxswain.command('kubectl'), 'built-in');
      const peer = { name: 'kubectl', work: () => Promise.resolve(seconds) };
      await recorder.row(`${id}-built-in`, `${title}, with the built-in kubectl`, builtIn, peer);
    });
  }

  async runPod(name: string, command: Command, { runsOnce = false, claim }: PodOptions = {}): Promise<void> {
    const volumes = [
      ...Object.entries(nodeDirectories).map(([volume, directory]) => ({
        name: volume,
        hostPath: { path: directory, type: 'DirectoryOrCreate' },
      })),
      ...(claim === undefined ? [] : [{ name: 'data', persistentVolumeClaim: { claimName: claim } }]),
    ];
    const volumeMounts = volumes.map((volume) => ({ name: volume.name, mountPath: `/${volume.name}` }));
    const spec = {
      containers: [{ name: 'main', image: 'busybox:latest', imagePullPolicy: 'IfNotPresent', command, volumeMounts }],
      volumes,
      restartPolicy: runsOnce ? 'Never' : 'Always',
      terminationGracePeriodSeconds: 0,
    };
    const pod = { metadata: { name, labels: { app: name } }, spec };
    // A new cluster rejects pods until the namespace has its ServiceAccount.
    await untilSuccess(() => this.client.raw('POST', `${defaultNamespace}/pods`, pod));
    const goal = runsOnce ? 'jsonpath={.status.phase}=Succeeded' : 'condition=Ready';
    await this.kubectl('wait', `--for=${goal}`, `pod/${name}`, '--timeout=2m');
  }

  /** Starts the pod `client`, and gives the node's pods the program `load`. */
  async startClient(): Promise<void> {
    await this.runPod('client', ['sleep', 'inf']);
    await this.kubectl('cp', loadProgram, `client:${path.dirname(loadInPod)}`);
  }

  /** Starts the pod and the Service `server`, after the client. */
  async startServer(): Promise<void> {
    const names = { commonName: 'server', dnsNames: ['server.default.svc'] };
    const { certPem, keyPem, caPem } = await createServingChain('bench', names, Date.now());
    await writeFile('ca.crt', caPem);
    await writeFile('server.pem', certPem + keyPem);
    await this.kubectl('cp', 'server.pem', 'client:/tools');
    await this.runPod('server', [loadInPod, 'serve', ':80', ':443', '/tools/server.pem', '/tools/server.pem']);
    const ports = [80, 443].map((port) => ({ name: `port-${port}`, port }));
    const spec = { type: 'NodePort', selector: { app: 'server' }, ports };
    await this.client.raw('POST', `${defaultNamespace}/services`, { metadata: { name: 'server' }, spec });
    await untilSuccess(() => run(this.inClientPod('wget', '-T2', '-qO-', 'http://server/')));
  }

  /** Returns the CA of the server's port 443, in Base64. */
  serverCaBundle(): Promise<string> {
    return readFile('ca.crt', 'base64');
  }
}
