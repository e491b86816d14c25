import type { Lesson } from '../lesson.ts';
import { runs } from '../lesson-state.ts';
import { webServers } from './web.ts';

const topic = 'pods';

export const pods: readonly Lesson[] = [
  {
    id: 'bad-image',
    topic,
    title: { en: 'An image that nobody has', ko: '아무 데도 없는 이미지' },
    task: {
      en: 'The Deployment `shop` has never run. Get it to run.',
      ko: '`shop` 디플로이먼트가 한 번도 실행되지 않았습니다. 실행되게 하세요.',
    },
    setup: webServers('shop', { image: 'nginx:1.2O' }),
    hints: [
      {
        en: '`kubectl get pods` has a word for it. `kubectl describe pods` says at its end what was tried.',
        ko: '`kubectl get pods`에 상태가 나오고, `kubectl describe pods`의 끝에 무엇을 시도했는지 나옵니다.',
      },
      {
        en: 'Read the tag letter by letter: its end is the letter O.',
        ko: '태그를 한 글자씩 읽어 보세요. 끝이 숫자 0이 아니라 알파벳 O입니다.',
      },
      {
        en: '`kubectl set image deployment/shop nginx=nginx:1.28`',
        ko: '`kubectl set image deployment/shop nginx=nginx:1.28`',
      },
    ],
    check: (seen) => runs(seen, 'shop'),
    after: {
      en: '`ErrImagePull` and `ImagePullBackOff` mean the same: the registry did not give this image, and the node tries again, later each time.',
      ko: '`ErrImagePull`과 `ImagePullBackOff`는 같은 뜻입니다. 레지스트리가 이미지를 주지 않았고, 노드가 간격을 늘려 가며 다시 시도합니다.',
    },
  },
  {
    id: 'wrong-command',
    topic,
    title: { en: 'A command with a slip', ko: '잘못 적은 명령' },
    task: {
      en: 'The Deployment `clock` should print the time every minute. Its container does not even start.',
      ko: '`clock` 디플로이먼트는 매분 시각을 출력해야 하는데 컨테이너가 시작조차 되지 않습니다. 고치세요.',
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
    hints: [
      {
        en: 'A container that never started has no log. `kubectl describe pods` has the words of the runtime.',
        ko: '시작하지 못한 컨테이너에는 로그가 없습니다. 런타임이 한 말은 `kubectl describe pods`에 있습니다.',
      },
      { en: 'The shell is called `sh`.', ko: '셸의 이름은 `sh`입니다.' },
      {
        en: '`kubectl edit deployment clock`, and mend the first word of `command`.',
        ko: '`kubectl edit deployment clock`에서 `command`의 첫 단어를 고치세요.',
      },
    ],
    check: (seen) => runs(seen, 'clock'),
    after: {
      en: '`command` replaces what the image would run; if its first word is no program of the image, nothing starts.',
      ko: '`command`는 이미지가 실행할 명령을 대신하며, 첫 단어가 이미지에 있는 프로그램이 아니면 아무것도 시작되지 않습니다.',
    },
  },
  {
    id: 'missing-config',
    topic,
    title: { en: 'Settings that are not there', ko: '없는 설정' },
    task: {
      en: 'The Deployment `prices` waits for something. Find out what, and let it run.',
      ko: '`prices` 디플로이먼트가 무언가를 기다립니다. 무엇인지 찾아 실행되게 하세요.',
    },
    setup: webServers('prices', {
      container: 'env: [{ name: CURRENCY, valueFrom: { configMapKeyRef: { name: price-list, key: currency } } }]',
    }),
    hints: [
      {
        en: '`kubectl get pods` says `CreateContainerConfigError`; `kubectl describe pods` names what is missing.',
        ko: '`kubectl get pods`에는 `CreateContainerConfigError`가, `kubectl describe pods`에는 빠진 것의 이름이 나옵니다.',
      },
      {
        en: 'The container wants the key `currency` of the ConfigMap `price-list`.',
        ko: '컨테이너는 `price-list` 컨피그맵의 `currency` 키를 원합니다.',
      },
      {
        en: '`kubectl create configmap price-list --from-literal=currency=EUR`',
        ko: '`kubectl create configmap price-list --from-literal=currency=KRW`',
      },
    ],
    check: (seen) => runs(seen, 'prices'),
    after: {
      en: 'A pod waits for its ConfigMaps and Secrets as long as it takes, and starts by itself when they are there.',
      ko: '파드는 컨피그맵과 시크릿이 생길 때까지 기다렸다가 스스로 시작합니다.',
    },
  },
  {
    id: 'small-memory',
    topic,
    title: { en: 'Too little memory', ko: '모자란 메모리' },
    task: {
      en: 'The database `db` ends again and again. Nobody has changed its program. Let it run.',
      ko: '`db` 데이터베이스가 계속 종료됩니다. 프로그램은 아무도 바꾸지 않았습니다. 실행되게 하세요.',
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
        en: '`kubectl describe pods` has the `Last State` of the container, with a reason and an exit code.',
        ko: '`kubectl describe pods`의 `Last State`에 종료 이유와 종료 코드가 나옵니다.',
      },
      {
        en: '`OOMKilled` and 137: it needed more memory than its limit, and was killed. The limit is 16Mi.',
        ko: '`OOMKilled`와 137은 한도보다 많은 메모리를 쓰려다 강제로 종료되었다는 뜻입니다. 한도는 16Mi입니다.',
      },
      {
        en: '`kubectl set resources deployment db --limits=memory=256Mi`',
        ko: '`kubectl set resources deployment db --limits=memory=256Mi`',
      },
    ],
    check: (seen) => runs(seen, 'db'),
    after: {
      en: 'Whoever needs more processor than the limit becomes slower; whoever needs more memory is killed.',
      ko: 'CPU 한도를 넘으면 느려지지만, 메모리 한도를 넘으면 강제로 종료됩니다.',
    },
  },
  {
    id: 'lying-probe',
    topic,
    title: { en: 'A probe that lies', ko: '거짓말하는 프로브' },
    task: {
      en: 'The program of the Deployment `search` works, and yet its pod is never ready. Let it become ready.',
      ko: '`search` 디플로이먼트의 프로그램은 잘 돌아가는데 파드가 준비되지 않습니다. 준비되게 하세요.',
    },
    setup: webServers('search', { container: 'readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 2 }' }),
    hints: [
      {
        en: '`kubectl describe pods`: the events at the end say which question fails.',
        ko: '`kubectl describe pods` 끝의 이벤트에 어떤 확인이 실패하는지 나옵니다.',
      },
      {
        en: 'It asks at port 8080. `kubectl logs deployment/search` shows a program that runs: nginx answers at port 80.',
        ko: '프로브는 8080번 포트에 묻습니다. `kubectl logs deployment/search`를 보면 프로그램은 돌아갑니다. nginx는 80번에서 응답합니다.',
      },
      {
        en: '`kubectl edit deployment search`, and give `readinessProbe` the port 80.',
        ko: '`kubectl edit deployment search`에서 `readinessProbe`의 포트를 80으로 바꾸세요.',
      },
    ],
    check: (seen) => runs(seen, 'search'),
    after: {
      en: 'A failing readiness probe ends nothing: the pod runs on, and no Service leads to it.',
      ko: '준비성 프로브가 실패해도 파드는 계속 실행되지만, 어떤 서비스도 그 파드로 연결되지 않습니다.',
    },
  },
];
