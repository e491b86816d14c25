import { afterEach, describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { ClusterSession } from '../cluster/session.ts';
import type { InitSettings } from '../config/load.ts';
import { checkSameRun, endProgress, readProgress, writeProgress } from '../node/progress.ts';
import { parseKubeletFlags } from '../kubelet/start-kubelet.ts';
import { phaseRows, runPhases, runPhasesOverlapping } from '../phases/phase.ts';
import { createFixture, fastSettings, nodeOf, settingsOf, type NodeFixture } from '../testing/fixture.ts';
import type { InitContext } from './init-context.ts';
import { initPhases } from './init-phases.ts';

let fixture: NodeFixture;
afterEach(() => fixture.remove());

/** Runs until a kubelet has the flags from the flags file. */
const supervised = {
  processes: () => {
    const flags = fixture.files.exists('/var/lib/kubelet/kubeadm-flags.env')
      ? fixture.files.readBytes('/var/lib/kubelet/kubeadm-flags.env').toString()
      : '';
    return [{ pid: '7', words: ['--config=/var/lib/kubelet/config.yaml', ...parseKubeletFlags(flags)] }];
  },
};

function contextOf(settings: InitSettings, printLine = fixture.context.printLine): InitContext {
  const session = new ClusterSession({ ...fixture.context, printLine, dryRun: true, timeoutMs: 1000 });
  return {
    ...fixture.context,
    printLine,
    settings,
    node: nodeOf(settings),
    session,
    resumed: false,
    ignoredChecks: new Set(['all']),
    begin: () => Promise.resolve(),
    kubeconfigDirectory: '/etc/kubernetes',
    uploadCerts: false,
    certificateKey: 'ab'.repeat(32),
    hides: { token: true, certificateKey: true },
  };
}
const skip = ['wait-control-plane'];

async function filesOf(): Promise<Readonly<Record<string, string>>> {
  const found: Record<string, string> = {};
  for (const file of fixture.files.written) found[file] = await fixture.files.read(file);
  return found;
}

test('control plane files are written where the components expect them', async () => {
  fixture = createFixture(supervised);
  const text = `apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration: {taints: [], criSocket: /run/x.sock, kubeletExtraArgs: [{name: v, value: "4"}]}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.36.2
encryptionAlgorithm: ECDSA-P256
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
maxPods: 50
authentication: {anonymous: {enabled: true}}
`;
  await runPhases(initPhases, contextOf(settingsOf(text)), { skip });
  expect(await fixture.files.read('/var/lib/kubelet/kubeadm-flags.env')).toBe(
    'KUBELET_KUBEADM_ARGS="--hostname-override=m-k8s --node-ip=192.168.1.10 --v=4"\n',
  );
  expect(await fixture.files.read('/var/lib/kubelet/emulated-version')).toBe('1.36\n');
  expect(parse(await fixture.files.read('/var/lib/kubelet/config.yaml'))).toMatchObject({
    clusterDNS: ['10.96.0.10'],
    containerRuntimeEndpoint: 'unix:///run/x.sock',
    maxPods: 50,
    staticPodPath: '/etc/kubernetes/manifests',
    authentication: { anonymous: { enabled: true }, webhook: { enabled: true } },
  });
  expect([...(await fixture.files.list('/etc/kubernetes/manifests'))].sort()).toEqual([
    'etcd.yaml',
    'kube-apiserver.yaml',
    'kube-controller-manager.yaml',
    'kube-scheduler.yaml',
  ]);
  expect(fixture.lines.join('\n')).toContain('Your Kubernetes control-plane has initialized successfully!');
  expect(fixture.lines.join('\n')).toContain('--token <value withheld>');
});

test('overlapping phases write the same files and print the same lines', async () => {
  const settings = fastSettings();
  const outcomeOf = async (run: typeof runPhases<InitContext>): Promise<unknown> => {
    fixture = createFixture(supervised);
    await run(initPhases, contextOf(settings), { skip });
    // Only the session of this test is a dry run. The hash is that of a new CA.
    const lines = fixture.lines.filter((line) => !/^\[dryrun\]|sha256:/.test(line));
    return { files: fixture.files.written.toSorted(), lines };
  };
  const expected = await outcomeOf(runPhases);
  fixture.remove();
  expect(await outcomeOf(runPhasesOverlapping)).toEqual(expected);
});

test('a phase starts with an earlier one', () => {
  const rows = phaseRows(initPhases);
  for (const [index, { phase }] of rows.entries())
    expect([undefined, ...rows.slice(0, index).map(({ path }) => path)]).toContain(phase.startsWith);
});

class Killed extends Error {}

test('an init that is interrupted at any point resumes and keeps its earlier files', async () => {
  fixture = createFixture(supervised);
  const settings = fastSettings();
  let endings = 0;
  for (let faultyRun = 1; ; faultyRun += 3) {
    const before = await filesOf();
    let lines = 0;
    const context = contextOf(settings, (line) => {
      // The session's dry run prints each object, and writes no file.
      if (line.startsWith('[dryrun]')) return;
      if (++lines > faultyRun) throw new Killed();
    });
    const finished = await runPhases(initPhases, context, { skip }).then(
      () => true,
      () => false,
    );
    const after = await filesOf();
    for (const [file, text] of Object.entries(before)) expect([file, after[file]]).toEqual([file, text]);
    if (finished) break;
    endings++;
  }
  expect(endings).toBeGreaterThan(10);
});

describe('an interrupted run', () => {
  const settings = { cluster: { networking: { podSubnet: 'a' }, clusterName: 'x' }, token: 'y' };

  test('is recorded until it finishes', async () => {
    fixture = createFixture();
    expect(await readProgress(fixture.files)).toBeUndefined();
    await writeProgress(fixture.files, { command: 'init', settings, secrets: { token: 't' } });
    expect(await readProgress(fixture.files)).toEqual({ command: 'init', settings, secrets: { token: 't' } });
    await endProgress(fixture.files);
    expect(await readProgress(fixture.files)).toBeUndefined();
  });

  test('resumes only with the same settings', () => {
    fixture = createFixture();
    const before = { command: 'init', settings, secrets: {} } as const;
    expect(() => checkSameRun(before, 'init', settings)).not.toThrow();
    const other = { ...settings, cluster: { ...settings.cluster, networking: { podSubnet: 'b' } } };
    expect(() => checkSameRun(before, 'init', other)).toThrow('they differ in cluster.networking');
    expect(() => checkSameRun(before, 'join', settings)).toThrow('rerun it with the same settings');
  });
});
