// Random sequences of image commands. After each step, a new pod on a worker must agree with the model.
// SEED and STEPS select the sequence.
import { SeededRandom } from '../../../pkg/base/random.ts';
import { Developer } from './developer.ts';
import { modelNames, NameModel, registryPort } from './name-model.ts';

const seed = Number(process.env['SEED'] ?? 1);
const steps = Number(process.env['STEPS'] ?? 17);
jest.setTimeout(600_000 + steps * 60_000);

const developer = new Developer('user subordinate-ids');
let cluster = 'default';

beforeAll(async () => {
  // The user's network namespace has only the registry.
  await developer.createCluster(['--quick', '--workers=1', '--offline=false'], false);
  await developer.startRegistry(registryPort);
});
afterAll(() => developer.remove());

interface ProbeStatus {
  readonly name: string;
  readonly state: { readonly terminated?: { readonly message?: string } };
}

/** Returns the version that a new pod gets for each of the cluster's names. */
async function observedVersions(pod: string): Promise<ReadonlyMap<string, string | undefined>> {
  const listed = await developer.coxswain('image', 'list', `--name=${cluster}`, '--output=name');
  const names = modelNames.filter((name) => listed.split('\n').includes(name));
  const command = ['sh', '-c', 'cat /version > /dev/termination-log'];
  const containers = names.map((image, index) => ({ name: `c${index}`, image, imagePullPolicy: 'Never', command }));
  const overrides = JSON.stringify({ spec: { nodeName: 'w1-k8s', containers } });
  await developer.coxswain('kubectl', 'run', pod, '--image=none', '--restart=Never', `--overrides=${overrides}`);
  await developer.coxswain('kubectl', 'wait', `pod/${pod}`, '--for=jsonpath={.status.phase}=Succeeded', '--timeout=2m');
  const output = await developer.coxswain(
    'kubectl',
    'get',
    'pod',
    pod,
    '--output=jsonpath={.status.containerStatuses}',
  );
  const statuses = JSON.parse(output) as readonly ProbeStatus[];
  const version = (index: number): string | undefined =>
    statuses.find(({ name }) => name === `c${index}`)?.state.terminated?.message?.trim();
  return new Map(names.map((name, index) => [name, version(index)]));
}

test(`${steps} steps of seed ${seed}`, async () => {
  // The cluster is not offline, so it has no base image. The node's BusyBox is static.
  const context = developer.project({ Dockerfile: 'FROM scratch\nCOPY bin /bin\nCOPY version /' });
  await developer.shell(`cp -r ${context} context; mkdir context/bin; cd context/bin
    coxswain shell m-k8s -- cat /usr/bin/busybox > sh < /dev/null; chmod 755 sh; ln -s sh cat`);
  const model = new NameModel(new SeededRandom(seed));
  const history: string[] = [];
  for (let step = 1; step <= steps; step++) {
    const { kind, script } = model.next();
    history.push(script);
    try {
      await developer.shell(`cd context; ${script}`, cluster);
      if (kind === 'fork') {
        cluster += '-f';
        await developer.coxswain('kubectl', 'config', 'use-context', `coxswain-${cluster}`);
      }
      expect(await observedVersions(`probe-${step}`)).toEqual(model.inCluster);
    } catch (cause) {
      throw new Error(`failed after these steps:\n${history.join('\n')}`, { cause });
    }
  }
});
