/** Sends the recorded requests to a cluster with real containers, and expects upstream's answers. */
import path from 'node:path';
import { describeWith, namespacesDriver, probedFeature, testWith } from '../../../pkg/base/testing/host-features.ts';
import { OrdinaryUser } from '../../support/ordinary-user.ts';
import { TestCluster } from '../../support/test-cluster.ts';
import { groups, prepareCluster, readRecording, runCases } from '../../upstream/streams/answers.ts';
import type { Cluster } from '../../upstream/streams/cases/case.ts';
import { python } from '../../upstream/streams/cases/python-client.ts';
import { type DifferingAnswers, knownDifferences } from '../../upstream/streams/known-differences.ts';

const pythonClient = probedFeature('the Python client for Kubernetes', `${python} -c 'import kubernetes'`);

function byName(differences: readonly DifferingAnswers[]): Readonly<Record<string, DifferingAnswers>> {
  return Object.fromEntries(differences.map((difference) => [difference.name, difference]));
}

describeWith(namespacesDriver)('a cluster answers as Kubernetes 1.34.3 does', () => {
  let userCluster: TestCluster;
  let cluster: Cluster;

  beforeAll(async () => {
    userCluster = new TestCluster({ user: new OrdinaryUser() });
    await userCluster.create('--quick', '--kubernetes-version=1.34');
    cluster = await prepareCluster(path.join(userCluster.home, 'kubeconfig'));
  }, 600_000);
  afterAll(() => userCluster.remove());

  for (const [group, cases] of Object.entries(groups)) {
    const needs = group === 'python' ? [pythonClient] : [];
    testWith(...needs)(group, async () => {
      const recording = readRecording(group);
      const answers = await runCases(cases, cluster);
      const differences = [...answers]
        .map(([name, coxswain]) => ({ name, upstream: recording.get(name), coxswain }))
        .filter(({ upstream, coxswain }) => JSON.stringify(upstream) !== JSON.stringify(coxswain));
      expect([...answers.keys()]).toEqual([...recording.keys()]);
      expect(byName(differences)).toEqual(byName(knownDifferences.filter(({ name }) => recording.has(name))));
    });
  }
});
