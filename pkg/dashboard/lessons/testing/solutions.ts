/** One command as somebody types it; `input` is what `-f -` reads. */
export type Step = string | { readonly line: string; readonly input: string };

const patch = (what: string, change: object, type = 'strategic'): string =>
  `kubectl patch ${what} --type=${type} -p '${JSON.stringify(change)}'`;

/** Changes the pods of a Deployment. */
const ofPods = (name: string, spec: object): string => patch(`deployment ${name}`, { spec: { template: { spec } } });

/** Changes the one container of a Deployment of web servers. */
const ofContainer = (name: string, change: object): string =>
  ofPods(name, { containers: [{ name: 'nginx', ...change }] });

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
 * Ways to solve each lesson, by its id. `{node}` is the lesson's node. For lessons on machines, what the commands there
 * leave in the API.
 */
export const roads: Readonly<Record<string, readonly (readonly Step[])[]>> = {
  'first-pod': [['kubectl run web --image=nginx'], ['kubectl create deployment web --image=nginx:1.29']],
  deployment: [['kubectl create deployment web --image=nginx']],
  scale: [['kubectl scale deployment web --replicas=4'], [patch('deployment web', { spec: { replicas: 5 } })]],
  expose: [['kubectl expose deployment web --port=80'], ['kubectl create service nodeport web --tcp=80:80']],
  rollout: [
    ['kubectl set image deployment/web nginx=nginx:1.29'],
    ['kubectl delete deployment web', 'kubectl create deployment web --image=nginx:1.29-alpine'],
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
      ofContainer('web', { envFrom: [{ configMapRef: { name: 'colors' } }] }),
    ],
  ],
  probe: [
    [ofContainer('web', { readinessProbe: { httpGet: { port: 80 } } })],
    [ofContainer('web', { readinessProbe: { exec: { command: ['curl', '-s', 'localhost'] } } })],
  ],
  volume: [[apply(claim('data', 'lesson-shelf'))]],
  drain: [
    ['kubectl drain {node} --ignore-daemonsets'],
    ['kubectl cordon {node}', 'kubectl delete pods --all --grace-period=1 --wait=false'],
  ],
  'bad-image': [
    ['kubectl set image deployment/shop nginx=nginx:1.28'],
    ['kubectl delete deployment shop', 'kubectl create deployment shop --image=httpd'],
  ],
  'wrong-command': [
    [
      ofPods('clock', {
        containers: [{ name: 'clock', command: ['sh', '-c', 'while true; do date; sleep 60; done'] }],
      }),
    ],
  ],
  'missing-config': [
    ['kubectl create configmap price-list --from-literal=currency=EUR'],
    [ofContainer('prices', { env: [{ name: 'CURRENCY', value: 'EUR', valueFrom: null }] })],
  ],
  'small-memory': [
    ['kubectl set resources deployment db --limits=memory=256Mi'],
    [ofPods('db', { containers: [{ name: 'postgres', resources: null }] })],
  ],
  'lying-probe': [
    [ofContainer('search', { readinessProbe: { httpGet: { port: 80 } } })],
    [ofContainer('search', { readinessProbe: null })],
  ],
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
    [ofPods('video', { tolerations: [{ key: 'lesson', operator: 'Exists' }] })],
  ],
  cordoned: [['kubectl uncordon {node}'], [ofPods('cache', { nodeSelector: null })]],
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
  'endless-job': [
    ['kubectl expose deployment queue --port=80'],
    ['kubectl delete job import', 'kubectl create job import --image=busybox -- date'],
  ],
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
