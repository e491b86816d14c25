import type { CronJob, Job } from '../../../../generated/types/batch-v1.ts';
import type { Lesson } from '../lesson.ts';
import { everyPod, runsImage } from '../checks.ts';
import { lessonObjects, type LessonState } from '../lesson-state.ts';
import { nginxDeployment } from './web.ts';

const topic = 'rollouts';

const completedJobs = (state: LessonState) =>
  lessonObjects<Job>(state, 'jobs.batch').filter(({ status }) =>
    status?.conditions?.some((condition) => condition.type === 'Complete' && condition.status === 'True'),
  );

const importScript =
  'until wget -q -T 2 -O /dev/null http://queue; do echo waiting for http://queue; sleep 2; done; echo imported';

export const rollouts: readonly Lesson[] = [
  {
    id: 'undo',
    topic,
    title: { en: 'Roll back a Deployment', ko: '디플로이먼트 롤백하기' },
    concept: {
      en: 'A Deployment keeps the ReplicaSets of its earlier revisions. You can roll back to any of them.',
      ko: '디플로이먼트는 이전 리비전의 레플리카셋을 보관합니다. 그중 어느 것으로든 롤백할 수 있습니다.',
    },
    docs: 'concepts/workloads/controllers/deployment',
    task: {
      en: 'The latest rollout of the Deployment `web` is stuck, and there is no time to debug it. Get all three replicas onto a working version of nginx.',
      ko: '`web` 디플로이먼트의 최신 롤아웃이 멈췄고 디버깅할 시간이 없습니다. 레플리카 세 개 모두 동작하는 nginx 버전으로 실행되게 하세요.',
    },
    setup: [nginxDeployment('web', { replicas: 3 }), nginxDeployment('web', { replicas: 3, image: 'nginx:1.280' })],
    hints: [
      {
        en: '`kubectl rollout status deployment/web` keeps waiting. `kubectl rollout history deployment/web` lists the revisions.',
        ko: '`kubectl rollout status deployment/web`은 계속 기다립니다. `kubectl rollout history deployment/web`은 리비전을 나열합니다.',
      },
      { en: '`kubectl rollout undo deployment/web`', ko: '`kubectl rollout undo deployment/web`' },
    ],
    check: (state) => everyPod(state, 'web', (pod) => runsImage(pod, 'nginx'), 3),
    summary: {
      en: 'A failed rollout leaves most old pods running. Roll back first, and debug afterwards.',
      ko: '롤아웃이 실패해도 이전 파드는 대부분 계속 실행됩니다. 먼저 롤백하고 디버깅은 나중에 하세요.',
    },
  },
  {
    id: 'endless-job',
    topic,
    title: { en: 'A Job that never completes', ko: '완료되지 않는 잡' },
    concept: {
      en: 'A Job runs pods until they exit successfully. A pod that hangs has neither succeeded nor failed, so the Job keeps waiting.',
      ko: '잡은 파드가 성공적으로 종료될 때까지 실행합니다. 멈춰 있는 파드는 성공도 실패도 아니므로 잡은 계속 기다립니다.',
    },
    docs: 'concepts/workloads/controllers/job',
    task: {
      en: 'The Job `import` should take a few seconds, but is still running. Make it complete without changing its command.',
      ko: '`import` 잡은 몇 초면 끝나야 하는데 계속 실행 중입니다. 명령을 바꾸지 않고 완료되게 하세요.',
    },
    setup: `${nginxDeployment('queue')}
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
            - ${importScript}
`,
    hints: [
      {
        en: '`kubectl logs job/import` shows what it is doing.',
        ko: '`kubectl logs job/import`에 무엇을 하고 있는지 나옵니다.',
      },
      {
        en: 'It is waiting for `http://queue`. The Deployment `queue` is running. Which kind of object gives it a DNS name?',
        ko: '`http://queue`를 기다리고 있습니다. `queue` 디플로이먼트는 실행 중입니다. 어떤 종류의 오브젝트가 DNS 이름을 제공할까요?',
      },
      { en: '`kubectl expose deployment queue --port=80`', ko: '`kubectl expose deployment queue --port=80`' },
    ],
    check: (state) =>
      completedJobs(state).some(
        ({ metadata, spec }) =>
          metadata.name === 'import' &&
          spec?.template.spec?.containers[0]?.command?.join(' ') === `sh -c ${importScript}`,
      ),
    summary: {
      en: 'A Job completes when its container exits with code 0. Without `activeDeadlineSeconds`, it can run forever.',
      ko: '잡은 컨테이너가 코드 0으로 종료되면 완료됩니다. `activeDeadlineSeconds`가 없으면 끝없이 실행될 수 있습니다.',
    },
  },
  {
    id: 'suspended',
    topic,
    title: { en: 'A suspended CronJob', ko: '일시 중지된 크론잡' },
    concept: {
      en: 'A CronJob creates Jobs on a schedule. While its `suspend` field is true, it creates none.',
      ko: '크론잡은 일정에 따라 잡을 만듭니다. `suspend` 필드가 true인 동안에는 잡을 만들지 않습니다.',
    },
    docs: 'concepts/workloads/controllers/cron-jobs',
    task: {
      en: 'The CronJob `report` should run every minute, but creates no Jobs. Fix it, and wait for the first Job to complete.',
      ko: '`report` 크론잡은 매분 실행되어야 하는데 잡을 만들지 않습니다. 고친 다음 첫 잡이 완료될 때까지 기다리세요.',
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
        en: 'One of the columns of `kubectl get cronjobs` shows the cause.',
        ko: '`kubectl get cronjobs`의 한 열에 답이 있습니다.',
      },
      {
        en: '`SUSPEND` is `True`. Change `suspend` with `kubectl edit cronjob report`.',
        ko: '`SUSPEND`가 `True`입니다. `kubectl edit cronjob report`에서 `suspend`를 바꾸세요.',
      },
      {
        en: `\`kubectl patch cronjob report -p '{"spec":{"suspend":false}}'\``,
        ko: `\`kubectl patch cronjob report -p '{"spec":{"suspend":false}}'\``,
      },
    ],
    check: (state) =>
      lessonObjects<CronJob>(state, 'cronjobs.batch').some(
        ({ spec }) => spec?.suspend !== true && /^\*(?:\/1)?(?: \*){4}$/.test(spec.schedule),
      ) &&
      completedJobs(state).some(({ metadata }) => metadata.ownerReferences?.some(({ kind }) => kind === 'CronJob')),
    summary: {
      en: 'A suspended CronJob reports no error. When it resumes, it immediately starts the most recent missed run.',
      ko: '일시 중지된 크론잡은 오류를 보고하지 않습니다. 재개하면 가장 최근에 놓친 실행을 바로 시작합니다.',
    },
  },
  {
    id: 'autoscaler',
    topic,
    title: { en: 'HorizontalPodAutoscaler', ko: 'HorizontalPodAutoscaler' },
    concept: {
      en: 'A HorizontalPodAutoscaler adjusts the number of replicas to a metric. CPU utilization is measured as a percentage of the CPU request.',
      ko: 'HorizontalPodAutoscaler는 메트릭에 따라 레플리카 수를 조정합니다. CPU 사용률은 CPU 요청량에 대한 비율로 계산합니다.',
    },
    docs: 'tasks/run-application/horizontal-pod-autoscale',
    task: {
      en: 'The HorizontalPodAutoscaler of the Deployment `busy` cannot compute the CPU utilization. Fix it.',
      ko: '`busy` 디플로이먼트의 HorizontalPodAutoscaler가 CPU 사용률을 계산하지 못합니다. 고치세요.',
    },
    setup: `${nginxDeployment('busy')}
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
    queries: ['kubectl get hpa -o jsonpath={.items[*].status.conditions[?(@.type=="ScalingActive")].status}'],
    hints: [
      {
        en: '`kubectl get hpa` shows `<unknown>`, and `kubectl describe hpa busy` shows why.',
        ko: '`kubectl get hpa`에 `<unknown>`이 나오고, 이유는 `kubectl describe hpa busy`에 있습니다.',
      },
      {
        en: 'The target is 50 percent of the CPU request, but the container has no request.',
        ko: '목표는 CPU 요청의 50퍼센트인데 컨테이너에 요청이 없습니다.',
      },
      {
        en: 'Run `kubectl set resources deployment busy --requests=cpu=100m`, and wait a minute.',
        ko: '`kubectl set resources deployment busy --requests=cpu=100m`을 하고 1분쯤 기다리세요.',
      },
    ],
    check: (state) =>
      /True/.test(state.outputs[0] ?? '') && everyPod(state, 'busy', ({ requestedCpu }) => requestedCpu > 0),
    summary: {
      en: 'Utilization is usage divided by requests. A container without requests has no utilization.',
      ko: '사용률은 사용량을 요청으로 나눈 값입니다. 요청이 없는 컨테이너에는 사용률이 없습니다.',
    },
  },
];
