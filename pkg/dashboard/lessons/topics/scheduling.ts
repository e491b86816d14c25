import type { Lesson } from '../lesson.ts';
import { ownPods, runs } from '../lesson-state.ts';
import { webServers } from './web.ts';

const topic = 'placement';

/** The node of a lesson has this label, so that pods can ask for it without its name. */
const disk = { labels: { 'lesson/disk': 'ssd' } };
const wantsDisk = 'nodeSelector: { lesson/disk: ssd }';

export const placement: readonly Lesson[] = [
  {
    id: 'no-room',
    topic,
    title: { en: 'No room anywhere', ko: '어디에도 없는 자리' },
    task: {
      en: 'The Deployment `report` is a small web server, and its pod finds no node. Let it run.',
      ko: '`report` 디플로이먼트는 작은 웹 서버인데 파드가 들어갈 노드를 찾지 못합니다. 실행되게 하세요.',
    },
    setup: webServers('report', { container: 'resources: { requests: { cpu: "500" } }' }),
    hints: [
      {
        en: '`kubectl describe pods`: the scheduler says at the end what each node lacks.',
        ko: '`kubectl describe pods` 끝에 노드마다 무엇이 모자라는지 스케줄러가 적어 둡니다.',
      },
      {
        en: 'It asks for `500` processors. Half of one is `500m`.',
        ko: 'CPU를 `500`개 요청합니다. 반 개는 `500m`입니다.',
      },
      {
        en: '`kubectl set resources deployment report --requests=cpu=100m`',
        ko: '`kubectl set resources deployment report --requests=cpu=100m`',
      },
    ],
    check: (seen) => runs(seen, 'report'),
    after: {
      en: 'The scheduler counts what pods ask for, not what they use: a full node may be idle.',
      ko: '스케줄러는 실제 사용량이 아니라 요청량을 셉니다. 그래서 꽉 찬 노드가 놀고 있을 수도 있습니다.',
    },
  },
  {
    id: 'taint',
    topic,
    title: { en: 'A node that sends pods away', ko: '파드를 거절하는 노드' },
    task: {
      en: 'The pod of the Deployment `video` belongs on the node with the fast disk, `{node}`, and waits. Let it run there.',
      ko: '`video` 디플로이먼트의 파드는 빠른 디스크가 있는 `{node}` 노드에 있어야 하는데 대기 중입니다. 그곳에서 실행되게 하세요.',
    },
    node: { ...disk, taint: 'lesson=closed:NoSchedule' },
    setup: webServers('video', { pod: wantsDisk }),
    hints: [
      {
        en: '`kubectl describe pods` names a taint. `kubectl describe node {node}` has it under `Taints`.',
        ko: '`kubectl describe pods`에 테인트가 나옵니다. `kubectl describe node {node}`의 `Taints`에서도 볼 수 있습니다.',
      },
      {
        en: 'Either the node loses its taint, or the pod tolerates it.',
        ko: '노드에서 테인트를 없애거나, 파드가 테인트를 견디게 하면 됩니다.',
      },
      { en: '`kubectl taint node {node} lesson-`', ko: '`kubectl taint node {node} lesson-`' },
    ],
    check: (seen) => runs(seen, 'video') && ownPods(seen).every(({ nodeName }) => nodeName === seen.node),
    after: {
      en: 'A taint keeps pods off a node unless they tolerate it; a toleration lets a pod in, and does not lead it there.',
      ko: '테인트는 톨러레이션이 없는 파드를 막습니다. 톨러레이션은 들어갈 수 있게 할 뿐, 그 노드로 이끌지는 않습니다.',
    },
  },
  {
    id: 'cordoned',
    topic,
    title: { en: 'After the repair', ko: '수리가 끝난 뒤' },
    task: {
      en: 'The node `{node}` was repaired yesterday. The Deployment `cache` needs its disk, and still waits. Let it run.',
      ko: '`{node}` 노드의 수리가 어제 끝났습니다. 그 디스크가 필요한 `cache` 디플로이먼트는 아직 대기 중입니다. 실행되게 하세요.',
    },
    node: { ...disk, isCordoned: true },
    setup: webServers('cache', { pod: wantsDisk }),
    hints: [
      {
        en: '`kubectl get nodes` has a word behind `Ready`.',
        ko: '`kubectl get nodes`에서 `Ready` 뒤에 붙은 말을 보세요.',
      },
      {
        en: '`SchedulingDisabled`: somebody closed the node for the repair. `kubectl uncordon {node}` opens it.',
        ko: '`SchedulingDisabled`는 수리하려고 노드를 닫아 두었다는 뜻입니다. `kubectl uncordon {node}`으로 엽니다.',
      },
    ],
    check: (seen) => runs(seen, 'cache'),
    after: {
      en: 'A node that was cordoned or drained stays closed, restarts included, until somebody opens it.',
      ko: 'cordon이나 drain을 한 노드는 다시 시작해도 누군가 열 때까지 닫혀 있습니다.',
    },
  },
  {
    id: 'quota',
    topic,
    title: { en: 'The quota is used up', ko: '다 쓴 쿼터' },
    task: {
      en: 'The Deployment `team` should have four pods, and has two. Let it have all four.',
      ko: '`team` 디플로이먼트에는 파드가 네 개 있어야 하는데 두 개뿐입니다. 네 개가 되게 하세요.',
    },
    setup: `
apiVersion: v1
kind: ResourceQuota
metadata: { name: small }
spec: { hard: { pods: "2" } }
${webServers('team', { replicas: 4 })}`,
    hints: [
      {
        en: 'There is no pod that one could describe. Who makes them? `kubectl describe replicasets`',
        ko: '살펴볼 파드 자체가 없습니다. 파드는 누가 만들까요? `kubectl describe replicasets`',
      },
      {
        en: '`kubectl get resourcequota` shows how much of the quota is used.',
        ko: '`kubectl get resourcequota`에 쿼터를 얼마나 썼는지 나옵니다.',
      },
      {
        en: '`kubectl edit resourcequota small`, and allow more pods.',
        ko: '`kubectl edit resourcequota small`에서 파드를 더 허용하세요.',
      },
    ],
    check: (seen) => runs(seen, 'team', 4),
    after: {
      en: 'A quota refuses new pods and never ends old ones; the refusal stands at the ReplicaSet, since there is no pod to tell it.',
      ko: '쿼터는 새 파드를 거절할 뿐 있던 파드는 끝내지 않으며, 거절된 이유는 파드가 없으므로 레플리카셋에 남습니다.',
    },
  },
  {
    id: 'no-class',
    topic,
    title: { en: 'A claim that nobody serves', ko: '아무도 받지 않는 클레임' },
    task: {
      en: 'The Deployment `photos` waits for its claim, and the claim waits, too. Let the pod run with its files in a claim.',
      ko: '`photos` 디플로이먼트는 클레임을 기다리고, 클레임도 대기 중입니다. 파일을 클레임에 둔 채로 파드가 실행되게 하세요.',
    },
    setup: `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: photos }
spec: { storageClassName: lesson-quick, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
${webServers('photos', {
  pod: 'volumes: [{ name: photos, persistentVolumeClaim: { claimName: photos } }]',
  container: 'volumeMounts: [{ name: photos, mountPath: /photos }]',
})}`,
    hints: [
      {
        en: '`kubectl describe pvc photos` says what it waits for; `kubectl get storageclass` shows which classes there are.',
        ko: '`kubectl describe pvc photos`에 무엇을 기다리는지, `kubectl get storageclass`에 어떤 클래스가 있는지 나옵니다.',
      },
      {
        en: 'The class `lesson-quick` does not exist. A claim keeps its class for life: either make a volume of this class, or delete the claim and make it anew with another class.',
        ko: '`lesson-quick` 클래스는 없습니다. 클레임의 클래스는 바꿀 수 없으니, 이 클래스의 볼륨을 만들거나 클레임을 지우고 다른 클래스로 다시 만드세요.',
      },
      {
        en: '`kubectl apply -f -` with the kind `PersistentVolume`, any name, and the `spec`: `{ storageClassName: lesson-quick, capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /tmp/photos } }`',
        ko: '`kubectl apply -f -`에 종류는 `PersistentVolume`, 이름은 자유롭게, `spec`은 이렇게 적으세요: `{ storageClassName: lesson-quick, capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /tmp/photos } }`',
      },
    ],
    check: (seen) =>
      runs(seen, 'photos') &&
      ownPods(seen).some(({ pod }) => pod.spec?.volumes?.some((volume) => volume.persistentVolumeClaim !== undefined)),
    after: {
      en: 'A class names who makes volumes; where nobody does, a claim waits until a person makes one that fits.',
      ko: '스토리지 클래스는 볼륨을 누가 만드는지를 정합니다. 만들어 줄 곳이 없으면 클레임은 사람이 알맞은 볼륨을 만들 때까지 기다립니다.',
    },
  },
  {
    id: 'blocked-drain',
    topic,
    title: { en: 'A budget that allows nothing', ko: '아무것도 허용하지 않는 예산' },
    task: {
      en: 'The node `{node}` has to be emptied, and `kubectl drain` does not get on. Empty it; the Deployment `vote` keeps at least two pods.',
      ko: '`{node}` 노드를 비워야 하는데 `kubectl drain`이 끝나지 않습니다. 노드를 비우세요. `vote` 디플로이먼트의 파드는 두 개 이상이어야 합니다.',
    },
    node: disk,
    setup: `
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: vote }
spec: { minAvailable: 2, selector: { matchLabels: { app: vote } } }
${webServers('vote', {
  replicas: 2,
  pod: `affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              preference: { matchExpressions: [{ key: lesson/disk, operator: Exists }] }`,
})}`,
    hints: [
      {
        en: 'Try `kubectl drain {node} --ignore-daemonsets`, and read why a pod is not evicted. Ctrl+C ends it.',
        ko: '`kubectl drain {node} --ignore-daemonsets`를 해 보고 파드가 축출되지 않는 이유를 읽으세요. Ctrl+C로 멈춥니다.',
      },
      {
        en: '`kubectl get pdb`: two must be available, and there are two. None may be missing, not even for a moment.',
        ko: '`kubectl get pdb`를 보면 두 개가 항상 있어야 하는데 두 개뿐입니다. 잠깐이라도 하나도 빠질 수 없습니다.',
      },
      {
        en: '`kubectl scale deployment vote --replicas=3`, and drain again.',
        ko: '`kubectl scale deployment vote --replicas=3`을 한 뒤 다시 drain 하세요.',
      },
    ],
    check: (seen) =>
      runs(seen, 'vote', 2) &&
      ownPods(seen).every(({ nodeName }) => nodeName !== seen.node) &&
      seen.model.nodes.find(({ name }) => name === seen.node)?.object.spec?.unschedulable === true,
    after: {
      en: 'A budget protects from people who empty nodes, not from nodes that fail; it needs one pod more than it demands.',
      ko: '예산은 노드를 비우는 작업에서 파드를 지킬 뿐 노드 고장은 막지 못하며, 요구하는 수보다 파드가 하나 더 있어야 합니다.',
    },
  },
];
