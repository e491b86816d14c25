import type { Lesson } from '../lesson.ts';

/** A command line, optionally with standard input. */
export type Step = string | { readonly line: string; readonly input: string };

/** Alternative sequences of steps, by lesson ID. */
type Solutions = Readonly<Record<string, readonly (readonly Step[])[]>>;

const patch = (what: string, change: object, type = 'strategic'): string =>
  `kubectl patch ${what} --type=${type} -p '${JSON.stringify(change)}'`;

/** Patches a Deployment's pod template. */
const patchPods = (name: string, spec: object): string => patch(`deployment ${name}`, { spec: { template: { spec } } });

/** Patches the container of an nginx Deployment. */
const patchContainer = (name: string, change: object): string =>
  patchPods(name, { containers: [{ name: 'nginx', ...change }] });

const clockScript = (script: string): string =>
  patchPods('clock', { containers: [{ name: 'clock', command: ['sh', '-c', script] }] });

const claim = (name: string, storageClassName: string): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name },
    spec: { storageClassName, accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  });

const volume = (name: string, storageClassName: string): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name },
    spec: {
      storageClassName,
      capacity: { storage: '1Gi' },
      accessModes: ['ReadWriteOnce'],
      hostPath: { path: '/tmp/photos' },
    },
  });

const apply = (input: string): Step => ({ line: 'kubectl apply -f -', input });

const fileSource = { 'kubernetes.io/config.source': 'file' };

/**
 * Correct solutions, by lesson ID. `{node}` is the lesson's node. For lessons that are solved on a node, the steps
 * reproduce the effects in the API.
 */
export const solutions: Solutions = {
  'first-pod': [['kubectl run web --image=nginx'], ['kubectl create deployment web --image=nginx:1.29']],
  deployment: [['kubectl create deployment web --image=nginx']],
  scale: [['kubectl scale deployment web --replicas=4'], [patch('deployment web', { spec: { replicas: 4 } })]],
  expose: [['kubectl expose deployment web --port=80'], ['kubectl create service nodeport web --tcp=80:80']],
  rollout: [
    ['kubectl set image deployment/web nginx=nginx:1.29'],
    ['kubectl delete deployment web', 'kubectl create deployment web --image=nginx:1.29-alpine --replicas=3'],
  ],
  labels: [
    ['kubectl label pod blue live=yes', 'kubectl label pod green live-'],
    ['kubectl set selector service shop color=blue'],
  ],
  configmap: [
    [
      'kubectl create configmap settings --from-literal=COLOR=blue',
      'kubectl set env deployment/web --from=configmap/settings',
    ],
    [
      'kubectl create configmap colors --from-literal=COLOR=blue',
      patchContainer('web', { envFrom: [{ configMapRef: { name: 'colors' } }] }),
    ],
  ],
  probe: [
    [patchContainer('web', { readinessProbe: { httpGet: { port: 80 } } })],
    [patchContainer('web', { readinessProbe: { exec: { command: ['curl', '-s', 'localhost'] } } })],
  ],
  volume: [[apply(claim('data', 'lesson-shelf'))]],
  drain: [
    ['kubectl drain {node} --ignore-daemonsets'],
    ['kubectl cordon {node}', 'kubectl delete pods --all --grace-period=1 --wait=false'],
  ],
  'bad-image': [
    ['kubectl set image deployment/shop nginx=nginx:1.28'],
    ['kubectl delete deployment shop', 'kubectl create deployment shop --image=docker.io/library/nginx'],
  ],
  'wrong-command': [
    [clockScript('while true; do date; sleep 60; done')],
    [clockScript('while sleep 1m; do date +%T; done')],
  ],
  'missing-config': [
    ['kubectl create configmap price-list --from-literal=currency=EUR'],
    [patchContainer('prices', { env: [{ name: 'CURRENCY', value: 'EUR', valueFrom: null }] })],
  ],
  'small-memory': [
    ['kubectl set resources deployment db --limits=memory=256Mi'],
    [patchPods('db', { containers: [{ name: 'postgres', resources: null }] })],
  ],
  'lying-probe': [[patchContainer('search', { readinessProbe: { httpGet: { port: 80 } } })]],
  'wrong-selector': [
    ['kubectl set selector service cart app=cart'],
    ['kubectl delete service cart', 'kubectl expose deployment cart --port=80'],
  ],
  'no-endpoints': [['kubectl scale deployment pay --replicas=2'], ['kubectl run pay --image=nginx --labels=app=pay']],
  'wrong-port': [
    [patch('service blog', { spec: { ports: [{ port: 80, targetPort: 80 }] } })],
    ['kubectl delete service blog', 'kubectl expose deployment blog --port=80'],
  ],
  'no-room': [
    ['kubectl set resources deployment report --requests=cpu=100m'],
    ['kubectl delete deployment report', 'kubectl create deployment report --image=nginx'],
  ],
  taint: [
    ['kubectl taint node {node} lesson-'],
    [patchPods('video', { tolerations: [{ key: 'lesson', operator: 'Exists' }] })],
  ],
  cordoned: [['kubectl uncordon {node}']],
  quota: [['kubectl delete resourcequota small'], [patch('resourcequota small', { spec: { hard: { pods: '10' } } })]],
  'no-class': [
    [apply(volume('photos-1', 'lesson-quick'))],
    [
      'kubectl delete pvc photos --wait=false',
      'kubectl delete pods --all --grace-period=1',
      apply(claim('photos', 'by-hand')),
      apply(volume('photos-2', 'by-hand')),
    ],
  ],
  'blocked-drain': [
    ['kubectl scale deployment vote --replicas=3', 'kubectl drain {node} --ignore-daemonsets'],
    ['kubectl delete pdb vote', 'kubectl drain {node} --ignore-daemonsets'],
  ],
  undo: [['kubectl rollout undo deployment/web'], ['kubectl set image deployment/web nginx=nginx:1.29']],
  'endless-job': [['kubectl expose deployment queue --port=80']],
  suspended: [
    [patch('cronjob report', { spec: { suspend: false } })],
    ['kubectl delete cronjob report', `kubectl create cronjob report --image=busybox --schedule='* * * * *' -- date`],
  ],
  autoscaler: [['kubectl set resources deployment busy --requests=cpu=100m']],
  'missing-role': [
    [
      'kubectl create role reader --verb=list --resource=pods',
      'kubectl create rolebinding robot-reads --role=reader --serviceaccount=lesson-missing-role:robot',
    ],
    ['kubectl create rolebinding robot-views --clusterrole=view --serviceaccount=lesson-missing-role:robot'],
  ],
  finalizer: [
    ['kubectl delete pod old --wait=false', patch('pod old', { metadata: { finalizers: null } }, 'merge')],
    [patch('pod old', { metadata: { finalizers: null } }, 'merge'), 'kubectl delete pod old --force --grace-period=0'],
  ],
  'static-pod': [
    [
      apply(
        JSON.stringify({
          apiVersion: 'v1',
          kind: 'Pod',
          metadata: { name: 'hello-w1-k8s', annotations: fileSource },
          spec: { containers: [{ name: 'hello', image: 'nginx' }] },
        }),
      ),
    ],
  ],
  'expired-certificate': [['kubectl create configmap renewed']],
  'lost-quorum': [['kubectl create configmap decided']],
  'restored-backup': [['kubectl create configmap kept', 'kubectl delete configmap accident']],
};

const emptyDir = (name: string): object => ({ volumes: [{ name, emptyDir: {}, persistentVolumeClaim: null }] });
const fakeClient = ['kubectl delete pod visitor', 'kubectl run visitor --image=nginx'];
const blue = 'kubectl create configmap blue --from-literal=COLOR=blue';
const red = [
  'kubectl create configmap red --from-literal=COLOR=red',
  'kubectl set env deployment/web --from=configmap/red',
];

/** Attempts that look plausible, or that hide the symptom, but do not do what the task says. */
export const wrongSolutions: Solutions = {
  'first-pod': [
    ['kubectl run a --image=ngnix', 'kubectl run b --image=my-nginx', 'kubectl run c --image=nginx -- sleep 1d'],
    [`kubectl run web --image=nginx -- sh -c 'echo nginx; sleep 1d'`],
  ],
  deployment: [['kubectl run web --image=nginx', 'kubectl create deployment other --image=httpd']],
  scale: [
    ['kubectl scale deployment web --replicas=3', 'kubectl run extra --image=nginx'],
    ['kubectl scale deployment web --replicas=5'],
  ],
  expose: [
    ['kubectl expose deployment web --port=8080'],
    ['kubectl run other --image=nginx', 'kubectl expose pod other --name=web --port=80'],
    fakeClient,
  ],
  rollout: [
    ['kubectl set image deployment/web nginx=nginx:1.27'],
    ['kubectl scale deployment web --replicas=1', 'kubectl set image deployment/web nginx=nginx:1.29'],
  ],
  labels: [['kubectl label pod blue live=yes']],
  configmap: [
    [blue, ...red],
    [blue, 'kubectl set env deployment/web COLOR=blue'],
    [...red, 'kubectl rollout status deployment/web', patch('configmap red', { data: { COLOR: 'blue' } })],
  ],
  probe: [
    [patchContainer('web', { readinessProbe: { exec: { command: ['true'] } } })],
    [patchContainer('web', { readinessProbe: { exec: { command: ['echo', 'curl', 'localhost'] } } })],
    [patchContainer('web', { livenessProbe: { httpGet: { port: 80 } } })],
  ],
  volume: [[patchPods('notes', emptyDir('data'))], [apply(volume('other', 'other')), apply(claim('data', 'other'))]],
  drain: [
    ['kubectl scale deployment web --replicas=2', 'kubectl drain {node} --ignore-daemonsets'],
    ['kubectl delete pods --all'],
  ],
  'bad-image': [['kubectl set image deployment/shop nginx=ngnix'], ['kubectl set image deployment/shop nginx=shop']],
  'wrong-command': [
    [patchPods('clock', { containers: [{ name: 'clock', command: ['sleep', '1d'] }] })],
    [clockScript('while true; do echo date; sleep 60; done')],
    [clockScript('while true; do date; sleep 600; done')],
  ],
  'missing-config': [
    ['kubectl set env deployment/prices CURRENCY-'],
    ['kubectl create configmap price-list --from-literal=CURRENCY=EUR'],
  ],
  'small-memory': [
    ['kubectl set image deployment/db postgres=nginx'],
    ['kubectl set resources deployment db --limits=cpu=1'],
  ],
  'lying-probe': [[patchContainer('search', { readinessProbe: null })]],
  'wrong-selector': [fakeClient, ['kubectl run other --image=nginx --labels=app=card']],
  'no-endpoints': [fakeClient],
  'wrong-port': [[patch('service blog', { spec: { ports: [{ port: 8080, targetPort: 80 }] } }, 'merge')]],
  'no-room': [
    ['kubectl set resources deployment report --requests=cpu=100'],
    [patchPods('report', { nodeName: 'node-1' })],
  ],
  taint: [[patchPods('video', { nodeSelector: null })]],
  cordoned: [[patchPods('cache', { nodeSelector: null })]],
  quota: [['kubectl scale deployment team --replicas=2']],
  'no-class': [[patchPods('photos', emptyDir('photos'))]],
  'blocked-drain': [
    ['kubectl cordon {node}'],
    ['kubectl delete pdb vote', 'kubectl scale deployment vote --replicas=1', 'kubectl drain {node}'],
  ],
  undo: [
    ['kubectl set image deployment/web nginx=anything'],
    ['kubectl delete pods --field-selector=status.phase=Pending --wait=false'],
    ['kubectl rollout pause deployment/web', 'kubectl delete pods --field-selector=status.phase=Pending --wait=false'],
    ['kubectl delete replicasets --all --cascade=orphan'],
  ],
  'endless-job': [
    ['kubectl delete job import', 'kubectl create job import --image=busybox -- date'],
    ['kubectl delete job import', 'kubectl create job import --image=busybox -- echo until wget'],
  ],
  suspended: [['kubectl create job once --from=cronjob/report']],
  autoscaler: [['kubectl set resources deployment busy --requests=memory=100Mi']],
  'missing-role': [
    ['kubectl create rolebinding robot-admin --clusterrole=admin --serviceaccount=lesson-missing-role:robot'],
  ],
  finalizer: [['kubectl delete pod old --force --grace-period=0 --wait=false']],
  'static-pod': [['kubectl run hello --image=nginx']],
  'expired-certificate': [['kubectl create secret generic renewed']],
  'lost-quorum': [['kubectl create configmap decided --dry-run=server']],
  'restored-backup': [['kubectl create configmap kept']],
};

/** What users try on any broken Deployment: they delete its pods, restart it and scale it to zero. */
export function genericAttempts({ setup = [] }: Lesson): readonly (readonly Step[])[] {
  if (![setup].flat().join().includes('kind: Deployment')) return [];
  return [
    [
      'kubectl delete pods --all --wait=false',
      'kubectl rollout restart deployments',
      'kubectl scale deployments --all --replicas=0',
    ],
  ];
}
