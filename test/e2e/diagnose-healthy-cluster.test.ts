import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import { runCommand } from '../../pkg/cluster/host/run-command.ts';
import { diagnose } from '../../pkg/tools/recording/diagnose-on-failure.ts';
import { blockOf, repository } from '../repository/docs/code-blocks.ts';

jest.setTimeout(600_000);

const root = temporaryDirectory('healthy-');
const env = { XDG_STATE_HOME: root, KUBECONFIG: path.join(root, 'kubeconfig') };

async function run(commands: string): Promise<void> {
  const script = `cd "$0"; coxswain() { node dist/coxswain.cjs "$@"; }; kubectl() { coxswain kubectl "$@"; }\n${commands}`;
  const { code, stdout, stderr } = await runCommand('bash', ['-euo', 'pipefail', '-c', script, repository], { env });
  if (code !== 0) throw new Error(`${commands} exited with ${code}: ${stdout}${stderr}`);
}

afterEach(() => run('coxswain delete --all'));

/** Waits until the cluster has no findings without a grace period, which could hide one that appears later. */
async function expectNoFindings(): Promise<void> {
  const check = () => diagnose({ kubeconfig: readFileSync(env.KUBECONFIG, 'utf8') }, { graceMs: 0 });
  let diagnosis = await check();
  for (let tries = 0; tries < 60 && diagnosis.findings.length + diagnosis.pendingPods > 0; tries++) {
    await sleep(2000);
    diagnosis = await check();
  }
  expect(diagnosis).toMatchObject({ findings: [], unchecked: [], pendingPods: 0 });
}

const workloads = `kubectl apply -f deploy/demo/nginx-deployment.yaml
${blockOf('docs/networking.md', 'kubectl expose').replace(/^(?!kubectl).*$/gm, '')}`;

const gatewayAndClaim = `kubectl wait --for=create --timeout=3m crd/gateways.gateway.networking.k8s.io crd/httproutes.gateway.networking.k8s.io
kubectl wait --for=create --timeout=3m gatewayclass/coxswain
kubectl create ingress web --rule='myapp.example.com/*=web:8888'
kubectl apply -f - <<EOF
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec: {gatewayClassName: coxswain, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec: {parentRefs: [{name: web}], rules: [{backendRefs: [{name: web, port: 8888}]}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: data}
spec:
  containers: [{name: main, image: busybox, command: [sleep, "3600"], volumeMounts: [{name: v, mountPath: /v}]}]
  volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]
EOF
kubectl wait --for=condition=Ready --timeout=3m pod/data`;

test("a new quick cluster and the manual's workloads have no findings", async () => {
  await run('coxswain create --quick; coxswain diagnose --fail-on=note');
  await expectNoFindings();
  await run(workloads);
  await expectNoFindings();
});

test("a new kubeadm cluster and the manual's examples have no findings", async () => {
  await run('coxswain create --workers=1; coxswain diagnose --fail-on=note');
  await expectNoFindings();
  await run(
    [
      workloads,
      gatewayAndClaim,
      blockOf('docs/storage.md', 'kind: VolumeSnapshot\n'),
      blockOf('docs/reference/clusters.md', 'vpa.yaml'),
    ].join('\n'),
  );
  await expectNoFindings();
});
