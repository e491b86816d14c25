import type { CronJob, Job } from '../../../generated/types/batch-v1.ts';
import type { Lesson } from '../lesson.ts';
import { ownObjects, runs, type Seen } from '../lesson-state.ts';
import { webServers } from './web.ts';

const topic = 'changes';

const endedJobs = (seen: Seen) =>
  ownObjects<Job>(seen, 'jobs.batch').filter(({ status }) =>
    status?.conditions?.some((condition) => condition.type === 'Complete' && condition.status === 'True'),
  );

export const changes: readonly Lesson[] = [
  {
    id: 'undo',
    topic,
    title: { en: 'Back to what worked', ko: '되던 때로 되돌리기' },
    task: {
      en: 'The new version of the Deployment `web` does not come up, and there is no time to find out why. Get all its pods to run a version that works.',
      ko: '`web` 디플로이먼트의 새 버전이 올라오지 않는데 원인을 찾을 시간이 없습니다. 모든 파드가 동작하는 버전으로 실행되게 하세요.',
    },
    setup: [webServers('web', { replicas: 3 }), webServers('web', { replicas: 3, image: 'nginx:1.280' })],
    hints: [
      {
        en: '`kubectl rollout status deployment/web` waits; `kubectl rollout history deployment/web` lists the versions.',
        ko: '`kubectl rollout status deployment/web`은 기다리기만 합니다. 버전 목록은 `kubectl rollout history deployment/web`에 있습니다.',
      },
      { en: '`kubectl rollout undo deployment/web`', ko: '`kubectl rollout undo deployment/web`' },
    ],
    check: (seen) => runs(seen, 'web', 3),
    after: {
      en: 'A rollout that fails leaves most old pods alone: going back first and searching afterwards costs nobody anything.',
      ko: '실패한 롤아웃은 옛 파드를 대부분 그대로 둡니다. 먼저 되돌리고 원인은 나중에 찾아도 늦지 않습니다.',
    },
  },
  {
    id: 'endless-job',
    topic,
    title: { en: 'A Job that never ends', ko: '끝나지 않는 잡' },
    task: {
      en: 'The Job `import` should end after a few seconds, and has run since it was made. Let a Job `import` complete.',
      ko: '`import` 잡은 몇 초면 끝나야 하는데 계속 실행 중입니다. `import` 잡이 완료되게 하세요.',
    },
    setup: `${webServers('queue')}
---
apiVersion: batch/v1
kind: Job
metadata: { name: import }
spec:
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 1
      containers:
        - name: import
          image: busybox
          command:
            - sh
            - -c
            - until wget -q -T 2 -O /dev/null http://queue; do echo waiting for http://queue; sleep 2; done; echo imported
`,
    hints: [
      {
        en: '`kubectl logs job/import` shows what it does all the time.',
        ko: '`kubectl logs job/import`에 무엇을 하고 있는지 나옵니다.',
      },
      {
        en: 'It waits for an answer from `http://queue`. A Deployment `queue` runs; which kind gives it a name?',
        ko: '`http://queue`의 응답을 기다립니다. `queue` 디플로이먼트는 실행 중입니다. 이름은 무엇이 줄까요?',
      },
      { en: '`kubectl expose deployment queue --port=80`', ko: '`kubectl expose deployment queue --port=80`' },
    ],
    check: (seen) => endedJobs(seen).some(({ metadata }) => metadata.name === 'import'),
    after: {
      en: 'A Job is complete when its program ends with 0; waiting is no failure, and without `activeDeadlineSeconds` it may last for ever.',
      ko: '잡은 프로그램이 0으로 끝나야 완료됩니다. 기다리는 것은 실패가 아니어서 `activeDeadlineSeconds`가 없으면 끝나지 않을 수 있습니다.',
    },
  },
  {
    id: 'suspended',
    topic,
    title: { en: 'A report that stopped coming', ko: '오지 않는 보고서' },
    task: {
      en: 'The CronJob `report` should run every minute, and does not. Get it going, and wait for the first report.',
      ko: '`report` 크론잡은 매분 실행되어야 하는데 그러지 않습니다. 다시 돌게 하고 첫 보고서를 기다리세요.',
    },
    setup: `
apiVersion: batch/v1
kind: CronJob
metadata: { name: report }
spec:
  schedule: "* * * * *"
  suspend: true
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{ name: report, image: busybox, command: [date] }]
`,
    hints: [
      {
        en: '`kubectl get cronjobs` has a column that says it.',
        ko: '`kubectl get cronjobs`의 한 열에 답이 있습니다.',
      },
      {
        en: '`SUSPEND` is `True`. `kubectl edit cronjob report` changes `suspend`.',
        ko: '`SUSPEND`가 `True`입니다. `kubectl edit cronjob report`에서 `suspend`를 바꾸세요.',
      },
      {
        en: `\`kubectl patch cronjob report -p '{"spec":{"suspend":false}}'\``,
        ko: `\`kubectl patch cronjob report -p '{"spec":{"suspend":false}}'\``,
      },
    ],
    check: (seen) =>
      ownObjects<CronJob>(seen, 'cronjobs.batch').some(({ spec }) => spec?.suspend !== true) &&
      endedJobs(seen).some(({ metadata }) => metadata.ownerReferences?.some(({ kind }) => kind === 'CronJob')),
    after: {
      en: 'Suspending a CronJob is no error, so nothing reports it; when it goes on, the last turn that it missed comes at once.',
      ko: '크론잡을 멈춰 두는 것은 오류가 아니어서 아무도 알려 주지 않으며, 다시 돌게 하면 놓친 차례 중 마지막 것이 바로 실행됩니다.',
    },
  },
  {
    id: 'autoscaler',
    topic,
    title: { en: 'An autoscaler that knows nothing', ko: '아무것도 모르는 오토스케일러' },
    task: {
      en: 'The autoscaler of the Deployment `busy` cannot say how busy the pods are. Let it find out.',
      ko: '`busy` 디플로이먼트의 오토스케일러가 파드가 얼마나 바쁜지 알지 못합니다. 알 수 있게 하세요.',
    },
    setup: `${webServers('busy')}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: busy }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: busy }
  minReplicas: 1
  maxReplicas: 4
  metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 50 } } }]
`,
    look: 'kubectl get hpa -o jsonpath={.items[*].status.conditions[?(@.type=="ScalingActive")].status}',
    hints: [
      {
        en: '`kubectl get hpa` shows `<unknown>`, and `kubectl describe hpa busy` why.',
        ko: '`kubectl get hpa`에 `<unknown>`이 나오고, 이유는 `kubectl describe hpa busy`에 있습니다.',
      },
      {
        en: '50 percent of what? Of what the containers ask for, and they ask for nothing.',
        ko: '무엇의 50퍼센트일까요? 컨테이너가 요청한 CPU의 50퍼센트인데, 요청한 것이 없습니다.',
      },
      {
        en: '`kubectl set resources deployment busy --requests=cpu=100m`, and a minute of patience.',
        ko: '`kubectl set resources deployment busy --requests=cpu=100m`을 하고 1분쯤 기다리세요.',
      },
    ],
    check: (seen) => /True/.test(seen.said) && runs(seen, 'busy'),
    after: {
      en: 'An autoscaler compares use with requests: a container without requests has no percentage.',
      ko: '오토스케일러는 사용량을 요청량과 비교하므로, 요청량이 없는 컨테이너에는 퍼센트도 없습니다.',
    },
  },
];
