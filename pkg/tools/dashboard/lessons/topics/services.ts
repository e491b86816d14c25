import type { Lesson } from '../lesson.ts';
import { clientReaches, routesToWorkload } from '../checks.ts';
import { clientPod } from './client-pod.ts';
import { serviceManifest, nginxDeployment } from './web.ts';

const topic = 'services';

/** In each of these lessons, the requests of the pod `visitor` fail. */
export const services: readonly Lesson[] = [
  {
    id: 'wrong-selector',
    topic,
    title: { en: 'Service selectors', ko: '서비스 셀렉터' },
    concept: {
      en: 'A Service finds its pods through its selector. If the selector matches no pods, the Service has no endpoints and refuses connections.',
      ko: '서비스는 셀렉터로 파드를 찾습니다. 일치하는 파드가 없으면 엔드포인트가 없어 연결이 거부됩니다.',
    },
    docs: 'tasks/debug/debug-application/debug-service',
    task: {
      en: 'The Deployment `cart` is running, but the pod `visitor` gets no response from `http://cart`. Fix it.',
      ko: '`cart` 디플로이먼트는 실행 중인데 `visitor` 파드는 `http://cart`에서 응답을 받지 못합니다. 응답을 받게 하세요.',
    },
    setup: nginxDeployment('cart', { replicas: 2 }) + serviceManifest('cart', 'card') + clientPod('http://cart'),
    hints: [
      {
        en: '`kubectl describe service cart` shows no `Endpoints`.',
        ko: '`kubectl describe service cart`를 보면 `Endpoints`가 비어 있습니다.',
      },
      {
        en: 'Compare its `Selector` with `kubectl get pods --show-labels`.',
        ko: '`Selector`를 `kubectl get pods --show-labels`의 레이블과 비교하세요.',
      },
      { en: '`kubectl set selector service cart app=cart`', ko: '`kubectl set selector service cart app=cart`' },
    ],
    check: (state) => clientReaches(state, 'cart') && routesToWorkload(state, 'cart'),
    summary: {
      en: 'A Service selects labels, not a Deployment. A typo in a selector is valid, so it causes no error.',
      ko: '서비스는 디플로이먼트가 아니라 레이블을 선택합니다. 오타가 있는 셀렉터도 유효하므로 오류가 나지 않습니다.',
    },
  },
  {
    id: 'no-endpoints',
    topic,
    title: { en: 'A Service without endpoints', ko: '엔드포인트 없는 서비스' },
    concept: {
      en: 'The endpoints of a Service are the addresses of its ready pods. Kubernetes lists them in EndpointSlices.',
      ko: '서비스의 엔드포인트는 준비된 파드의 주소입니다. 쿠버네티스는 이를 엔드포인트슬라이스에 기록합니다.',
    },
    docs: 'concepts/services-networking/endpoint-slices',
    task: {
      en: 'The pod `visitor` gets no response from `http://pay`, although the selector of the Service is correct. Fix it.',
      ko: '서비스의 셀렉터는 올바른데 `visitor` 파드가 `http://pay`에서 응답을 받지 못합니다. 고치세요.',
    },
    setup: nginxDeployment('pay', { replicas: 0 }) + serviceManifest('pay', 'pay') + clientPod('http://pay'),
    hints: [
      {
        en: '`kubectl get endpointslices` shows that `pay` has no endpoints. Which pods should be there?',
        ko: '`kubectl get endpointslices`를 보면 `pay`에 엔드포인트가 없습니다. 어떤 파드가 있어야 할까요?',
      },
      {
        en: '`kubectl get deployments` shows that the Deployment is scaled to 0 replicas.',
        ko: '`kubectl get deployments`를 보면 디플로이먼트의 레플리카가 0개로 스케일되어 있습니다.',
      },
      { en: '`kubectl scale deployment pay --replicas=2`', ko: '`kubectl scale deployment pay --replicas=2`' },
    ],
    check: (state) => clientReaches(state, 'pay'),
    summary: {
      en: 'When a Service does not respond, check its endpoints first. If there are none, check the selector and the pods. Otherwise, check the port.',
      ko: '서비스가 응답하지 않으면 엔드포인트부터 확인하세요. 없으면 셀렉터와 파드를, 있으면 포트를 확인하세요.',
    },
  },
  {
    id: 'wrong-port',
    topic,
    title: { en: 'port and targetPort', ko: 'port와 targetPort' },
    concept: {
      en: 'Clients connect to the `port` of a Service. The Service forwards each connection to the `targetPort` of a pod.',
      ko: '클라이언트는 서비스의 `port`로 연결합니다. 서비스는 그 연결을 파드의 `targetPort`로 전달합니다.',
    },
    docs: 'concepts/services-networking/service',
    task: {
      en: 'The Service `blog` has two ready endpoints, but the pod `visitor` gets no response from `http://blog`. Fix it.',
      ko: '`blog` 서비스에 준비된 엔드포인트가 두 개 있는데도 `visitor` 파드가 `http://blog`에서 응답을 받지 못합니다. 고치세요.',
    },
    setup: nginxDeployment('blog', { replicas: 2 }) + serviceManifest('blog', 'blog', 8080) + clientPod('http://blog'),
    hints: [
      {
        en: '`kubectl describe service blog` shows both its `Port` and its `TargetPort`.',
        ko: '`kubectl describe service blog`에는 포트가 둘입니다. `Port`는 서비스의 것, `TargetPort`는 파드의 것입니다.',
      },
      {
        en: 'Test the container directly: `kubectl exec deployment/blog -- curl -s localhost:80`. Then try port 8080.',
        ko: '컨테이너를 직접 테스트하세요: `kubectl exec deployment/blog -- curl -s localhost:80`. 그다음 8080번 포트로도 해 보세요.',
      },
      {
        en: 'Run `kubectl edit service blog`, and set `targetPort` to 80.',
        ko: '`kubectl edit service blog`에서 `targetPort`를 80으로 바꾸세요.',
      },
    ],
    check: (state) => clientReaches(state, 'blog') && routesToWorkload(state, 'blog'),
    summary: {
      en: '`targetPort` must be the port on which the container listens. Kubernetes does not verify this.',
      ko: '`targetPort`는 컨테이너가 수신하는 포트여야 합니다. 쿠버네티스는 이를 검증하지 않습니다.',
    },
  },
];
