// What a node agent finds on its node. The reference is a node of kind, with upstream's kubelet.
import { existsSync, readdirSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { eventually } from './cluster.ts';

/** Runs kubectl and returns its output. Rejects if it fails. */
type Kubectl = (args: readonly string[], input?: string) => Promise<string>;

const namespace = 'node-layout';
const timeoutMs = 300_000;

/** The kubelet checks the types, so the agent starts only if all these exist. */
const hostPaths = {
  Directory: [
    ...['/etc/cni/net.d', '/opt/cni/bin', '/lib/modules', '/var/run/netns', '/var/log/pods', '/var/log/containers'],
    ...['pods', 'plugins', 'plugins_registry', 'device-plugins'].map((name) => `/var/lib/kubelet/${name}`),
  ],
  File: ['/etc/machine-id', '/etc/os-release', '/etc/crictl.yaml', '/var/lib/kubelet/config.yaml'],
  Socket: [
    '/run/containerd/containerd.sock',
    '/var/lib/kubelet/device-plugins/kubelet.sock',
    '/var/lib/kubelet/pod-resources/kubelet.sock',
  ],
};

function agentPod(nodeName: string): object {
  const paths = [
    { path: '/', type: 'Directory' },
    ...Object.entries(hostPaths).flatMap(([type, all]) => all.map((path) => ({ path, type }))),
  ];
  const volumeMounts = paths.map(({ path }, index) => ({
    name: `v${index}`,
    mountPath: path === '/' ? '/node' : `/host${path}`,
    mountPropagation: 'HostToContainer',
  }));
  const container = { name: 'main', image: 'busybox', command: ['sleep', '3600'], volumeMounts };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'agent' },
    spec: {
      nodeName,
      hostPID: true,
      terminationGracePeriodSeconds: 0,
      containers: [{ ...container, securityContext: { privileged: true } }],
      volumes: paths.map((hostPath, index) => ({ name: `v${index}`, hostPath })),
    },
  };
}

const appManifest = (nodeName: string): string => `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, annotations: {volume.kubernetes.io/selected-node: ${nodeName}}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: app}, data: {key: configMap}}
---
{apiVersion: v1, kind: Secret, metadata: {name: app}, stringData: {key: secret}}
---
apiVersion: v1
kind: Pod
metadata: {name: app}
spec:
  nodeName: ${nodeName}
  hostPID: true
  terminationGracePeriodSeconds: 1
  containers:
    - name: main
      image: busybox
      command:
        - sh
        - -c
        - |
          for name in claim part empty; do echo $name > /$name/key; done
          echo message > /dev/termination-log
          (sleep 31415 &)
          echo started
          touch /ready
          exec sleep 3600
      readinessProbe: {exec: {command: [test, -e, /ready]}, periodSeconds: 1}
      volumeMounts:
        - {name: claim, mountPath: /claim}
        - {name: claim, mountPath: /part, subPath: part}
        - {name: empty, mountPath: /empty}
        - {name: config, mountPath: /config}
        - {name: secret, mountPath: /secret}
        - {name: fields, mountPath: /fields}
        - {name: projected, mountPath: /projected}
  volumes:
    - {name: claim, persistentVolumeClaim: {claimName: data}}
    - {name: empty, emptyDir: {}}
    - {name: config, configMap: {name: app}}
    - {name: secret, secret: {secretName: app}}
    - {name: fields, downwardAPI: {items: [{path: key, fieldRef: {fieldPath: metadata.name}}]}}
    - {name: projected, projected: {sources: [{configMap: {name: app}}]}}
`;

const hostModules = existsSync('/lib/modules') ? readdirSync('/lib/modules') : [];

/** Scripts for the agent, and their output. They have the app's variables, and its directory is their working one. */
const checks: readonly (readonly [subject: string, script: string, output: string])[] = [
  ['a local volume', 'cat volumes/kubernetes.io~local-volume/$volume/key', 'claim'],
  ['a subPath', 'cat volume-subpaths/$volume/main/1/key', 'part'],
  ['an emptyDir', 'cat volumes/kubernetes.io~empty-dir/empty/key', 'empty'],
  ['a ConfigMap', 'cat volumes/kubernetes.io~configmap/config/key', 'configMap'],
  ['a Secret', 'cat volumes/kubernetes.io~secret/secret/key', 'secret'],
  ['the downward API', 'cat volumes/kubernetes.io~downward-api/fields/key', 'app'],
  ['a projected volume', 'cat volumes/kubernetes.io~projected/projected/key', 'configMap'],
  ['/etc/hosts', 'grep -o "app$" etc-hosts', 'app'],
  ['the termination log', 'cat containers/main/????????', 'message'],
  ['the log', `cut -d" " -f2- /host/var/log/pods/${namespace}_app_$uid/main/0.log`, 'stdout F started'],
  ['the link to the log', `chroot /node grep -o started /var/log/containers/app_${namespace}_main-$id.log`, 'started'],
  ['the network namespace', 'stat -c "net:[%i]" /host/var/run/netns/cni-* | grep -cF "$netns"', '1'],
  [
    'CNI plugins',
    'cd /host/opt/cni/bin && echo $(ls host-local loopback portmap ptp)',
    'host-local loopback portmap ptp',
  ],
  [
    'programs',
    'chroot /node sh -c "ls /usr/bin/kubeadm /usr/bin/kubectl /usr/bin/kubelet /usr/local/bin/ctr | wc -l"',
    '4',
  ],
  ["the host's kernel modules", 'ls -A /host/lib/modules | wc -l', `${hostModules.length}`],
  ['crictl', `chroot /node crictl ps -q --id $id | grep -c $id`, '1'],
  ["the container's processes", 'chroot /node ctr -n k8s.io task ps $id | grep -c "^$orphan "', '1'],
  ['systemctl', 'nsenter -t 1 -m -- systemctl is-active kubelet containerd | uniq', 'active'],
  ['its own /dev/shm', 'grep -c " /dev/shm .* - tmpfs shm " /proc/1/mountinfo', '1'],
  ["kind's volume directory", 'stat -f -c %T /node/var/lib /node/var/local-path-provisioner | uniq | wc -l', '1'],
  ['sysctls', 'nsenter -t 1 -n -- sysctl -n net.ipv4.ip_forward net.ipv4.conf.all.rp_filter | uniq', '1'],
];

/** Declares the tests. They build on each other, and restart containerd on the node. */
export function testNodeLayout(runKubectl: Kubectl, nodeName: string): void {
  const kubectl: Kubectl = (args, input) => runKubectl([`--namespace=${namespace}`, ...args], input);
  const inPod = (pod: string, script: string): Promise<string> => kubectl(['exec', pod, '--', 'sh', '-c', script]);
  const start = async (pod: string, manifest: string): Promise<void> => {
    await kubectl(['apply', '-f', '-'], manifest);
    await kubectl(['wait', '--for=condition=Ready', `pod/${pod}`, '--timeout=120s']);
  };
  let variables = '';

  test(
    'a node agent finds everything where kind has it, also for a pod that starts later',
    async () => {
      await kubectl(['create', 'namespace', namespace]);
      await kubectl(['wait', '--for=create', 'serviceaccount/default']);
      await start('agent', JSON.stringify(agentPod(nodeName)));
      await start('app', appManifest(nodeName));
      const template = 'uid={.items[0].metadata.uid} id={.items[0].status.containerStatuses[0].containerID}';
      const output = `jsonpath=${template} volume={.items[1].spec.volumeName}`;
      variables = (await kubectl(['get', 'pod/app', 'pvc/data', '-o', output])).replace('containerd://', '');
      const script = [
        `${variables} orphan=$(ps -o pid,args | awk '$3 == 31415 { print $1 }')`,
        'netns=$(readlink /proc/$orphan/ns/net)',
        'cd /host/var/lib/kubelet/pods/$uid',
        ...checks.map(([subject, check]) => `echo "${subject}: $( (${check}) 2>&1)"`),
      ];
      const found = (await inPod('agent', script.join('\n'))).trim().split('\n');
      expect(found).toEqual(checks.map(([subject, , expected]) => `${subject}: ${expected}`));
    },
    timeoutMs,
  );

  test(
    'containers outlive a restart of containerd that a pod requests',
    async () => {
      const containers = (): Promise<string> => inPod('agent', 'chroot /node crictl ps -q --name "^main$" | sort');
      const before = await containers();
      // The restart ends this connection.
      const script = '(chroot /node systemctl restart containerd; echo $? > /restarted) > /restart.log 2>&1 &';
      await inPod('agent', script).catch(() => undefined);
      const result = (): Promise<string> => inPod('agent', 'cat /restarted /restart.log');
      expect(await eventually('the restart ends', result, () => true, 120_000)).toBe('0\n');
      expect(await containers()).toBe(before);
    },
    timeoutMs,
  );

  test(
    "a deleted pod leaves no process and no directory, but its volume's data",
    async () => {
      await kubectl(['delete', 'pod', 'app']);
      const script = `${variables}; ls /host/var/lib/kubelet/pods | grep $uid; ps -o args | grep '^sleep 31415'
cd /node/var/lib/coxswain/volumes/$volume && cat key part/key`;
      expect(await inPod('agent', script)).toBe('claim\npart\n');
      await kubectl(['delete', 'namespace', namespace, '--wait=false']);
    },
    timeoutMs,
  );
}
