import type { Lesson } from '../lesson.ts';
import { everyPod, isCordoned, isDrained, mountsClaim, selectsLessonNode } from '../checks.ts';
import { isReady } from '../lesson-state.ts';
import { nginxDeployment } from './web.ts';

const topic = 'scheduling';

/** Marks the lesson's node, so that manifests can select it without knowing its name. */
const disk = { labels: { 'lesson/disk': 'ssd' } };
const wantsDisk = 'nodeSelector: { lesson/disk: ssd }';

export const scheduling: readonly Lesson[] = [
  {
    id: 'no-room',
    topic,
    title: { en: 'Pending: resource requests', ko: 'Pending: 리소스 요청' },
    concept: {
      en: 'A resource request reserves CPU or memory for a container. The scheduler places a pod only on a node that has that much left.',
      ko: '리소스 요청은 컨테이너를 위해 CPU나 메모리를 예약합니다. 스케줄러는 그만큼 여유가 있는 노드에만 파드를 배치합니다.',
    },
    docs: 'concepts/configuration/manage-resources-containers',
    task: {
      en: 'The Deployment `report` is a small web server, but its pod stays Pending. Make it run.',
      ko: '`report` 디플로이먼트는 작은 웹 서버인데 파드가 Pending 상태에 머뭅니다. 실행되게 하세요.',
    },
    setup: nginxDeployment('report', { container: 'resources: { requests: { cpu: "500" } }' }),
    hints: [
      {
        en: 'The events in `kubectl describe pods` show why the scheduler rejected each node.',
        ko: '`kubectl describe pods`의 이벤트에 스케줄러가 각 노드를 제외한 이유가 나옵니다.',
      },
      {
        en: 'The pod requests `500` CPUs. Half a CPU is `500m`.',
        ko: 'CPU를 `500`개 요청합니다. 반 개는 `500m`입니다.',
      },
      {
        en: '`kubectl set resources deployment report --requests=cpu=100m`',
        ko: '`kubectl set resources deployment report --requests=cpu=100m`',
      },
    ],
    check: (state) => everyPod(state, 'report', ({ requestedCpu }) => requestedCpu < 500),
    summary: {
      en: 'The scheduler counts requests, not usage. A node can be full and idle at the same time.',
      ko: '스케줄러는 실제 사용량이 아니라 요청량을 셉니다. 그래서 꽉 찬 노드가 놀고 있을 수도 있습니다.',
    },
  },
  {
    id: 'taint',
    topic,
    title: { en: 'Taints and tolerations', ko: '테인트와 톨러레이션' },
    concept: {
      en: 'A taint on a node repels pods. Only pods with a matching toleration can be scheduled there.',
      ko: '노드의 테인트는 파드를 밀어냅니다. 일치하는 톨러레이션이 있는 파드만 그 노드에 스케줄됩니다.',
    },
    docs: 'concepts/scheduling-eviction/taint-and-toleration',
    task: {
      en: 'The pod of the Deployment `video` needs the SSD of the node `{node}`, but it stays Pending. Make it run there.',
      ko: '`video` 디플로이먼트의 파드에는 `{node}` 노드의 SSD가 필요한데 Pending 상태에 머뭅니다. 그 노드에서 실행되게 하세요.',
    },
    node: { ...disk, taint: 'lesson=closed:NoSchedule' },
    setup: nginxDeployment('video', { pod: wantsDisk }),
    hints: [
      {
        en: '`kubectl describe pods` mentions a taint. `kubectl describe node {node}` lists it under `Taints`.',
        ko: '`kubectl describe pods`에 테인트가 나옵니다. `kubectl describe node {node}`의 `Taints`에서도 볼 수 있습니다.',
      },
      {
        en: 'Either remove the taint from the node, or add a toleration to the pod.',
        ko: '노드에서 테인트를 제거하거나 파드에 톨러레이션을 추가하세요.',
      },
      { en: '`kubectl taint node {node} lesson-`', ko: '`kubectl taint node {node} lesson-`' },
    ],
    check: (state) => everyPod(state, 'video', (pod) => selectsLessonNode(state, pod)),
    summary: {
      en: 'A toleration allows a pod on a tainted node, but does not attract it. Use a node selector or affinity for that.',
      ko: '톨러레이션은 테인트가 있는 노드에 파드를 허용할 뿐, 그 노드로 이끌지는 않습니다. 그러려면 노드 셀렉터나 어피니티를 쓰세요.',
    },
  },
  {
    id: 'cordoned',
    topic,
    title: { en: 'Uncordon a node', ko: '노드 uncordon하기' },
    concept: {
      en: 'A cordoned node is marked unschedulable. Its pods keep running, but the scheduler places no new ones there.',
      ko: 'cordon된 노드는 스케줄 불가로 표시됩니다. 기존 파드는 계속 실행되지만 새 파드는 배치되지 않습니다.',
    },
    docs: 'tasks/administer-cluster/safely-drain-node',
    task: {
      en: 'Maintenance of the node `{node}` has finished. The Deployment `cache` needs its SSD, and is still Pending. Make it run there.',
      ko: '`{node}` 노드의 유지 보수가 끝났습니다. 그 노드의 SSD가 필요한 `cache` 디플로이먼트는 아직 Pending 상태입니다. 그 노드에서 실행되게 하세요.',
    },
    node: { ...disk, isCordoned: true },
    setup: nginxDeployment('cache', { pod: wantsDisk }),
    hints: [
      {
        en: '`kubectl get nodes` shows a second status after `Ready`.',
        ko: '`kubectl get nodes`를 보면 `Ready` 뒤에 상태가 하나 더 있습니다.',
      },
      {
        en: '`SchedulingDisabled` means that the node is cordoned. Run `kubectl uncordon {node}`.',
        ko: '`SchedulingDisabled`는 노드가 cordon되었다는 뜻입니다. `kubectl uncordon {node}` 명령을 실행하세요.',
      },
    ],
    check: (state) => everyPod(state, 'cache', (pod) => selectsLessonNode(state, pod)) && !isCordoned(state),
    summary: {
      en: 'A cordoned or drained node stays unschedulable, even after a reboot, until you uncordon it.',
      ko: 'cordon하거나 드레인한 노드는 재부팅해도 uncordon할 때까지 스케줄 불가 상태로 남습니다.',
    },
  },
  {
    id: 'quota',
    topic,
    title: { en: 'ResourceQuota', ko: '리소스쿼터' },
    concept: {
      en: 'A ResourceQuota limits the objects and resources in a namespace. The API server rejects a request that would exceed it.',
      ko: '리소스쿼터는 네임스페이스의 오브젝트와 리소스를 제한합니다. 이를 넘는 요청은 API 서버가 거부합니다.',
    },
    docs: 'concepts/policy/resource-quotas',
    task: {
      en: 'The Deployment `team` should have four replicas, but has only two. Get all four running.',
      ko: '`team` 디플로이먼트의 레플리카는 네 개여야 하는데 두 개뿐입니다. 네 개 모두 실행되게 하세요.',
    },
    setup: `
apiVersion: v1
kind: ResourceQuota
metadata: { name: small }
spec: { hard: { pods: "2" } }
${nginxDeployment('team', { replicas: 4 })}`,
    hints: [
      {
        en: 'The missing pods were never created, so look at their controller: `kubectl describe replicasets`',
        ko: '부족한 파드는 생성된 적이 없으므로 컨트롤러를 확인하세요: `kubectl describe replicasets`',
      },
      {
        en: '`kubectl get resourcequota` shows how much of the quota is used.',
        ko: '`kubectl get resourcequota`에 쿼터를 얼마나 썼는지 나옵니다.',
      },
      {
        en: 'Run `kubectl edit resourcequota small`, and allow more pods.',
        ko: '`kubectl edit resourcequota small`에서 파드를 더 허용하세요.',
      },
    ],
    check: (state) => isReady(state, 'team', 4),
    summary: {
      en: 'A quota rejects new pods and never evicts existing ones. The error appears on the ReplicaSet, because there is no pod.',
      ko: '쿼터는 새 파드를 거부할 뿐 기존 파드를 축출하지 않습니다. 파드가 없으므로 오류는 레플리카셋에 나타납니다.',
    },
  },
  {
    id: 'no-class',
    topic,
    title: { en: 'A Pending PersistentVolumeClaim', ko: 'Pending 상태의 퍼시스턴트볼륨클레임' },
    concept: {
      en: 'A PersistentVolumeClaim binds to a PersistentVolume of the same storage class. If no such volume exists and none can be provisioned, it stays Pending.',
      ko: '퍼시스턴트볼륨클레임은 같은 스토리지 클래스의 퍼시스턴트볼륨에 바인딩됩니다. 그런 볼륨이 없고 프로비저닝할 수도 없으면 Pending 상태로 남습니다.',
    },
    docs: 'concepts/storage/storage-classes',
    task: {
      en: 'The pod of the Deployment `photos` and its PersistentVolumeClaim are both Pending. Make the pod run with its files on a PersistentVolumeClaim.',
      ko: '`photos` 디플로이먼트의 파드와 퍼시스턴트볼륨클레임이 모두 Pending 상태입니다. 파일을 퍼시스턴트볼륨클레임에 둔 채로 파드가 실행되게 하세요.',
    },
    setup: `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: photos }
spec: { storageClassName: lesson-quick, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
${nginxDeployment('photos', {
  pod: 'volumes: [{ name: photos, persistentVolumeClaim: { claimName: photos } }]',
  container: 'volumeMounts: [{ name: photos, mountPath: /photos }]',
})}`,
    hints: [
      {
        en: '`kubectl describe pvc photos` shows what the claim is waiting for. `kubectl get storageclass` lists the storage classes.',
        ko: '`kubectl describe pvc photos`에 무엇을 기다리는지, `kubectl get storageclass`에 어떤 클래스가 있는지 나옵니다.',
      },
      {
        en: 'The StorageClass `lesson-quick` does not exist, and the class of a claim cannot be changed. Create a PersistentVolume of this class, or recreate the claim with another class.',
        ko: '`lesson-quick` 클래스는 없습니다. 클레임의 클래스는 바꿀 수 없으니, 이 클래스의 볼륨을 만들거나 클레임을 지우고 다른 클래스로 다시 만드세요.',
      },
      {
        en: 'Write a manifest with `vi volume.yaml`, and apply it: apiVersion `v1`, kind `PersistentVolume`, any name, and this `spec`: `{ storageClassName: lesson-quick, capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /tmp/photos } }`',
        ko: '`vi volume.yaml`로 매니페스트를 작성해 적용하세요. apiVersion은 `v1`, kind는 `PersistentVolume`, 이름은 자유롭게, `spec`은 이렇습니다: `{ storageClassName: lesson-quick, capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /tmp/photos } }`',
      },
    ],
    check: (state) => everyPod(state, 'photos', mountsClaim),
    summary: {
      en: 'A StorageClass names the provisioner that creates volumes. Without one, an administrator must create a matching volume.',
      ko: '스토리지클래스는 볼륨을 만들 프로비저너를 지정합니다. 프로비저너가 없으면 관리자가 알맞은 볼륨을 만들어야 합니다.',
    },
  },
  {
    id: 'blocked-drain',
    topic,
    title: { en: 'PodDisruptionBudget', ko: 'PodDisruptionBudget' },
    concept: {
      en: 'A PodDisruptionBudget sets how many pods must stay available. An eviction that would violate it is rejected, so a drain keeps retrying.',
      ko: 'PodDisruptionBudget은 항상 가용해야 하는 파드 수를 정합니다. 이를 어기는 축출은 거부되므로 드레인이 계속 재시도합니다.',
    },
    docs: 'concepts/workloads/pods/disruptions',
    task: {
      en: 'The node `{node}` must be drained, but `kubectl drain` never finishes. Drain it. The Deployment `vote` must keep at least two replicas.',
      ko: '`{node}` 노드를 드레인해야 하는데 `kubectl drain`이 끝나지 않습니다. 노드를 드레인하세요. `vote` 디플로이먼트는 레플리카를 두 개 이상 유지해야 합니다.',
    },
    node: disk,
    setup: `
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: vote }
spec: { minAvailable: 2, selector: { matchLabels: { app: vote } } }
${nginxDeployment('vote', {
  replicas: 2,
  pod: `affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              preference: { matchExpressions: [{ key: lesson/disk, operator: Exists }] }`,
})}`,
    hints: [
      {
        en: 'Run `kubectl drain {node} --ignore-daemonsets`, and read why a pod is not evicted. Press Ctrl+C to stop it.',
        ko: '`kubectl drain {node} --ignore-daemonsets`를 해 보고 파드가 축출되지 않는 이유를 읽으세요. Ctrl+C로 멈춥니다.',
      },
      {
        en: '`kubectl get pdb` shows that two pods must be available. There are only two, so no disruption is allowed.',
        ko: '`kubectl get pdb`를 보면 파드 두 개가 가용해야 합니다. 파드가 두 개뿐이므로 중단이 허용되지 않습니다.',
      },
      {
        en: '`kubectl scale deployment vote --replicas=3`, and drain again.',
        ko: '`kubectl scale deployment vote --replicas=3`을 한 뒤 다시 drain 하세요.',
      },
    ],
    check: (state) => isReady(state, 'vote', 2) && isDrained(state),
    summary: {
      en: 'A PodDisruptionBudget limits voluntary evictions, not node failures. A drain needs at least one replica more than `minAvailable`.',
      ko: 'PodDisruptionBudget은 자발적 축출을 제한할 뿐 노드 장애는 막지 못합니다. 드레인하려면 레플리카가 `minAvailable`보다 하나 이상 많아야 합니다.',
    },
  },
];
