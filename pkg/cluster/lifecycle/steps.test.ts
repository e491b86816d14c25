/** Fails or interrupts each step of each plan. Only the nodes and the content of snapshots are fakes. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { BringUpOptions } from '../bootstrap/bring-up.ts';
import { Progress } from '../contracts/progress.ts';
import { fakeBootstrap } from '../testing/fake-bootstrap.ts';
import { FakeNode } from '../testing/fake-node.ts';
import type { ClusterHost } from './cluster-host.ts';
import { LocalCluster } from './local-cluster.ts';
import { planCluster, type PlanName, type StepName } from './plan.ts';
import type { PlanExecutor, runPlan } from './run-plan.ts';

let root = '';
/** Called after each step has done its work. */
let afterStep = (_step: StepName): void => undefined;
const running = new Set<string>();

jest.mock('./run-plan.ts', () => {
  const actual = jest.requireActual<{ runPlan: typeof runPlan }>('./run-plan.ts');
  const observed: typeof runPlan = (plan, executor, signal) => {
    const entries = plan.steps.map((name) => [name, () => executor.steps[name]().then(() => afterStep(name))]);
    const steps = Object.fromEntries(entries) as PlanExecutor['steps'];
    return actual.runPlan(
      plan,
      { steps, close: () => executor.close(), deleteCluster: (cause) => executor.deleteCluster(cause) },
      signal,
    );
  };
  return { runPlan: observed };
});
jest.mock('../snapshot/check-saved-version.ts', () => ({ checkSavedVersion: () => Promise.resolve() }));
jest.mock('../snapshot/open-cluster.ts', () => ({
  readManifest: () => Promise.resolve({ machines: [{ name: 'm-k8s' }] }),
  openedManifest: () => Promise.resolve(undefined),
}));
jest.mock('./snapshots.ts', () => ({
  nodesToCopy: () => [],
  restoreCluster: ({ stateDirectory }: BringUpOptions) => Promise.resolve(Boolean(running.add(stateDirectory))),
  resetNodes: (_: unknown, halt: () => Promise<void>) => halt(),
  writeForkFile: ({ stateDirectory }: BringUpOptions) => {
    mkdirSync(path.join(stateDirectory, 'copy'));
    writeFileSync(path.join(stateDirectory, 'copy/fork.tar'), '');
    return Promise.resolve(path.join(stateDirectory, 'copy/fork.tar'));
  },
}));

beforeEach(() => {
  root = mkdtempSync(path.join(tmpdir(), 'plan-steps-'));
  afterStep = () => undefined;
  running.clear();
});
afterEach(() => rmSync(root, { recursive: true }));

function clusterIn(name: string, signal = new AbortController().signal): LocalCluster {
  const driverOf: ClusterHost['driverOf'] = (_, { stateDirectory }) => {
    const nodes = () => (running.has(stateDirectory) ? [new FakeNode('m-k8s', () => ({ code: 0 }))] : []);
    return {
      name: 'namespaces',
      nodes,
      up: () => Promise.resolve(running.add(stateDirectory)).then(nodes),
      halt: () => Promise.resolve(),
      down: () => Promise.resolve(void running.delete(stateDirectory)),
    };
  };
  const quiet = (): void => undefined;
  const bootstrapOf = fakeBootstrap(({ driver }) => driver.up('', quiet));
  const progress = new Progress(quiet, () => 0, false);
  const host = { deployDirectory: '', bundle: '', env: {}, driverOf, bootstrapOf, progress, signal, print: quiet };
  return new LocalCluster(path.join(root, name), host, { kubernetesVersion: '1.36' });
}

const commands: Record<PlanName, (cluster: LocalCluster, cleansUp: boolean) => Promise<unknown>> = {
  create: (cluster, cleansUp) => cluster.start({ cleansUp }),
  restore: (cluster, cleansUp) => cluster.start({ cleansUp, from: 'a.tar' }),
  fork: (cluster, cleansUp) => clusterIn('old').fork((spec, options) => cluster.start({ ...options, cleansUp }, spec)),
  start: (cluster, cleansUp) => cluster.start({ cleansUp }, { offline: true }),
  reset: (cluster) => cluster.reset(),
};

function stepsOf(name: PlanName): readonly StepName[] {
  const isNew = name !== 'start' && name !== 'reset';
  const request = { changes: { kubernetesVersion: '1.36' }, from: name === 'restore' ? 'a.tar' : undefined } as const;
  return planCluster(
    isNew ? undefined : { version: 1, spec: {}, isComplete: true },
    { ...request, action: name === 'fork' || name === 'reset' ? name : 'start' },
    { driver: 'namespaces', nodes: isNew ? 'none' : 'running', isHalfStopped: false, isOffline: false },
  ).steps;
}

/** After the last step, an interruption is too late to have an effect. */
const casesOf = (...names: readonly PlanName[]) =>
  names.flatMap((name) =>
    stepsOf(name).flatMap((step, index, all) =>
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
  expect([readdirSync(root, { recursive: true }), [...running]]).toEqual([before, [path.join(root, 'old')]]);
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
  const isRecorded = name === 'start' && ['complete record', 'change version'].includes(step);
  expect(cluster.record).toEqual(isRecorded ? { ...record, spec: { ...record?.spec, offline: true } } : record);
  expect([existsSync(cluster.stateDirectory), running.size]).toEqual([true, 1]);
});
