import type { PersistentVolumeClaim } from '../../../../generated/types/core-v1.ts';
import type { Lesson } from '../lesson.ts';
import {
  everyPod,
  clientReaches,
  isDrained,
  mountsClaim,
  probesPort80,
  readsFromConfigMap,
  routesToWorkload,
  runsImage,
} from '../checks.ts';
import { isReady, lessonObjects, lessonPods, lessonWorkloads, podsOf } from '../lesson-state.ts';
import { clientPod } from './client-pod.ts';
import { nginxDeployment } from './web.ts';

const topic = 'basics';

/** The first lessons, in order. */
export const basics: readonly Lesson[] = [
  {
    id: 'first-pod',
    topic,
    title: { en: 'Run a pod', ko: '파드 실행하기' },
    concept: {
      en: 'A pod is the smallest unit that Kubernetes runs: one or more containers that share an IP address and a node. You name an image, and the cluster picks a node and starts it.',
      ko: '파드는 쿠버네티스가 실행하는 가장 작은 단위로, IP 주소와 노드를 함께 쓰는 하나 이상의 컨테이너입니다. 이미지를 지정하면 클러스터가 노드를 골라 실행합니다.',
    },
    docs: 'concepts/workloads/pods',
    task: { en: 'Run the image `nginx` in a pod.', ko: '`nginx` 이미지를 파드로 실행하세요.' },
    hints: [
      {
        en: '`kubectl run --help` shows how to create a pod. It needs a name and an image.',
        ko: '`kubectl run --help`를 보면 파드를 만드는 방법이 나옵니다. 이름과 이미지가 필요합니다.',
      },
      { en: '`kubectl run web --image=nginx`', ko: '`kubectl run web --image=nginx`' },
    ],
    check: (state) => lessonPods(state).some((pod) => pod.state === 'ready' && runsImage(pod, 'nginx')),
    summary: {
      en: 'The scheduler assigned your pod to a node, and the kubelet on that node pulled the image and started the container.',
      ko: '스케줄러가 파드를 노드에 배정했고, 그 노드의 kubelet이 이미지를 받아 컨테이너를 시작했습니다.',
    },
  },
  {
    id: 'deployment',
    topic,
    title: { en: 'Create a Deployment', ko: '디플로이먼트 만들기' },
    concept: {
      en: 'A Deployment keeps a number of identical pods running. When one of them is deleted or its node fails, the Deployment replaces it.',
      ko: '디플로이먼트는 동일한 파드를 정해진 수만큼 유지합니다. 파드가 삭제되거나 노드에 장애가 나면 새 파드로 교체합니다.',
    },
    docs: 'concepts/workloads/controllers/deployment',
    task: {
      en: 'The pod `alone` has no controller, so nothing replaces it if it is deleted. Run `nginx` so that a deleted pod is replaced.',
      ko: '`alone` 파드에는 컨트롤러가 없어서 삭제되어도 교체되지 않습니다. 삭제된 파드가 교체되도록 `nginx`를 실행하세요.',
    },
    setup: `
apiVersion: v1
kind: Pod
metadata: { name: alone }
spec: { containers: [{ name: nginx, image: nginx }] }
`,
    hints: [
      {
        en: 'A controller has to manage the pod. `kubectl create --help` lists what you can create, including a Deployment.',
        ko: '컨트롤러가 파드를 관리해야 합니다. `kubectl create --help`에 디플로이먼트를 비롯해 만들 수 있는 리소스가 나옵니다.',
      },
      {
        en: '`kubectl create deployment web --image=nginx`. Then delete its pod, and list the pods again.',
        ko: '`kubectl create deployment web --image=nginx`. 그런 다음 그 파드를 삭제하고 파드 목록을 다시 조회하세요.',
      },
    ],
    check: (state) =>
      lessonWorkloads(state).some(
        ({ kind, name }) =>
          ['Deployment', 'ReplicaSet', 'StatefulSet', 'DaemonSet'].includes(kind) &&
          everyPod(state, name, (pod) => runsImage(pod, 'nginx')),
      ),
    summary: {
      en: 'A Deployment maintains the requested number of pods. A pod without a controller is never replaced.',
      ko: '디플로이먼트는 요청한 파드 수를 유지합니다. 컨트롤러가 없는 파드는 교체되지 않습니다.',
    },
  },
  {
    id: 'scale',
    topic,
    title: { en: 'Scale a Deployment', ko: '디플로이먼트 스케일링' },
    concept: {
      en: 'The `replicas` field of a Deployment is its desired number of pods. A controller creates or deletes pods until the actual number matches.',
      ko: '디플로이먼트의 `replicas` 필드는 원하는 파드 수입니다. 컨트롤러가 실제 수가 일치할 때까지 파드를 만들거나 삭제합니다.',
    },
    docs: 'concepts/workloads/controllers/deployment',
    task: {
      en: 'The Deployment `web` has one replica. Scale it to four.',
      ko: '`web` 디플로이먼트의 레플리카는 한 개입니다. 네 개로 스케일하세요.',
    },
    setup: nginxDeployment('web'),
    hints: [
      {
        en: '`kubectl get deployment web` shows the ready and the desired number of replicas.',
        ko: '`kubectl get deployment web`에 준비된 레플리카 수와 원하는 레플리카 수가 나옵니다.',
      },
      { en: '`kubectl scale deployment web --replicas=4`', ko: '`kubectl scale deployment web --replicas=4`' },
    ],
    check: (state) => isReady(state, 'web', 4) && podsOf(state, 'web').length === 4,
    summary: {
      en: 'You declare the number of replicas. A controller creates the pods and replaces lost ones.',
      ko: '레플리카 수를 선언하면 컨트롤러가 파드를 만들고, 사라진 파드를 교체합니다.',
    },
  },
  {
    id: 'expose',
    topic,
    title: { en: 'Expose pods with a Service', ko: '서비스로 파드 노출하기' },
    concept: {
      en: 'Each pod has its own IP address, which changes when the pod is replaced. A Service gives a set of pods one stable DNS name and balances requests across them.',
      ko: '파드마다 IP 주소가 있고 파드가 교체되면 주소도 바뀝니다. 서비스는 파드 집합에 고정된 DNS 이름을 주고 요청을 분산합니다.',
    },
    docs: 'concepts/services-networking/service',
    task: {
      en: 'The pod `visitor` requests `http://web` every two seconds and gets no response. Make the pods of the Deployment `web` reachable under that name.',
      ko: '`visitor` 파드가 2초마다 `http://web`을 요청하지만 응답이 없습니다. `web` 디플로이먼트의 파드들이 이 이름으로 응답하게 하세요.',
    },
    setup: nginxDeployment('web', { replicas: 2 }) + clientPod('http://web'),
    hints: [
      {
        en: '`kubectl get pods -o wide` shows the IP address of each pod. A Service provides one name for all of them.',
        ko: '`kubectl get pods -o wide`에 각 파드의 IP 주소가 나옵니다. 서비스는 이 파드들에 하나의 이름을 제공합니다.',
      },
      {
        en: 'nginx listens on port 80: `kubectl expose deployment web --port=80`',
        ko: 'nginx는 80번 포트에서 수신합니다: `kubectl expose deployment web --port=80`',
      },
    ],
    check: (state) => clientReaches(state, 'web') && routesToWorkload(state, 'web'),
    summary: {
      en: 'Pod IPs change. A Service keeps its name and routes to the pods that are ready.',
      ko: '파드 IP는 바뀝니다. 서비스는 이름을 유지하며 준비된 파드로 라우팅합니다.',
    },
  },
  {
    id: 'rollout',
    topic,
    title: { en: 'Perform a rolling update', ko: '롤링 업데이트' },
    concept: {
      en: 'Changing the pod template of a Deployment starts a rollout. The Deployment replaces old pods with new ones gradually, so the application stays available.',
      ko: '디플로이먼트의 파드 템플릿을 바꾸면 롤아웃이 시작됩니다. 파드를 조금씩 교체하므로 애플리케이션이 중단되지 않습니다.',
    },
    docs: 'concepts/workloads/controllers/deployment',
    task: {
      en: 'The Deployment `web` runs three replicas of `nginx:1.28`. Update all three to `nginx:1.29`.',
      ko: '`web` 디플로이먼트가 `nginx:1.28` 레플리카 세 개를 실행합니다. 세 개 모두 `nginx:1.29`로 업데이트하세요.',
    },
    setup: nginxDeployment('web', { replicas: 3 }),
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
    check: (state) => everyPod(state, 'web', (pod) => runsImage(pod, 'nginx', /^1\.29\b/), 3),
    summary: {
      en: 'A rolling update replaces a few pods at a time, and continues only while the new pods become ready.',
      ko: '롤링 업데이트는 파드를 몇 개씩 교체하며, 새 파드가 준비되어야 계속 진행됩니다.',
    },
  },
  {
    id: 'labels',
    topic,
    title: { en: 'Labels and selectors', ko: '레이블과 셀렉터' },
    concept: {
      en: 'Labels are key-value pairs on objects. A Service routes to every ready pod whose labels match its selector.',
      ko: '레이블은 오브젝트에 붙이는 키-값 쌍입니다. 서비스는 셀렉터와 레이블이 일치하는 모든 준비된 파드로 요청을 보냅니다.',
    },
    docs: 'concepts/overview/working-with-objects/labels',
    task: {
      en: 'The Service `shop` routes to the pod `green`. Make it route to the pod `blue` only.',
      ko: '`shop` 서비스가 `green` 파드로 라우팅합니다. `blue` 파드로만 라우팅하게 하세요.',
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
        en: '`kubectl label pod blue live=yes` adds a label, and `kubectl label pod green live-` removes it.',
        ko: '`kubectl label pod blue live=yes`는 레이블을 붙이고, `kubectl label pod green live-`는 뗍니다.',
      },
    ],
    check: ({ model, namespace }) => {
      const shop = model.services.find(({ id }) => id === `services/${namespace}/shop`);
      const blue = model.workloads.find(({ id }) => id === `pods/${namespace}/blue`)?.pods[0]?.pod.status?.podIP;
      return blue !== undefined && shop?.addresses.join() === blue;
    },
    summary: {
      en: 'A selector does not list pods by name. It matches whichever pods currently have its labels.',
      ko: '셀렉터는 파드를 이름으로 나열하지 않습니다. 현재 해당 레이블을 가진 모든 파드와 일치합니다.',
    },
  },
  {
    id: 'configmap',
    topic,
    title: { en: 'Configure with a ConfigMap', ko: '컨피그맵으로 설정하기' },
    concept: {
      en: 'A ConfigMap stores configuration outside the image. Containers read it as environment variables or as files.',
      ko: '컨피그맵은 설정을 이미지 밖에 저장합니다. 컨테이너는 이를 환경 변수나 파일로 읽습니다.',
    },
    docs: 'concepts/configuration/configmap',
    task: {
      en: 'Store `COLOR=blue` in a ConfigMap, and make the containers of the Deployment `web` read `COLOR` from it.',
      ko: '`COLOR=blue`를 컨피그맵에 저장하고, `web` 디플로이먼트의 컨테이너가 그 컨피그맵에서 `COLOR`를 읽게 하세요.',
    },
    setup: nginxDeployment('web'),
    hints: [
      {
        en: '`kubectl create configmap --help` has examples, including one with literal values.',
        ko: '`kubectl create configmap --help`에 리터럴 값을 쓰는 예제가 있습니다.',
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
    queries: ['kubectl get configmaps -o json --show-managed-fields'],
    check: (state) => everyPod(state, 'web', (pod) => readsFromConfigMap(pod, state.outputs[0] ?? '', 'COLOR', 'blue')),
    summary: {
      en: 'With external configuration, one image runs everywhere. Environment variables are read only when a container starts.',
      ko: '설정이 밖에 있으면 같은 이미지를 어디서나 쓸 수 있으며, 환경 변수는 컨테이너가 시작할 때만 읽힙니다.',
    },
  },
  {
    id: 'probe',
    topic,
    title: { en: 'Add a readiness probe', ko: '준비성 프로브 추가하기' },
    concept: {
      en: 'A readiness probe is a check that the kubelet runs periodically. A pod receives traffic from Services only while the probe succeeds.',
      ko: '준비성 프로브는 kubelet이 주기적으로 실행하는 검사입니다. 프로브가 성공하는 동안에만 파드가 서비스의 트래픽을 받습니다.',
    },
    docs: 'tasks/configure-pod-container/configure-liveness-readiness-startup-probes',
    task: {
      en: 'The pods of `web` are Ready as soon as their container starts. Add a readiness probe that checks port 80.',
      ko: '`web`의 파드는 컨테이너가 시작되자마자 Ready가 됩니다. 80번 포트를 검사하는 준비성 프로브를 추가하세요.',
    },
    setup: nginxDeployment('web', { replicas: 2 }),
    hints: [
      {
        en: '`kubectl explain deployment.spec.template.spec.containers.readinessProbe` shows the fields.',
        ko: '`kubectl explain deployment.spec.template.spec.containers.readinessProbe`에 필드가 나옵니다.',
      },
      {
        en: 'Run `kubectl edit deployment web`, and add this below `image`, with the same indentation: `readinessProbe: { httpGet: { port: 80 } }`',
        ko: '`kubectl edit deployment web`을 실행하고 `image` 아래에 같은 들여쓰기로 추가하세요: `readinessProbe: { httpGet: { port: 80 } }`',
      },
    ],
    check: (state) => everyPod(state, 'web', probesPort80),
    summary: {
      en: 'A readiness probe controls whether a pod receives traffic. A liveness probe controls whether its container is restarted.',
      ko: '준비성 프로브는 파드가 트래픽을 받을지 결정합니다. 활성 프로브는 컨테이너를 재시작할지 결정합니다.',
    },
  },
  {
    id: 'volume',
    topic,
    title: { en: 'Claim a PersistentVolume', ko: '퍼시스턴트볼륨 요청하기' },
    concept: {
      en: 'Files in a container are lost when its pod is deleted. A PersistentVolumeClaim requests storage that outlives the pod.',
      ko: '파드가 삭제되면 컨테이너 안의 파일도 사라집니다. 퍼시스턴트볼륨클레임은 파드보다 오래 남는 스토리지를 요청합니다.',
    },
    docs: 'concepts/storage/persistent-volumes',
    task: {
      en: 'The Deployment `notes` mounts the PersistentVolumeClaim `data`, which does not exist. Create it with 1Gi of the storage class `lesson-shelf`.',
      ko: '`notes` 디플로이먼트가 마운트하는 `data` 퍼시스턴트볼륨클레임이 없습니다. `lesson-shelf` 스토리지 클래스의 1Gi로 만드세요.',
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
${nginxDeployment('notes', {
  pod: 'volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]',
  container: 'volumeMounts: [{ name: data, mountPath: /data }]',
})}`,
    hints: [
      {
        en: 'The events in `kubectl describe pods` show what the pod is waiting for. `kubectl get pv` lists the available volumes.',
        ko: '`kubectl describe pods`의 이벤트에 파드가 기다리는 대상이 나옵니다. `kubectl get pv`는 사용 가능한 볼륨을 나열합니다.',
      },
      {
        en: 'Write a manifest with `vi claim.yaml`: apiVersion `v1`, kind `PersistentVolumeClaim`, name `data`. Then run `kubectl apply -f claim.yaml`.',
        ko: '`vi claim.yaml`로 매니페스트를 작성하세요. apiVersion은 `v1`, kind는 `PersistentVolumeClaim`, 이름은 `data`입니다. 그다음 `kubectl apply -f claim.yaml`을 실행하세요.',
      },
      {
        en: 'Its `spec`: `{ storageClassName: lesson-shelf, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }`',
        ko: '`spec`은 이렇습니다: `{ storageClassName: lesson-shelf, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }`',
      },
    ],
    check: (state) =>
      everyPod(state, 'notes', mountsClaim) &&
      lessonObjects<PersistentVolumeClaim>(state, 'persistentvolumeclaims').some(
        ({ metadata, spec }) => metadata.name === 'data' && spec?.volumeName === 'lesson-volume',
      ),
    summary: {
      en: 'The data belongs to the claim, not to the pod. A new pod that mounts the same claim finds it again.',
      ko: '데이터는 파드가 아니라 클레임에 속합니다. 같은 클레임을 마운트하는 새 파드는 그 데이터를 그대로 씁니다.',
    },
  },
  {
    id: 'drain',
    topic,
    title: { en: 'Drain a node', ko: '노드 드레인하기' },
    concept: {
      en: 'Before maintenance, you drain a node. This marks it unschedulable and evicts its pods, which their controllers recreate on other nodes.',
      ko: '유지 보수 전에는 노드를 드레인합니다. 노드를 스케줄 불가로 표시하고 파드를 축출하면 컨트롤러가 다른 노드에 파드를 다시 만듭니다.',
    },
    docs: 'tasks/administer-cluster/safely-drain-node',
    task: {
      en: 'The node `{node}` is due for maintenance. Move its pods to other nodes, and keep new pods off it. The Deployment `web` must keep its four replicas.',
      ko: '`{node}` 노드를 유지 보수해야 합니다. 파드를 다른 노드로 옮기고 새 파드가 배치되지 않게 하세요. `web` 디플로이먼트는 레플리카 네 개를 유지해야 합니다.',
    },
    node: {},
    setup: nginxDeployment('web', { replicas: 4 }),
    hints: [
      {
        en: '`kubectl get pods -o wide` shows the node of each pod.',
        ko: '`kubectl get pods -o wide`에 각 파드의 노드가 나옵니다.',
      },
      {
        en: '`kubectl drain {node} --ignore-daemonsets`. If a pod would be lost, it stops and names the flag that allows this.',
        ko: '`kubectl drain {node} --ignore-daemonsets`. 유실될 파드가 있으면 중단하고, 이를 허용하는 플래그를 알려 줍니다.',
      },
    ],
    check: (state) => isReady(state, 'web', 4) && isDrained(state),
    summary: {
      en: 'Cordon marks a node unschedulable, and drain also evicts its pods. It stays unschedulable until you run `kubectl uncordon`.',
      ko: 'cordon은 노드를 스케줄 불가로 표시하고, drain은 파드도 축출합니다. `kubectl uncordon`을 실행할 때까지 스케줄 불가 상태가 유지됩니다.',
    },
  },
];
