/**
 * The exercises of CKA and CKS courses, one after another on one cluster without root. Some faults appear only after
 * another exercise, so `SEED` selects the order.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { OrdinaryUser } from '../../support/ordinary-user.ts';
import { TestCluster } from '../../support/test-cluster.ts';

jest.setTimeout(900_000);

const seed = Number(process.env['SEED'] ?? 1);
const controlPlane = 'm-k8s';
const nodes = [controlPlane, 'w1-k8s'];
const cluster = new TestCluster({ user: new OrdinaryUser() });
let unfinishedTask: string | undefined;

function shuffledTasks(): readonly string[] {
  const random = new SeededRandom(seed);
  return readdirSync(path.join(__dirname, 'tasks'))
    .sort()
    .map((file) => ({ task: path.basename(file, '.sh'), rank: random.next() }))
    .sort((first, second) => first.rank - second.rank)
    .map(({ task }) => task);
}

/** Runs these files as one script. It is not on a command line, where `pgrep` would find it. */
function runScript(node: string, ...files: readonly string[]): Promise<string> {
  const script = files.map((file) => readFileSync(path.join(__dirname, file), 'utf8')).join('');
  return cluster.coxswain(['shell', node, '--', 'bash', '-c', 'eval "$(cat)"'], script);
}

async function expectHealthyCluster(): Promise<void> {
  const polling = { timeoutMs: 300_000, intervalMs: 3_000, retriesErrors: true };
  await until('a healthy cluster', () => runScript(controlPlane, 'check-cluster.sh'), polling);
  for (const node of nodes) {
    await until(`no orphans on ${node}`, () => runScript(node, 'check-processes.sh'), polling);
  }
}

/** After a failure, each further task would only wait for its timeout. */
async function exercise(task: string, perform: () => Promise<unknown>): Promise<void> {
  expect(unfinishedTask).toBeUndefined();
  unfinishedTask = task;
  await perform();
  await expectHealthyCluster();
  unfinishedTask = undefined;
}

beforeAll(async () => {
  await cluster.create('--workers=1', '--disable=ingress,metrics-server,volume-snapshots');
  await expectHealthyCluster();
});
afterAll(() => cluster.remove());

describe(`with SEED=${seed}`, () => {
  // The last restart follows every edit of a manifest, whatever the order.
  test.each([...shuffledTasks(), 'restart-containerd'])('%s', (task) =>
    exercise(task, () => runScript(controlPlane, 'prelude.sh', `tasks/${task}.sh`)),
  );

  test('the cluster starts again with all these changes', () =>
    exercise('restart', async () => {
      await cluster.coxswain(['stop']);
      await cluster.coxswain(['start']);
    }));
});
