import type { Lesson } from '../lesson.ts';
import { runs } from '../lesson-state.ts';
import { visitorOf } from './client-pod.ts';
import { serviceOf, webServers } from './web.ts';

const topic = 'services';

/** In each, a pod `visitor` asks for a page and gets no answer. */
export const services: readonly Lesson[] = [
  {
    id: 'wrong-selector',
    topic,
    title: { en: 'A Service that finds nobody', ko: '아무도 찾지 못하는 서비스' },
    task: {
      en: 'The pod `visitor` gets no answer from `http://cart`, though the Deployment `cart` runs. Let it get one.',
      ko: '`cart` 디플로이먼트는 실행 중인데 `visitor` 파드는 `http://cart`에서 응답을 받지 못합니다. 응답을 받게 하세요.',
    },
    setup: webServers('cart', { replicas: 2 }) + serviceOf('cart', 'card') + visitorOf('http://cart'),
    hints: [
      {
        en: '`kubectl describe service cart`: it has no `Endpoints`.',
        ko: '`kubectl describe service cart`를 보면 `Endpoints`가 비어 있습니다.',
      },
      {
        en: 'Compare its `Selector` with `kubectl get pods --show-labels`.',
        ko: '`Selector`를 `kubectl get pods --show-labels`의 레이블과 비교하세요.',
      },
      { en: '`kubectl set selector service cart app=cart`', ko: '`kubectl set selector service cart app=cart`' },
    ],
    check: (seen) => runs(seen, 'visitor') && runs(seen, 'cart'),
    after: {
      en: 'A Service knows no Deployment: it knows labels, and a slip in one of them is no error to anybody.',
      ko: '서비스는 디플로이먼트를 모르고 레이블만 보며, 레이블이 한 글자 틀려도 아무도 오류로 여기지 않습니다.',
    },
  },
  {
    id: 'no-endpoints',
    topic,
    title: { en: 'A Service without pods', ko: '파드 없는 서비스' },
    task: {
      en: 'Since last night the pod `visitor` gets no answer from `http://pay`. The selector of the Service is right. Let it get one.',
      ko: '어젯밤부터 `visitor` 파드가 `http://pay`에서 응답을 받지 못합니다. 서비스의 셀렉터는 맞습니다. 응답을 받게 하세요.',
    },
    setup: webServers('pay', { replicas: 0 }) + serviceOf('pay', 'pay') + visitorOf('http://pay'),
    hints: [
      {
        en: '`kubectl get endpointslices` shows that `pay` leads to nobody. Who should be there?',
        ko: '`kubectl get endpointslices`를 보면 `pay`가 연결되는 곳이 없습니다. 누가 있어야 할까요?',
      },
      {
        en: '`kubectl get deployments`: it has 0 pods, and should have 0.',
        ko: '`kubectl get deployments`를 보면 파드가 0개이고, 0개여야 한다고 되어 있습니다.',
      },
      { en: '`kubectl scale deployment pay --replicas=2`', ko: '`kubectl scale deployment pay --replicas=2`' },
    ],
    check: (seen) => runs(seen, 'visitor'),
    after: {
      en: 'When a Service does not answer, look at its endpoints first: none means selector or pods, some mean port or program.',
      ko: '서비스가 응답하지 않으면 엔드포인트부터 보세요. 없으면 셀렉터나 파드, 있으면 포트나 프로그램의 문제입니다.',
    },
  },
  {
    id: 'wrong-port',
    topic,
    title: { en: 'The wrong door', ko: '잘못된 문' },
    task: {
      en: 'The Service `blog` leads to two pods that are ready, and the pod `visitor` still gets no answer from `http://blog`. Let it get one.',
      ko: '`blog` 서비스는 준비된 파드 두 개로 연결되는데도 `visitor` 파드가 `http://blog`에서 응답을 받지 못합니다. 응답을 받게 하세요.',
    },
    setup: webServers('blog', { replicas: 2 }) + serviceOf('blog', 'blog', 8080) + visitorOf('http://blog'),
    hints: [
      {
        en: '`kubectl describe service blog` has two ports: `Port` is its own, `TargetPort` that of the pods.',
        ko: '`kubectl describe service blog`에는 포트가 둘입니다. `Port`는 서비스의 것, `TargetPort`는 파드의 것입니다.',
      },
      {
        en: 'Ask the program itself: `kubectl exec deployment/blog -- curl -s localhost:80`, then the same with 8080.',
        ko: '프로그램에 직접 물어보세요: `kubectl exec deployment/blog -- curl -s localhost:80`, 그다음 8080으로도.',
      },
      {
        en: '`kubectl edit service blog`, and make `targetPort` 80.',
        ko: '`kubectl edit service blog`에서 `targetPort`를 80으로 바꾸세요.',
      },
    ],
    check: (seen) => runs(seen, 'visitor') && runs(seen, 'blog'),
    after: {
      en: '`port` is where callers knock, `targetPort` where the program listens; nobody checks that it does.',
      ko: '`port`는 부르는 쪽이 쓰는 포트, `targetPort`는 프로그램이 듣는 포트이며, 실제로 듣는지는 아무도 확인하지 않습니다.',
    },
  },
];
