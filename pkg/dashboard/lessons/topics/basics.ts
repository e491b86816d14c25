import type { Lesson } from '../lesson.ts';
import { podImages, ownPods, ownWorkloads, runs } from '../lesson-state.ts';
import { visitorOf } from './client-pod.ts';
import { webServers } from './web.ts';

const topic = 'steps';

/** What everybody does first, in this order. */
export const steps: readonly Lesson[] = [
  {
    id: 'first-pod',
    topic,
    title: { en: 'A first pod', ko: '첫 파드' },
    task: { en: 'Run the image `nginx` in a pod.', ko: '`nginx` 이미지를 파드로 실행하세요.' },
    hints: [
      {
        en: '`kubectl run --help` shows how a pod is made: it needs a name and an image.',
        ko: '`kubectl run --help`를 보면 파드를 만드는 방법이 나옵니다. 이름과 이미지가 필요합니다.',
      },
      { en: '`kubectl run web --image=nginx`', ko: '`kubectl run web --image=nginx`' },
    ],
    check: (seen) => ownPods(seen).some((pod) => pod.state === 'ready' && /nginx/.test(podImages(pod).join())),
    after: {
      en: 'A pod is the smallest thing that Kubernetes runs: one or more containers that share an address and a node.',
      ko: '파드는 쿠버네티스가 실행하는 가장 작은 단위이며, 그 안의 컨테이너들은 주소와 노드를 함께 씁니다.',
    },
  },
  {
    id: 'deployment',
    topic,
    title: { en: 'A pod that comes back', ko: '다시 살아나는 파드' },
    task: {
      en: 'The pod `alone` was made by hand: if you delete it, it is gone. Run `nginx` so that a deleted pod is replaced.',
      ko: '`alone` 파드는 직접 만든 것이라 삭제하면 그대로 사라집니다. 파드가 삭제되어도 새로 만들어지도록 `nginx`를 실행하세요.',
    },
    setup: `
apiVersion: v1
kind: Pod
metadata: { name: alone }
spec: { containers: [{ name: nginx, image: nginx }] }
`,
    hints: [
      {
        en: 'Something has to watch over the pod. `kubectl create --help` lists what can be made: one of them is a Deployment.',
        ko: '파드를 지켜보는 것이 있어야 합니다. `kubectl create --help`에 만들 수 있는 것이 나오며, 그중 하나가 디플로이먼트입니다.',
      },
      {
        en: '`kubectl create deployment web --image=nginx`. Then delete its pod, and look again.',
        ko: '`kubectl create deployment web --image=nginx`. 그런 다음 그 파드를 삭제하고 다시 보세요.',
      },
    ],
    check: (seen) =>
      ownWorkloads(seen).some(
        ({ kind, name, pods }) =>
          ['Deployment', 'ReplicaSet', 'StatefulSet', 'DaemonSet'].includes(kind) &&
          /nginx/.test(pods.flatMap(podImages).join()) &&
          runs(seen, name),
      ),
    after: {
      en: 'A Deployment keeps as many pods as you asked for; a pod that was made by hand has nobody who replaces it.',
      ko: '디플로이먼트는 요청한 수만큼 파드를 유지하지만, 직접 만든 파드는 사라져도 아무도 다시 만들지 않습니다.',
    },
  },
  {
    id: 'scale',
    topic,
    title: { en: 'More pods', ko: '파드 늘리기' },
    task: {
      en: 'The Deployment `web` has one pod. Let it have four.',
      ko: '`web` 디플로이먼트에는 파드가 하나 있습니다. 네 개로 늘리세요.',
    },
    setup: webServers('web'),
    hints: [
      {
        en: '`kubectl get deployment web` shows how many there are, and how many there should be.',
        ko: '`kubectl get deployment web`을 보면 지금 몇 개이고 몇 개여야 하는지 나옵니다.',
      },
      { en: '`kubectl scale deployment web --replicas=4`', ko: '`kubectl scale deployment web --replicas=4`' },
    ],
    check: (seen) => runs(seen, 'web', 4),
    after: {
      en: 'You say how many pods there should be; making them, and replacing lost ones, is the work of a controller.',
      ko: '사람은 파드가 몇 개여야 하는지만 정하고, 만들고 다시 채우는 일은 컨트롤러가 합니다.',
    },
  },
  {
    id: 'expose',
    topic,
    title: { en: 'One address for many pods', ko: '여러 파드에 주소 하나' },
    task: {
      en: 'The pod `visitor` asks for the page `http://web` every two seconds, and gets no answer. Give the pods of the Deployment `web` this name.',
      ko: '`visitor` 파드가 2초마다 `http://web`을 요청하지만 응답이 없습니다. `web` 디플로이먼트의 파드들이 이 이름으로 응답하게 하세요.',
    },
    setup: webServers('web', { replicas: 2 }) + visitorOf('http://web'),
    hints: [
      {
        en: '`kubectl get pods -o wide` shows that each pod has an address of its own. A Service has one name for all of them.',
        ko: '`kubectl get pods -o wide`를 보면 파드마다 주소가 다릅니다. 서비스는 이 파드들에 이름 하나를 줍니다.',
      },
      {
        en: 'nginx answers at port 80: `kubectl expose deployment web --port=80`',
        ko: 'nginx는 80번 포트에서 응답합니다: `kubectl expose deployment web --port=80`',
      },
    ],
    check: (seen) => runs(seen, 'visitor') && runs(seen, 'web'),
    after: {
      en: 'Pods come and go with their addresses; a Service keeps its name and leads to those that are ready.',
      ko: '파드는 주소와 함께 생기고 사라지지만, 서비스는 이름을 유지하며 준비된 파드로 연결합니다.',
    },
  },
  {
    id: 'rollout',
    topic,
    title: { en: 'A new version', ko: '새 버전 배포' },
    task: {
      en: 'The Deployment `web` runs `nginx:1.28`. Bring all its pods to `nginx:1.29`.',
      ko: '`web` 디플로이먼트가 `nginx:1.28`을 실행합니다. 모든 파드를 `nginx:1.29`로 바꾸세요.',
    },
    setup: webServers('web', { replicas: 3 }),
    hints: [
      {
        en: '`kubectl get deployment web -o wide` shows the name of the container and its image.',
        ko: '`kubectl get deployment web -o wide`에 컨테이너 이름과 이미지가 나옵니다.',
      },
      {
        en: '`kubectl set image deployment/web nginx=nginx:1.29`, then `kubectl rollout status deployment/web`',
        ko: '`kubectl set image deployment/web nginx=nginx:1.29`, 그다음 `kubectl rollout status deployment/web`',
      },
    ],
    check: (seen) => runs(seen, 'web') && ownPods(seen).every((pod) => /nginx:1\.29/.test(podImages(pod).join())),
    after: {
      en: 'A rollout replaces the pods a few at a time, and goes on only while the new ones become ready.',
      ko: '롤아웃은 파드를 조금씩 교체하며, 새 파드가 준비되어야 다음으로 넘어갑니다.',
    },
  },
  {
    id: 'labels',
    topic,
    title: { en: 'Labels choose', ko: '레이블이 고른다' },
    task: {
      en: 'The Service `shop` should lead to the pod `blue`, and to no other. It leads to `green`.',
      ko: '`shop` 서비스는 `blue` 파드로만 연결되어야 하는데 지금은 `green`으로 연결됩니다. 바로잡으세요.',
    },
    setup: `
apiVersion: v1
kind: Pod
metadata: { name: blue, labels: { color: blue } }
spec: { containers: [{ name: nginx, image: nginx }] }
---
apiVersion: v1
kind: Pod
metadata: { name: green, labels: { color: green, live: "yes" } }
spec: { containers: [{ name: nginx, image: nginx }] }
---
apiVersion: v1
kind: Service
metadata: { name: shop }
spec: { selector: { live: "yes" }, ports: [{ port: 80 }] }
`,
    hints: [
      {
        en: '`kubectl get pods --show-labels`, and `kubectl get service shop -o wide` for its selector.',
        ko: '`kubectl get pods --show-labels`로 레이블을, `kubectl get service shop -o wide`로 셀렉터를 보세요.',
      },
      {
        en: '`kubectl label pod blue live=yes` gives a label, `kubectl label pod green live-` takes it away.',
        ko: '`kubectl label pod blue live=yes`는 레이블을 붙이고, `kubectl label pod green live-`는 뗍니다.',
      },
    ],
    check: ({ model, namespace }) => {
      const shop = model.services.find(({ id }) => id === `services/${namespace}/shop`);
      const blue = model.workloads.find(({ id }) => id === `pods/${namespace}/blue`)?.pods[0]?.pod.status?.podIP;
      return blue !== undefined && shop?.addresses.join() === blue;
    },
    after: {
      en: 'Nothing in Kubernetes names its pods one by one: a selector takes all that have its labels, at every moment anew.',
      ko: '쿠버네티스에서는 파드를 하나하나 지정하지 않고, 셀렉터가 레이블이 맞는 파드를 매 순간 새로 고릅니다.',
    },
  },
  {
    id: 'configmap',
    topic,
    title: { en: 'Settings apart from the image', ko: '이미지 밖의 설정' },
    task: {
      en: 'Keep the setting `COLOR=blue` in a ConfigMap, and let the containers of the Deployment `web` have it from there.',
      ko: '`COLOR=blue` 설정을 컨피그맵에 두고, `web` 디플로이먼트의 컨테이너가 거기서 가져오게 하세요.',
    },
    setup: webServers('web'),
    hints: [
      {
        en: '`kubectl create configmap --help` has examples. One is made from words on the command line.',
        ko: '`kubectl create configmap --help`에 예제가 있습니다. 명령줄에 적은 값으로도 만들 수 있습니다.',
      },
      {
        en: '`kubectl create configmap settings --from-literal=COLOR=blue`',
        ko: '`kubectl create configmap settings --from-literal=COLOR=blue`',
      },
      {
        en: '`kubectl set env deployment/web --from=configmap/settings`',
        ko: '`kubectl set env deployment/web --from=configmap/settings`',
      },
    ],
    look: 'kubectl get configmaps -o jsonpath={.items[*].data}',
    check: (seen) =>
      runs(seen, 'web') &&
      /COLOR\W+blue/.test(seen.said) &&
      ownPods(seen).every(({ pod: { spec } }) =>
        /"(configMapKeyRef|configMapRef|configMap)":/.test(
          JSON.stringify([spec?.containers, spec?.volumes?.filter(({ name }) => !name.startsWith('kube-api-access'))]),
        ),
      ),
    after: {
      en: 'One image runs everywhere when its settings come from outside; variables are read at the start of a container only.',
      ko: '설정이 밖에 있으면 같은 이미지를 어디서나 쓸 수 있으며, 환경 변수는 컨테이너가 시작할 때만 읽힙니다.',
    },
  },
  {
    id: 'probe',
    topic,
    title: { en: 'Ready to answer?', ko: '응답할 준비가 되었나' },
    task: {
      en: 'Kubernetes sends requests to a pod of `web` as soon as its container runs. Let it first ask whether port 80 answers.',
      ko: '지금은 컨테이너가 실행되기만 하면 `web` 파드로 요청이 갑니다. 먼저 80번 포트가 응답하는지 확인하게 하세요.',
    },
    setup: webServers('web', { replicas: 2 }),
    hints: [
      {
        en: '`kubectl explain deployment.spec.template.spec.containers.readinessProbe` shows the fields.',
        ko: '`kubectl explain deployment.spec.template.spec.containers.readinessProbe`에 필드가 나옵니다.',
      },
      {
        en: '`kubectl edit deployment web`, and below `image`, in the same column: `readinessProbe: { httpGet: { port: 80 } }`',
        ko: '`kubectl edit deployment web`에서 `image` 아래 같은 열에 적으세요: `readinessProbe: { httpGet: { port: 80 } }`',
      },
    ],
    check: (seen) =>
      runs(seen, 'web') && ownPods(seen).every(({ pod }) => pod.spec?.containers.every((one) => one.readinessProbe)),
    after: {
      en: 'A readiness probe decides who gets requests; a liveness probe decides who is started again.',
      ko: '준비성 프로브는 요청을 받을 파드를 정하고, 활성 프로브는 다시 시작할 컨테이너를 정합니다.',
    },
  },
  {
    id: 'volume',
    topic,
    title: { en: 'Data that outlives its pod', ko: '파드보다 오래 남는 데이터' },
    task: {
      en: 'The Deployment `notes` wants to keep its files in the claim `data`, which nobody has made. Make it: 1Gi of the class `lesson-shelf`.',
      ko: '`notes` 디플로이먼트는 파일을 `data` 클레임에 두려 하지만 아직 없습니다. `lesson-shelf` 클래스에서 1Gi로 만드세요.',
    },
    setup: `
apiVersion: v1
kind: PersistentVolume
metadata: { name: lesson-volume }
spec:
  capacity: { storage: 1Gi }
  accessModes: [ReadWriteOnce]
  storageClassName: lesson-shelf
  hostPath: { path: /tmp/lesson-volume }
${webServers('notes', {
  pod: 'volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]',
  container: 'volumeMounts: [{ name: data, mountPath: /data }]',
})}`,
    hints: [
      {
        en: '`kubectl describe pods` says at its end what the pod waits for, and `kubectl get pv` what there is to claim.',
        ko: '`kubectl describe pods`의 끝에 무엇을 기다리는지, `kubectl get pv`에 무엇을 요청할 수 있는지 나옵니다.',
      },
      {
        en: 'A claim is made from a manifest. `kubectl apply -f -` takes one that you write: kind `PersistentVolumeClaim`, name `data`.',
        ko: '클레임은 매니페스트로 만듭니다. `kubectl apply -f -`에 직접 적으세요: 종류는 `PersistentVolumeClaim`, 이름은 `data`입니다.',
      },
      {
        en: 'Its `spec`: `{ storageClassName: lesson-shelf, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }`',
        ko: '`spec`은 이렇습니다: `{ storageClassName: lesson-shelf, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }`',
      },
    ],
    check: (seen) =>
      runs(seen, 'notes') &&
      ownPods(seen).some(({ pod }) => pod.spec?.volumes?.some((volume) => volume.persistentVolumeClaim !== undefined)),
    after: {
      en: 'A pod asks for storage by a claim, and the data belong to the claim: a new pod with the same claim finds them again.',
      ko: '파드는 클레임으로 저장 공간을 요청하고 데이터는 클레임에 남으므로, 같은 클레임을 쓰는 새 파드가 다시 찾습니다.',
    },
  },
  {
    id: 'drain',
    topic,
    title: { en: 'Empty a node', ko: '노드 비우기' },
    task: {
      en: 'The node `{node}` gets new memory today. Move its pods elsewhere, and let no new ones come. The Deployment `web` keeps its four pods.',
      ko: '오늘 `{node}` 노드의 메모리를 교체합니다. 파드를 다른 노드로 옮기고 새 파드가 오지 않게 하세요. `web` 디플로이먼트는 파드 네 개를 유지해야 합니다.',
    },
    node: {},
    setup: webServers('web', { replicas: 4 }),
    hints: [
      {
        en: '`kubectl get pods -o wide` shows who runs where.',
        ko: '`kubectl get pods -o wide`에 어디서 실행되는지 나옵니다.',
      },
      {
        en: '`kubectl drain {node} --ignore-daemonsets`. It refuses what would be lost, and says which flag allows it.',
        ko: '`kubectl drain {node} --ignore-daemonsets`. 잃게 될 것이 있으면 거절하고, 허용하는 플래그를 알려 줍니다.',
      },
    ],
    check: (seen) =>
      runs(seen, 'web', 4) &&
      ownPods(seen).every(({ nodeName }) => nodeName !== seen.node) &&
      seen.model.nodes.find(({ name }) => name === seen.node)?.object.spec?.unschedulable === true,
    after: {
      en: 'Cordon closes a node for new pods, drain also moves the old ones; it stays closed until `kubectl uncordon`.',
      ko: 'cordon은 새 파드를 막고 drain은 있던 파드까지 옮기며, `kubectl uncordon`을 할 때까지 노드는 닫혀 있습니다.',
    },
  },
];
