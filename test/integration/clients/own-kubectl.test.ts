import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { type KubernetesVersion, newestKubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { CredentialFiles } from '../../../pkg/client/credentials.ts';
import { TlsTransport } from '../../../pkg/client/http2-transport.ts';
import { parseKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { type ControlPlane, startControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import { runKubectl } from '../../../pkg/kubectl/run.ts';
import { normalizeOutput } from '../../upstream/replay/command-output.ts';
import { Placeholders } from '../../upstream/replay/placeholders.ts';
import { fetched, run, type Outcome } from './server.ts';

/**
 * Runs the same commands with upstream's kubectl and pkg/kubectl, each in its own namespace, and compares the output.
 */
const program = fetched('kubectl');
const namespaces = { upstream: 'of-upstream', own: 'of-our-own' };
const clock = new SystemClock();

const manifests = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {app: web}, annotations: {note: hello}}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: c
        image: nginx:1
        ports: [{containerPort: 80, name: http}]
        env: [{name: A, value: b}, {name: NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
        livenessProbe: {httpGet: {path: /, port: http}}
        resources: {requests: {cpu: 100m}, limits: {memory: 64Mi}}
        volumeMounts: [{name: v, mountPath: /v}]
      volumes: [{name: v, emptyDir: {}}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: cfg}
data: {a: b}
---
apiVersion: v1
kind: Secret
metadata: {name: sec}
stringData: {p: q}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: cron}
spec: {schedule: "0 0 1 1 *", jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: busybox}]}}}}}
`;

/** `-f -` reads the manifests. */
const commands = [
  'apply -f -',
  'apply -f -',
  'rollout status deploy/web',
  'get deploy,cm/cfg',
  'get deploy web',
  'get deploy web -o wide',
  'get cm cfg -o yaml',
  'get cm cfg -o json',
  'get deploy -o name --show-labels',
  'get pods -l app=web -o custom-columns=IMAGE:.spec.containers[*].image',
  'get pods --sort-by=.metadata.name -o jsonpath={.items[*].status.phase}',
  'get pods,nopes',
  'get pod nope',
  'get -o',
  'get cm -L app --no-headers',
  'describe deploy web',
  'describe pod -l app=web --show-events=false',
  'describe cm cfg',
  'describe secret sec',
  'describe cj cron',
  'describe node',
  'describe nope x',
  'set image deploy/web c=nginx:2',
  'set env deploy/web A=c',
  'rollout status deploy/web',
  'rollout history deploy/web',
  'rollout undo deploy/web --to-revision=77',
  'rollout pause deploy/web',
  'rollout resume deploy/web',
  'expose deploy web --port=80 --target-port=http',
  'describe svc web',
  'expose deploy nope',
  'label cm cfg x=y',
  'label cm cfg x=z',
  'annotate cm cfg x=y',
  'patch cm cfg -p {"data":{"a":"c"}}',
  'patch cm cfg -p {',
  'run p --image=nginx',
  'run p --image=nginx',
  'run q --image=nginx --port=80 --env=A=b --dry-run=client -o yaml -- sleep 1',
  'wait --for=condition=Ready pod/p',
  'wait --for=condition=Ready pod/nope',
  'create deployment dep --image=nginx --replicas=2 --dry-run=client -o yaml',
  'create cm c2 --from-literal=a=b',
  'create secret generic s2 --from-literal=a=b -o yaml --dry-run=client',
  'create role r --verb=get --resource=pods',
  'create rolebinding rb --role=r --user=alice',
  'auth can-i get pods --as=alice',
  'auth whoami',
  'autoscale deploy web --max=3 --min=1',
  'scale deploy web --replicas=0',
  'taint node node-1 a=b',
  'cordon nope',
  'drain nope',
  'logs nope',
  'logs',
  'top node',
  'api-versions',
  'api-resources --api-group=apps',
  'explain pod.spec.restartPolicy',
  'explain deploy.spec.strategy',
  'diff -f -',
  'bogus',
  'get pods --bogus',
  'delete cm cfg c2',
  'delete pod p --now',
  'delete cm cfg --ignore-not-found',
  'delete -f -',
];

let plane: ControlPlane;
let directory: string;
let transport: TlsTransport;

async function start(kubernetesVersion: KubernetesVersion): Promise<void> {
  plane = await startControlPlane({ nodes: 1, kubernetesVersion });
  directory = temporaryDirectory('coxswain-kubectl-');
  const config = parseKubeconfig(plane.kubeconfig, { file: 'test' });
  transport = new TlsTransport(config, new CredentialFiles(config, clock), clock);
  writeFileSync(path.join(directory, 'config'), plane.kubeconfig);
  await upstream(`config set-context --current --namespace=${namespaces.upstream}`);
  for (const name of Object.values(namespaces)) await upstream(`create namespace ${name}`);
}

async function stop(): Promise<void> {
  transport.close();
  await plane.stop();
}

function upstream(line: string): Promise<Outcome> {
  const env = { KUBECONFIG: path.join(directory, 'config'), HOME: directory, TERM: 'dumb' };
  return run(program ?? '', line.split(' '), { cwd: directory, env, input: manifests });
}

async function own(line: string): Promise<Outcome> {
  let [stdout, stderr] = ['', ''];
  const terminal = {
    transport,
    clock,
    namespace: namespaces.own,
    readFile: () => Promise.resolve(manifests),
    out: (text: string) => void (stdout += text),
    err: (text: string) => void (stderr += text),
  };
  const code = await runKubectl(line.split(' '), terminal, new AbortController().signal);
  return { code, stdout, stderr };
}

/** Removes output that differs between runs, including the progress lines of a rollout. */
function comparable({ code, stdout, stderr }: Outcome): Outcome {
  const places = new Map(Object.values(namespaces).map((name) => [name, 'NAMESPACE']));
  const placeholders = new Placeholders([commands, manifests], new Map());
  const normal = (text: string): string =>
    normalizeOutput(text, { placeholders, places, generated: ['web', 'p', 'kube-api-access'] })
      .replace(/^(diff -u -N|---|\+\+\+) .*$/gm, '$1')
      .replace(/^Waiting for deployment .*\n/gm, '')
      .replace(/(web-<hash>)-\w{5}\b/g, '$1-POD')
      // normalizeOutput knows only 10.96.0.0/16, which is a part of this cluster's Service range.
      .replace(/\b(10|198)\.\d+\.\d+\.\d+\b|<ip>/g, 'ADDRESS')
      .trimEnd();
  return { code, stdout: normal(stdout), stderr: normal(stderr) };
}

const title = program === undefined ? 'not fetched: make deps' : 'the same words and exit codes';
(program === undefined ? describe.skip : describe).each(['1.36', newestKubernetesVersion] as const)(
  `kubectl with %s (${title})`,
  (version) => {
    beforeAll(() => start(version));
    afterAll(stop);

    test.each(commands)('%s', async (line) => {
      const wanted = comparable(await upstream(line));
      // Upstream's kubectl is 1.36. On a later server, the built-in one describes probes as 1.37 does.
      const probeFormat = version === '1.36' ? '$&' : 'successThreshold=$1 failureThreshold=$2';
      const stdout = wanted.stdout.replaceAll(/#success=(\d+) #failure=(\d+)/g, probeFormat);
      expect(comparable(await own(line))).toEqual({ ...wanted, stdout });
    });
  },
);
