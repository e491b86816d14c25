import { expect, test } from '@jest/globals';
import { eventually, kubectl, clusterNode, tryKubectl } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('destructive');

/** Returns the output and errors of a script on a node. Never throws. */
async function shell(name: string, script: string): Promise<string> {
  const { stdout, stderr } = await clusterNode(name).exec(['bash', '-c', script]);
  return stdout + stderr;
}

const ready = (name: string, status: string): Promise<string> =>
  eventually(
    `${name} is ${status}`,
    () => kubectl('get', 'node', name, '--no-headers'),
    (line) => line.split(/\s+/)[1] === status,
    120_000,
  );

test('a node does not inherit the environment of the user who started it', async () => {
  process.env['HTTPS_PROXY'] = 'http://proxy.example.com:3128';
  const services = 'xargs -0 -n1 < /proc/$(cut -d" " -f1 /run/services/kubelet/pid)/environ';
  const variables = (await shell('w1-k8s', `env; ${services}`)).split('\n');
  delete process.env['HTTPS_PROXY'];
  expect(variables.filter((line) => line === 'HOME=/var/lib/root')).toHaveLength(2);
  const known =
    /^(PATH|HOME|KUBECONFIG|TERM|TZ|LANG|LC_\w+|PWD|OLDPWD|SHLVL|_|COXSWAIN_\w+|KUBELET_\w+_ARGS|MALLOC_(ARENA_MAX|(TRIM|MMAP)_THRESHOLD_))=|^$/;
  // As systemd does, the supervisor gives each start of a service an ID.
  const invocationId = await shell('w1-k8s', 'cat /run/services/kubelet/invocation');
  expect(variables.filter((line) => !known.test(line))).toEqual([`INVOCATION_ID=${invocationId.trim()}`]);
});

test('a stopped kubelet makes the node NotReady, systemctl and journalctl show why, and starting it fixes the node', async () => {
  expect(await shell('w1-k8s', 'service kubelet status')).toContain('Active: active (running)');
  expect(await shell('w1-k8s', 'systemctl stop kubelet; systemctl status kubelet')).toContain(
    'Active: inactive (dead)',
  );
  await ready('w1-k8s', 'NotReady');
  expect(await kubectl('describe', 'node', 'w1-k8s')).toContain('Kubelet stopped posting node status.');
  await shell('w1-k8s', 'systemctl start kubelet');
  expect(await shell('w1-k8s', 'journalctl -u kubelet -n 3 --no-pager')).toMatch(
    /^\w{3} \d\d [\d:]{8} w1-k8s (kubelet|supervise): /,
  );
  await ready('w1-k8s', 'Ready');
}, 300_000);

test("a broken manifest stops the scheduler's pod, the kubelet's log names the file, and the fixed manifest runs", async () => {
  const file = '/etc/kubernetes/manifests/kube-scheduler.yaml';
  await shell('m-k8s', `cp ${file} /tmp/kept.yaml; sed -i 's/^spec:/spec: [/' ${file}`);
  await eventually(
    'the journal names the broken manifest',
    () => shell('m-k8s', 'journalctl -u kubelet --no-pager -n 200'),
    (text) => text.includes('kube-scheduler.yaml'),
  );
  await shell('m-k8s', `cat /tmp/kept.yaml > ${file}`);
  // With an unknown flag, the container exits repeatedly, and crictl shows its output.
  await shell('m-k8s', `sed -i 's/--leader-elect=true/--leader-elects=true/' ${file}`);
  await eventually(
    'crictl shows why the scheduler ends',
    () => shell('m-k8s', 'crictl logs $(crictl ps -a --name kube-scheduler -q | head -1)'),
    (text) => text.includes('leader-elects'),
  );
  await shell('m-k8s', `cat /tmp/kept.yaml > ${file}`);
  await eventually(
    'the scheduler is ready again',
    () => kubectl('get', 'pod', '-n', 'kube-system', 'kube-scheduler-m-k8s', '--no-headers'),
    (line) => / 1\/1 +Running /.test(line),
  );
}, 300_000);

test('kubectl and kubeadm report an expired certificate, and a renewal fixes it', async () => {
  const conf = '/etc/kubernetes/admin.conf';
  const renew = 'kubeadm certs renew admin.conf';
  // The certificate is signed by the cluster's CA, and has expired.
  await shell(
    'm-k8s',
    `cp ${conf} /tmp/expired.conf; cd /tmp; openssl req -new -newkey rsa:2048 -nodes -keyout old.key -subj "/O=kubeadm:cluster-admins/CN=kubernetes-admin" -out old.csr 2>/dev/null;
     openssl x509 -req -in old.csr -CA /etc/kubernetes/pki/ca.crt -CAkey /etc/kubernetes/pki/ca.key -set_serial 7 -not_before 20200101000000Z -not_after 20210101000000Z -out old.crt 2>/dev/null;
     kubectl --kubeconfig=${conf} config set-credentials kubernetes-admin --client-certificate=old.crt --client-key=old.key --embed-certs`,
  );
  expect(await shell('m-k8s', `kubectl --kubeconfig=${conf} get nodes`)).toMatch(
    /Unauthorized|must be logged in|expired/,
  );
  expect(await shell('m-k8s', 'kubeadm certs check-expiration')).toMatch(/admin\.conf .*<?(invalid|expired)/i);
  expect(await shell('m-k8s', renew)).toContain('renewed');
  expect(await shell('m-k8s', `kubectl --kubeconfig=${conf} get nodes`)).toContain('w1-k8s');
});

test("a wrong token: join names the cause, and the token that 'kubeadm token create' prints works", async () => {
  const join = (token: string): string =>
    `kubeadm join 192.168.1.10:6443 --token ${token} --discovery-token-unsafe-skip-ca-verification`;
  await shell('w2-k8s', 'kubeadm reset --force');
  await kubectl('delete', 'node', 'w2-k8s');
  expect(await shell('w2-k8s', join('abcdef.0123456789abcdef'))).toMatch(/token.*abcdef|abcdef.*token/i);
  const command = (await shell('m-k8s', 'kubeadm token create --print-join-command')).trim().split('\n').pop() ?? '';
  expect(await shell('w2-k8s', command)).toContain('This node has joined the cluster');
  await ready('w2-k8s', 'Ready');
}, 300_000);

test('after a lost quorum, writes fail and /readyz names etcd, until the members respond again', async () => {
  const signal = (name: string): Promise<string> =>
    shell(
      'm-k8s',
      `for p in /proc/[0-9]*; do if tr '\\0' ' ' < $p/cmdline 2>/dev/null | grep -q -- '--name=etcd-[12] '; then kill -${name} \${p#/proc/}; fi; done`,
    );
  await signal('STOP');
  try {
    const write = await tryKubectl(['create', 'configmap', 'never', '--request-timeout=20s']);
    expect(write.code).not.toBe(0);
    expect(await shell('m-k8s', 'kubectl get --raw "/readyz?verbose" --request-timeout=20s')).toContain(
      '[-]etcd failed',
    );
  } finally {
    await signal('CONT');
  }
  await eventually(
    'writes go on',
    () => tryKubectl(['create', 'configmap', `again-${Date.now()}`, '--request-timeout=5s']),
    ({ code }) => code === 0,
  );
});

test("kubectl works with a kubeconfig that is copied to the node's own home directory", async () => {
  const script =
    'unset KUBECONFIG; mkdir -p $HOME/.kube && cp /etc/kubernetes/admin.conf $HOME/.kube/config && chown $(id -u):$(id -g) $HOME/.kube/config; kubectl get nodes; ls /etc/kubernetes/manifests; echo $HOME';
  const output = await shell('m-k8s', script);
  expect(output).toContain('w1-k8s');
  expect(output).toContain('/var/lib/root');
  expect(await shell('w1-k8s', 'ls -d /etc/kubernetes/manifests; etcdctl version; etcdutl version; crictl ps')).toMatch(
    /manifests[^]*etcdctl version[^]*etcdutl version[^]*kube-proxy/,
  );
});
