/** Runs the shop's tests in SEEDS orders, starting at SEED. The kinds of cluster take turns, as do Jest and Vitest. */
import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { removeTree } from '../../../pkg/base/files/file-tree.ts';
import { rootUser, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { cli, repository } from '../../support/checkout.ts';
import { OrdinaryUser } from '../../support/ordinary-user.ts';
import { provideShopInputs } from '../shop/shop-inputs.ts';
import { currentUser, ShopProject, vitestDirectory } from '../shop/shop-project.ts';

type Suite = (project: ShopProject) => Promise<void>;

async function withoutRoot(suite: Suite) {
  const user = new OrdinaryUser();
  try {
    await user.takeBuild();
    await suite(new ShopProject(user.home, user));
  } finally {
    user.remove();
  }
}

function asRoot(suite: Suite) {
  return suite(new ShopProject(temporaryDirectory('shop-'), currentUser));
}

async function withDockerEngine(suite: Suite) {
  const scripts = path.join(repository, 'test/support/docker');
  const programs = path.join(repository, '.cache/containers/docker');
  await mustRun(process.execPath, [`${scripts}/fetch-node-docker.ts`, programs]);
  const work = mkdtempSync('/tmp/coxswain-engine.');
  const env = {
    PATH: `${programs}/usr/sbin:${programs}/usr/bin:${process.env['PATH']}`,
    // The engine cannot pull Ryuk's image.
    TESTCONTAINERS_RYUK_DISABLED: 'true',
  };
  const engine = (verb: string, ...args: string[]) => mustRun(`${scripts}/engine.sh`, [verb, work, ...args], { env });
  try {
    await engine('start');
    await suite(new ShopProject(work, { checkout: repository, run: (command) => engine('in', ...command) }));
  } finally {
    await engine('stop');
    await removeTree(work);
  }
}

const clusters = [
  { cluster: 'quick', onHost: withoutRoot },
  { cluster: 'kubeadm', onHost: asRoot },
  { cluster: 'container', onHost: withDockerEngine },
];
const firstSeed = Number(process.env['SEED'] ?? 0);
const seeds = Array.from({ length: Number(process.env['SEEDS'] ?? clusters.length) }, (_, index) => firstSeed + index);
jest.setTimeout(900_000 + seeds.length * 300_000);

function runOrder(project: ShopProject, cluster: string, seed: number) {
  if (seed % 2 === 0) return project.runSuite(cluster, 'jest', ['--randomize', `--seed=${seed}`]);
  return project.runSuite(cluster, 'vitest', ['--sequence.shuffle.tests', `--sequence.seed=${seed}`]);
}

beforeAll(async () => {
  await provideShopInputs();
  await mustRun('npm', ['install', `--prefix=${path.join(repository, vitestDirectory)}`, '--no-audit', 'vitest@3']);
  await mustRun(process.execPath, [cli, 'internal', 'build-images']);
});

for (const [index, { cluster, onHost }] of clusters.entries()) {
  const ownSeeds = seeds.filter((seed) => seed % clusters.length === index);
  if (ownSeeds.length === 0) continue;
  testWith(rootUser)(`orders ${ownSeeds.join(', ')} pass on ${cluster} clusters`, () =>
    onHost(async (project) => {
      await project.create();
      for (const seed of ownSeeds) {
        process.stderr.write(`Running order ${seed} on a ${cluster} cluster.\n`);
        expect(await runOrder(project, cluster, seed)).toBe(15);
      }
    }),
  );
}
