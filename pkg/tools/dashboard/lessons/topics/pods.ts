import type { Lesson } from '../lesson.ts';
import {
  everyPod,
  mayUseMoreMemory,
  printsDateEveryMinute,
  probesPort80,
  requiresVariable,
  runsImage,
} from '../checks.ts';
import { isReady } from '../lesson-state.ts';
import { nginxDeployment } from './web.ts';

const topic = 'pods';

export const pods: readonly Lesson[] = [
  {
    id: 'bad-image',
    topic,
    title: { en: 'ImagePullBackOff', ko: 'ImagePullBackOff' },
    concept: {
      en: 'The kubelet pulls an image from its registry before it starts the container. If the name or tag does not exist, the pod stays Pending.',
      ko: 'kubelet은 컨테이너를 시작하기 전에 레지스트리에서 이미지를 받습니다. 이름이나 태그가 없으면 파드는 Pending 상태로 남습니다.',
    },
    docs: 'concepts/containers/images',
    task: {
      en: 'The Deployment `shop` should run nginx, but its pod has never started. Fix it.',
      ko: '`shop` 디플로이먼트는 nginx를 실행해야 하는데 파드가 한 번도 시작되지 않았습니다. 고치세요.',
    },
    setup: nginxDeployment('shop', { image: 'nginx:1.2O' }),
    hints: [
      {
        en: '`kubectl get pods` shows the status. The events in `kubectl describe pods` show the image that was requested.',
        ko: '`kubectl get pods`에 상태가 나옵니다. `kubectl describe pods`의 이벤트에 요청한 이미지가 나옵니다.',
      },
      {
        en: 'Read the tag carefully: it ends with the letter O, not with a zero.',
        ko: '태그를 한 글자씩 읽어 보세요. 끝이 숫자 0이 아니라 알파벳 O입니다.',
      },
      {
        en: '`kubectl set image deployment/shop nginx=nginx:1.28`',
        ko: '`kubectl set image deployment/shop nginx=nginx:1.28`',
      },
    ],
    check: (state) => everyPod(state, 'shop', (pod) => runsImage(pod, 'nginx')),
    summary: {
      en: '`ErrImagePull` means that a pull failed. `ImagePullBackOff` means that the kubelet is waiting, longer each time, before it retries.',
      ko: '`ErrImagePull`은 이미지 풀이 실패했다는 뜻입니다. `ImagePullBackOff`는 kubelet이 간격을 늘려 가며 재시도를 기다린다는 뜻입니다.',
    },
  },
  {
    id: 'wrong-command',
    topic,
    title: { en: 'StartError: a wrong command', ko: 'StartError: 잘못된 명령' },
    concept: {
      en: 'The `command` field of a container replaces the entrypoint of its image. Its first element must be an executable in the image.',
      ko: '컨테이너의 `command` 필드는 이미지의 엔트리포인트를 대신합니다. 첫 요소는 이미지에 있는 실행 파일이어야 합니다.',
    },
    docs: 'tasks/inject-data-application/define-command-argument-container',
    task: {
      en: 'The Deployment `clock` should print the date every minute, but its container fails to start. Fix it, and wait until it has printed the date twice.',
      ko: '`clock` 디플로이먼트는 매분 시각을 출력해야 하는데 컨테이너가 시작조차 되지 않습니다. 고친 뒤 시각이 두 번 출력될 때까지 기다리세요.',
    },
    setup: `
apiVersion: apps/v1
kind: Deployment
metadata: { name: clock }
spec:
  selector: { matchLabels: { app: clock } }
  template:
    metadata: { labels: { app: clock } }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: clock
          image: busybox
          command: [shh, -c, "while true; do date; sleep 60; done"]
`,
    queries: ['kubectl logs deployment/clock --timestamps --tail=20'],
    hints: [
      {
        en: "A container that never started has no logs. `kubectl describe pods` shows the container runtime's error.",
        ko: '시작된 적 없는 컨테이너에는 로그가 없습니다. `kubectl describe pods`에 컨테이너 런타임의 오류가 나옵니다.',
      },
      { en: 'The shell is called `sh`.', ko: '셸의 이름은 `sh`입니다.' },
      {
        en: 'Run `kubectl edit deployment clock`, and fix the first element of `command`.',
        ko: '`kubectl edit deployment clock`을 실행하고 `command`의 첫 요소를 고치세요.',
      },
    ],
    check: (state) => isReady(state, 'clock') && printsDateEveryMinute(state.outputs[0] ?? ''),
    summary: {
      en: 'If the executable in `command` is not in the image, the container fails before it can log anything.',
      ko: '`command`의 실행 파일이 이미지에 없으면 컨테이너는 로그를 남기기 전에 실패합니다.',
    },
  },
  {
    id: 'missing-config',
    topic,
    title: { en: 'CreateContainerConfigError', ko: 'CreateContainerConfigError' },
    concept: {
      en: 'The kubelet builds the environment of a container before it starts it. Every ConfigMap, Secret and key that the container refers to must exist.',
      ko: 'kubelet은 컨테이너를 시작하기 전에 환경 변수를 구성합니다. 컨테이너가 참조하는 컨피그맵, 시크릿, 키가 모두 있어야 합니다.',
    },
    docs: 'concepts/configuration/configmap',
    task: {
      en: 'The pod of the Deployment `prices` does not start. Find out what it is missing, and provide it.',
      ko: '`prices` 디플로이먼트의 파드가 시작되지 않습니다. 무엇이 없는지 찾아 제공하세요.',
    },
    setup: nginxDeployment('prices', {
      container: 'env: [{ name: CURRENCY, valueFrom: { configMapKeyRef: { name: price-list, key: currency } } }]',
    }),
    hints: [
      {
        en: '`kubectl get pods` shows `CreateContainerConfigError`, and `kubectl describe pods` names the missing object.',
        ko: '`kubectl get pods`에는 `CreateContainerConfigError`가, `kubectl describe pods`에는 없는 오브젝트의 이름이 나옵니다.',
      },
      {
        en: 'The container needs the key `currency` of the ConfigMap `price-list`.',
        ko: '컨테이너에는 `price-list` 컨피그맵의 `currency` 키가 필요합니다.',
      },
      {
        en: '`kubectl create configmap price-list --from-literal=currency=EUR`',
        ko: '`kubectl create configmap price-list --from-literal=currency=KRW`',
      },
    ],
    check: (state) => everyPod(state, 'prices', (pod) => requiresVariable(pod, 'CURRENCY')),
    summary: {
      en: 'A pod waits indefinitely for its ConfigMaps and Secrets, and starts on its own when they exist.',
      ko: '파드는 컨피그맵과 시크릿이 생길 때까지 기다렸다가 스스로 시작합니다.',
    },
  },
  {
    id: 'small-memory',
    topic,
    title: { en: 'OOMKilled: memory limits', ko: 'OOMKilled: 메모리 제한' },
    concept: {
      en: 'A memory limit is the most memory that a container may use. If it exceeds the limit, the kernel kills it.',
      ko: '메모리 제한은 컨테이너가 쓸 수 있는 최대 메모리입니다. 제한을 넘으면 커널이 컨테이너를 강제로 종료합니다.',
    },
    docs: 'concepts/configuration/manage-resources-containers',
    task: {
      en: 'The PostgreSQL container of the Deployment `db` keeps restarting, although its image has not changed. Make it run.',
      ko: '`db` 디플로이먼트의 PostgreSQL 컨테이너가 이미지는 그대로인데 계속 재시작됩니다. 실행되게 하세요.',
    },
    setup: `
apiVersion: apps/v1
kind: Deployment
metadata: { name: db }
spec:
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      containers:
        - name: postgres
          image: postgres:17
          env: [{ name: POSTGRES_PASSWORD, value: lesson }]
          resources: { requests: { memory: 16Mi }, limits: { memory: 16Mi } }
`,
    hints: [
      {
        en: '`kubectl describe pods` shows the `Last State` of the container, with a reason and an exit code.',
        ko: '`kubectl describe pods`의 `Last State`에 종료 이유와 종료 코드가 나옵니다.',
      },
      {
        en: '`OOMKilled` and exit code 137 mean that it exceeded its memory limit, which is 16Mi.',
        ko: '`OOMKilled`와 종료 코드 137은 메모리 제한인 16Mi를 초과했다는 뜻입니다.',
      },
      {
        en: '`kubectl set resources deployment db --limits=memory=256Mi`',
        ko: '`kubectl set resources deployment db --limits=memory=256Mi`',
      },
    ],
    check: (state) => everyPod(state, 'db', (pod) => runsImage(pod, 'postgres') && mayUseMoreMemory(pod, '16Mi')),
    summary: {
      en: 'A container that exceeds its CPU limit is throttled. One that exceeds its memory limit is killed.',
      ko: 'CPU 제한을 넘는 컨테이너는 스로틀링되고, 메모리 제한을 넘는 컨테이너는 강제로 종료됩니다.',
    },
  },
  {
    id: 'lying-probe',
    topic,
    title: { en: 'Fix a readiness probe', ko: '준비성 프로브 고치기' },
    concept: {
      en: 'A pod can be Running without being Ready. This happens when its readiness probe fails, even if the probe itself is what is wrong.',
      ko: '파드는 Running이어도 Ready가 아닐 수 있습니다. 준비성 프로브가 실패하면 그렇게 되며, 프로브 자체가 잘못된 경우도 마찬가지입니다.',
    },
    docs: 'tasks/configure-pod-container/configure-liveness-readiness-startup-probes',
    task: {
      en: 'The application in the Deployment `search` works, but its pod never becomes Ready. Fix its readiness probe.',
      ko: '`search` 디플로이먼트의 애플리케이션은 동작하는데 파드가 Ready가 되지 않습니다. 준비성 프로브를 고치세요.',
    },
    setup: nginxDeployment('search', { container: 'readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 2 }' }),
    hints: [
      {
        en: 'The events in `kubectl describe pods` show which probe fails.',
        ko: '`kubectl describe pods`의 이벤트에 어떤 프로브가 실패하는지 나옵니다.',
      },
      {
        en: 'The probe uses port 8080. `kubectl logs deployment/search` shows that nginx listens on port 80.',
        ko: '프로브는 8080번 포트를 씁니다. `kubectl logs deployment/search`를 보면 nginx는 80번 포트에서 수신합니다.',
      },
      {
        en: 'Run `kubectl edit deployment search`, and set the port of `readinessProbe` to 80.',
        ko: '`kubectl edit deployment search`에서 `readinessProbe`의 포트를 80으로 바꾸세요.',
      },
    ],
    check: (state) => everyPod(state, 'search', probesPort80),
    summary: {
      en: 'A failing readiness probe does not restart the container. It only removes the pod from the endpoints of its Services.',
      ko: '준비성 프로브가 실패해도 컨테이너는 재시작되지 않습니다. 파드가 서비스의 엔드포인트에서 제외될 뿐입니다.',
    },
  },
];
