import { afterEach, describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { ClusterSession } from '../cluster/session.ts';
import type { InitSettings } from '../config/load.ts';
import { checkSameRun, endProgress, readProgress, writeProgress } from '../node/progress.ts';
import { flagWords } from '../kubelet/start-kubelet.ts';
import { runPhases } from '../phases/phase.ts';
import { makeRig, nodeOf, settingsOf, type Rig } from '../testing/fixture.ts';
import type { InitContext } from './init-context.ts';
import { initPhases } from './init-phases.ts';

let rig: Rig;
afterEach(() => rig.remove());

/** Runs until there is a kubelet with the flags of the flags file. */
const supervised = {
  processes: () => {
    const flags = rig.files.exists('/var/lib/kubelet/kubeadm-flags.env')
      ? rig.files.readBytes('/var/lib/kubelet/kubeadm-flags.env').toString()
      : '';
    return [{ pid: '7', words: ['--config=/var/lib/kubelet/config.yaml', ...flagWords(flags)] }];
  },
};

function contextOf(settings: InitSettings, say = rig.context.say): InitContext {
  const session = new ClusterSession({ ...rig.context, say, dryRun: true, timeoutMs: 1000 });
  return {
    ...rig.context,
    say,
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
  for (const file of rig.files.written) found[file] = await rig.files.read(file);
  return found;
}

test('the files of a control plane are where its programs look for them', async () => {
  rig = makeRig(supervised);
  const text = `apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration: {taints: [], criSocket: /run/x.sock, kubeletExtraArgs: [{name: v, value: "4"}]}
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
maxPods: 50
authentication: {anonymous: {enabled: true}}
`;
  await runPhases(initPhases, contextOf(settingsOf(text)), { skip });
  expect(await rig.files.read('/var/lib/kubelet/kubeadm-flags.env')).toBe(
    'KUBELET_KUBEADM_ARGS="--hostname-override=m-k8s --node-ip=192.168.1.10 --v=4"\n',
  );
  expect(parse(await rig.files.read('/var/lib/kubelet/config.yaml'))).toMatchObject({
    clusterDNS: ['10.96.0.10'],
    containerRuntimeEndpoint: 'unix:///run/x.sock',
    maxPods: 50,
    staticPodPath: '/etc/kubernetes/manifests',
    authentication: { anonymous: { enabled: true }, webhook: { enabled: true } },
  });
  expect([...(await rig.files.list('/etc/kubernetes/manifests'))].sort()).toEqual([
    'etcd.yaml',
    'kube-apiserver.yaml',
    'kube-controller-manager.yaml',
    'kube-scheduler.yaml',
  ]);
  expect(rig.lines.join('\n')).toContain('Your Kubernetes control-plane has initialized successfully!');
  expect(rig.lines.join('\n')).toContain('--token <value withheld>');
});

class Killed extends Error {}

test('an init that is ended at any line goes on, and keeps what it made', async () => {
  rig = makeRig(supervised);
  const settings = settingsOf();
  let endings = 0;
  for (let life = 1; ; life += 3) {
    const before = await filesOf();
    let lines = 0;
    const context = contextOf(settings, () => {
      if (++lines > life) throw new Killed();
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

describe('a run that was ended', () => {
  const settings = { cluster: { networking: { podSubnet: 'a' }, clusterName: 'x' }, token: 'y' };

  test('is known until it is finished', async () => {
    rig = makeRig();
    expect(await readProgress(rig.files)).toBeUndefined();
    await writeProgress(rig.files, { command: 'init', settings, secrets: { token: 't' } });
    expect(await readProgress(rig.files)).toEqual({ command: 'init', settings, secrets: { token: 't' } });
    await endProgress(rig.files);
    expect(await readProgress(rig.files)).toBeUndefined();
  });

  test('goes on only as it began', () => {
    rig = makeRig();
    const before = { command: 'init', settings, secrets: {} } as const;
    expect(() => checkSameRun(before, 'init', settings)).not.toThrow();
    const other = { ...settings, cluster: { ...settings.cluster, networking: { podSubnet: 'b' } } };
    expect(() => checkSameRun(before, 'init', other)).toThrow('they differ in cluster.networking');
    expect(() => checkSameRun(before, 'join', settings)).toThrow('run it again as it was to finish it');
  });
});
