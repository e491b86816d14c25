/**
 * Scripts edit what kubeadm writes as text, so this compares each file and object with the output of upstream's kubeadm
 * 1.34.3, line by line. testdata/record-upstream.sh records that output.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { unifiedDiff } from '../../api/line-diff.ts';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import { objectOrEmpty, type JsonObject } from '../../base/json.ts';
import { ClusterSession } from '../cluster/session.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { completeCluster, completeInit } from '../config/defaults.ts';
import { clusterText, initText, joinYaml } from '../config/print.ts';
import { runPhases } from '../phases/phase.ts';
import { createFixture, nodeOf, settingsOf, testHostDefaults } from '../testing/fixture.ts';
import { initPhases } from './init-phases.ts';

interface Difference {
  readonly reason: string;
  readonly in: RegExp;
  /** The text that is removed from both sides before the comparison. */
  readonly text: RegExp;
}

const staticPods = /^(etcd|kube-.*)\.yaml$/;
const workloads = /^(etcd|kube-.*)\.yaml$|^DaemonSet|^Deployment/;

const differences: readonly Difference[] = [
  { reason: "The images are Coxswain's.", in: workloads, text: /(?<= image:) .*/g },
  {
    reason: 'One image runs every Kubernetes version, so a flag or a variable selects one.',
    in: workloads,
    text: /^ *- --emulated-version=1\.34\n|^ *- name: COXSWAIN_EMULATED_VERSION\n.*\n/gm,
  },
  {
    reason: 'Probes run more often during the start, which ends it sooner, and less often afterwards, which saves CPU.',
    in: workloads,
    text: /^ *(failureThreshold|initialDelaySeconds|periodSeconds): .*\n(?! *successThreshold)/gm,
  },
  {
    reason: "No Service selects these pods, and a readiness probe would add to an idle cluster's work.",
    in: /^(etcd|kube-scheduler)\.yaml$/,
    text: /^ {4}readinessProbe:\n( {6}.*\n)+/gm,
  },
  {
    reason:
      "The API server's startup probe checks readiness, so that the pod is ready before its first readiness probe. " +
      "etcd's checks liveness, so that a member can wait for a quorum without a restart.",
    in: /^(etcd|kube-apiserver)\.yaml$/,
    text: /(?<=startupProbe:\n(?: {6}.*\n)+ {8}path:) .*/g,
  },
  {
    reason: 'A startup probe finds CoreDNS ready up to ten seconds sooner.',
    in: /^Deployment coredns$/,
    text: /^ {8}startupProbe:\n( {10}.*\n)+/gm,
  },
  {
    reason: 'Components that start together can starve the leader for longer than the default election timeout.',
    in: /^etcd\.yaml$/,
    text: /^.*--(election-timeout|heartbeat-interval)=.*\n/gm,
  },
  {
    reason: 'API servers that keep running during a restore must not see a revision twice.',
    in: /^etcd\.yaml$/,
    text: /^ *env:\n.*ETCD_RESTORED_BUMP_REVISION\n.*\n/gm,
  },
  {
    reason: 'The check reads the whole database at each start, and the notifications wake an idle cluster.',
    in: /^etcd\.yaml$/,
    text: /^.*--(feature-gates=InitialCorruptCheck|watch-progress-notify-interval)=.*\n/gm,
  },
  {
    reason: 'FlexVolume is not supported.',
    in: staticPods,
    text: /^( *- hostPath:\n)?.*kubelet-plugins\/volume\/exec\n( *type: .*\n)? *name: flexvolume-dir\n/gm,
  },
  {
    reason: 'Most nodes have no systemd.',
    in: /^config\.yaml$|^ConfigMap kubelet-config$/,
    text: /(?<=cgroupDriver:) .*/g,
  },
  {
    reason: 'Upstream uses this hash to detect edits. Our upgrades keep every value, edited or not.',
    in: /^ConfigMap/,
    text: /^ *annotations:\n.*component-config\.hash.*\n/gm,
  },
  {
    reason: 'A node can have several addresses, and no pod may start on it before it has its taint.',
    in: /^kubeadm-flags\.env$/,
    text: / --(node-ip|register-with-taints)=[^ "]*/g,
  },
  {
    reason: 'The kubelet of Kubernetes 1.35 no longer has this flag.',
    in: /^kubeadm-flags\.env$/,
    text: / --pod-infra-container-image=[^ "]*/g,
  },
  {
    reason: 'Upstream describes the token only if it comes from flags. We do so for a configuration file too.',
    in: /^Secret/,
    text: /^ *description: .*\n/gm,
  },
  { reason: 'The DNS server resolves the names of nodes.', in: /^ClusterRole system:coredns$/, text: /^ *- nodes\n/gm },
  { reason: '/var/run is a link to /run.', in: /^init-defaults$/, text: /(?<=criSocket: unix:\/\/)\/var/g },
  { reason: "The default version is Coxswain's.", in: /^init-defaults$/, text: /(?<=kubernetesVersion:) .*/g },
  { reason: 'The built-in pod network needs a range.', in: /^init-defaults$/, text: /^ *podSubnet: .*\n/gm },
];

const testdata = (name: string): string => readFileSync(path.join(__dirname, 'testdata', name), 'utf8');

/** Returns an object's name and text, without the fields that the API server sets or ignores. */
function objectEntry({ status: _, ...object }: JsonObject): readonly [name: string, text: string] {
  const { resourceVersion: _version, ...metadata } = objectOrEmpty(object['metadata']);
  const text = yamlText({ ...object, metadata })
    .replaceAll(/^- apiGroup: rbac\.authorization\.k8s\.io\n {2}/gm, '- ')
    .replaceAll(/^ *resources: \{\}\n/gm, '');
  return [`${String(object['kind'])} ${String(metadata['name'])}`, text];
}

const upstream = new Map(
  [...testdata('upstream.txt').matchAll(/^=== (.*)\n((?:(?!=== ).*\n)*)/gm)].map(([, name = '', text = '']) =>
    name === 'object' ? objectEntry(readYaml(text) as JsonObject) : [name, text],
  ),
);
const ours = new Map<string, string>();

beforeAll(async () => {
  const fixture = createFixture();
  const { files } = fixture;
  const settings = settingsOf(testdata('config.yaml'));
  const show = (object: JsonObject): void => void ours.set(...objectEntry(object));
  const context = { ...fixture.context, dryRun: true };
  // The host of the recording had these directories, and the API server mounts those that exist.
  for (const directory of ['/etc', '/usr/share', '/usr/local/share']) {
    await files.write(`${directory}/ca-certificates/empty`, '');
  }
  const initContext = {
    ...context,
    settings,
    node: nodeOf(settings),
    session: new ClusterSession({ ...context, show, timeoutMs: 0 }),
    resumed: false,
    ignoredChecks: new Set<string>(),
    begin: () => Promise.resolve(),
    kubeconfigDirectory: kubeadmPaths.kubernetes,
    uploadCerts: false,
    certificateKey: '',
    hides: { token: false, certificateKey: false },
  };
  await runPhases(initPhases, initContext, { skip: ['preflight'] });
  for (const directory of [kubeadmPaths.kubernetes, kubeadmPaths.manifests, kubeadmPaths.kubelet]) {
    const names = (await files.list(directory)).filter((name) => name.includes('.'));
    for (const name of names) ours.set(name, await files.read(`${directory}/${name}`));
  }
  const placeholders = { ...testHostDefaults, hostname: 'node', address: () => '1.2.3.4' };
  ours.set('init-defaults', joinYaml([initText(completeInit({}, placeholders)), clusterText(completeCluster({}))]));
  fixture.remove();
}, 60_000);

/** Returns the diff from upstream's text to ours, apart from keys, times and the `ignored` differences. */
function diffOf(name: string, ignored: readonly Difference[]): string {
  const comparable = (text = ''): string =>
    ignored
      .filter((difference) => difference.in.test(name))
      .reduce((rest, difference) => rest.replaceAll(difference.text, ''), text)
      .replaceAll(/LS0tLS1CRUdJTi[\w+/=]+/g, 'PEM')
      .replace(/(?<=^ {2}expiration:) .*/m, ' TIME');
  return unifiedDiff(comparable(upstream.get(name)), comparable(ours.get(name)));
}

test('the recording has all files and objects', () => {
  expect(upstream.size).toBe(40);
});

test.each([...upstream.keys()])('%s has only the listed differences', (name) => {
  expect(diffOf(name, differences)).toBe('');
});

test.each(differences)('a listed difference still exists: $reason', (difference) => {
  const others = differences.filter((other) => other !== difference);
  expect([...upstream.keys()].filter((name) => diffOf(name, others) !== '')).not.toEqual([]);
});
