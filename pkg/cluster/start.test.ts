/** Fails or interrupts each step of each plan. Only the back end and the content of snapshots are fakes. */
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { must } from '../base/assert.ts';
import { temporaryDirectory } from '../base/testing/temporary-directory.ts';
import type { stepRunner, StepRunner } from './host/step-runner.ts';
import { fakeBackend, quietHost } from './testing/fake-backend.ts';
import { LocalCluster } from './cluster.ts';
import type { Plan } from './plan.ts';

const stepNames = [
  'checkSettings',
  'recordSettings',
  'startNodes',
  'publishPorts',
  'provideIngressCa',
  'completeRecord',
  'changeVersion',
] as const;

type PlanName = Plan['name'];
type StepName = (typeof stepNames)[number];

let root = '';
/** Called after each step has done its work. */
let afterStep = (_step: StepName): void => undefined;
const running = new Map<string, 'running' | 'stopped'>();

function observedRunner(runStep: StepRunner): StepRunner {
  const remainingNames = [...stepNames];
  return (step) =>
    runStep(async () => {
      const result = await step();
      afterStep(must(remainingNames.shift(), 'this test names every step'));
      return result;
    });
}

jest.mock('./host/step-runner.ts', () => {
  const actual = jest.requireActual<{ stepRunner: typeof stepRunner }>('./host/step-runner.ts');
  return {
    stepRunner: (directory: string, signal?: AbortSignal) => observedRunner(actual.stepRunner(directory, signal)),
  };
});
jest.mock('./saved/open-cluster.ts', () => ({
  readManifest: () => Promise.resolve({ nodes: [{ name: 'm-k8s' }] }),
  openedManifest: () => Promise.resolve(undefined),
}));

beforeEach(() => {
  root = temporaryDirectory('plan-steps-');
  afterStep = () => undefined;
  running.clear();
});

function clusterIn(name: string, signal = new AbortController().signal): LocalCluster {
  const host = quietHost((context) => fakeBackend(context, running), { signal });
  return new LocalCluster(path.join(root, name), host, { kubernetesVersion: '1.36' });
}

const commands: Record<PlanName, (cluster: LocalCluster, cleansUp: boolean) => Promise<unknown>> = {
  create: (cluster, cleansUp) => cluster.start({ cleansUp }),
  restore: (cluster, cleansUp) => cluster.start({ cleansUp, from: 'a.tar' }),
  fork: (cluster, cleansUp) => clusterIn('old').fork((spec, options) => cluster.start({ ...options, cleansUp }, spec)),
  start: (cluster, cleansUp) => cluster.start({ cleansUp }, { offline: true }),
  reset: (cluster) => cluster.reset(),
};

/** After the last step, an interruption is too late to have an effect. */
const casesOf = (...names: readonly PlanName[]) =>
  names.flatMap((name) =>
    stepNames.flatMap((step, index, all) =>
      ['failure', ...(index < all.length - 1 ? ['interruption'] : [])].map((fault) => [name, fault, step] as const),
    ),
  );

/** Runs a command with a fault, and checks that no later step runs. */
async function runWithFault(name: PlanName, fault: string, step: StepName, target: string, cleansUp: boolean) {
  const [controller, error, done] = [new AbortController(), new Error(fault), [] as StepName[]];
  afterStep = (each) => {
    done.push(each);
    if (each === step && fault === 'failure') throw error;
    if (each === step) controller.abort(error);
  };
  await expect(commands[name](clusterIn(target, controller.signal), cleansUp)).rejects.toBe(error);
  expect(done.at(-1)).toBe(step);
  afterStep = () => undefined;
}

test.each(casesOf('create', 'restore', 'fork'))('%s leaves nothing after a %s at "%s"', async (name, fault, step) => {
  await clusterIn('old').start();
  const before = readdirSync(root, { recursive: true });
  await runWithFault(name, fault, step, 'new', true);
  expect([readdirSync(root, { recursive: true }), [...running.keys()]]).toEqual([before, [path.join(root, 'old')]]);
});

test.each(casesOf('create', 'restore'))('a retained %s resumes after a %s at "%s"', async (name, fault, step) => {
  await runWithFault(name, fault, step, 'new', false);
  // A node never exists without a record, by which "delete" finds it.
  expect(running.size === 0 || clusterIn('new').record !== undefined).toBe(true);
  await commands[name](clusterIn('new'), false);
  expect(clusterIn('new').record?.isComplete).toBe(true);
});

test.each(casesOf('start', 'reset'))('%s keeps the cluster after a %s at "%s"', async (name, fault, step) => {
  const cluster = clusterIn('old');
  await cluster.start();
  const { record } = cluster;
  await runWithFault(name, fault, step, 'old', true);
  const isRecorded = name === 'start' && ['completeRecord', 'changeVersion'].includes(step);
  const changed = { ...record, followsOfflineVariable: false, spec: { ...record?.spec, offline: true } };
  expect(cluster.record).toEqual(isRecorded ? changed : record);
  expect([existsSync(cluster.stateDirectory), running.size]).toEqual([true, 1]);
});

test('a start fails if the cluster cannot get its CA', async () => {
  const installIngressCa = () => Promise.reject(new Error('denied'));
  const host = { ...quietHost((context) => fakeBackend(context, running)), installIngressCa };
  const cluster = new LocalCluster(path.join(root, 'new'), host, { kubernetesVersion: '1.36' });
  await expect(cluster.start()).rejects.toThrow('denied');
});
