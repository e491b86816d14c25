import { hostLimitAdvice } from '../causes/host-limits.ts';
import { eventsAbout } from '../model/events-about.ts';
import type { Text } from '../model/language.ts';
import { lookup } from '../model/lookup.ts';
import { describeCommand } from './commands.ts';
import { activePods, containersOf } from './containers.ts';
import { hasLasted, joined, podFields, readinessChangedAt, summary, text, type WorkloadRule } from './problem.ts';
import { availabilityNote, rollbackCommand } from './rollback.ts';
import { blockedSurge } from './surge.ts';

/** The kubelet retries these steps, and one failure is often transient. */
const failuresMin = 3;

const steps: Readonly<Record<string, Text>> = {
  FailedMount: text('cannot mount a volume', '볼륨을 마운트하지 못합니다'),
  FailedMapVolume: text('cannot map a block volume', '블록 볼륨을 매핑하지 못합니다'),
  FailedAttachVolume: text('cannot attach a volume', '볼륨을 연결하지 못합니다'),
  FailedCreatePodSandBox: text('cannot create the pod sandbox', '파드 샌드박스를 만들지 못합니다'),
  NetworkNotReady: text('has no pod network', '파드 네트워크를 준비하지 못했습니다'),
};

const advice: readonly (readonly [RegExp, Text])[] = [
  [
    /Multi-Attach/,
    text(
      'A pod on another node uses this ReadWriteOnce volume. Run one replica with the Recreate strategy.',
      '다른 노드의 파드가 이 ReadWriteOnce 볼륨을 쓰고 있습니다. Recreate 전략으로 레플리카 하나만 실행하세요.',
    ),
  ],
  [
    /hostPath type check/,
    text(
      'The hostPath is missing on the node or has another type. Create it, or use `DirectoryOrCreate`.',
      '노드에 hostPath 경로가 없거나 유형이 다릅니다. 경로를 만들거나 `DirectoryOrCreate`를 쓰세요.',
    ),
  ],
  [
    /no IP addresses available/,
    text("The node's pod CIDR has no free address.", '노드의 파드 CIDR에 남은 주소가 없습니다.'),
  ],
  [
    /NFS needs root/,
    text(
      'A rootless node cannot mount NFS. Create the cluster with `sudo`, or use the default StorageClass.',
      '루트리스 노드는 NFS를 마운트할 수 없습니다. `sudo`로 클러스터를 만들거나 기본 스토리지클래스를 쓰세요.',
    ),
  ],
  [
    /mount\.<type> helper/,
    text(
      'The node lacks the mount helper for this type of volume. For NFS, install `nfs-common` or `nfs-utils`.',
      '노드에 이 볼륨 타입의 마운트 헬퍼가 없습니다. NFS라면 `nfs-common`이나 `nfs-utils`를 설치하세요.',
    ),
  ],
  [
    /path "[^"]*" does not exist/,
    text(
      'The path of the local PersistentVolume does not exist on the node. Create it there.',
      '로컬 퍼시스턴트볼륨의 경로가 노드에 없습니다. 노드에 경로를 만드세요.',
    ),
  ],
  [
    /registered CSI drivers/,
    text(
      'The CSI driver of the volume does not run on this node. Check its name and its DaemonSet.',
      '볼륨의 CSI 드라이버가 이 노드에서 실행되지 않습니다. 드라이버 이름과 데몬셋을 확인하세요.',
    ),
  ],
  [
    /mount\.nfs.*(resolve|not known)/,
    text(
      'The node mounts the volume, and does not use cluster DNS. Use an IP, or a name that the node resolves.',
      '볼륨은 노드가 마운트하며, 노드는 클러스터 DNS를 쓰지 않습니다. IP나 노드에서 조회되는 이름을 쓰세요.',
    ),
  ],
  [
    /no runtime for|runtime handler/i,
    text(
      "The node's container runtime has no handler for the pod's RuntimeClass.",
      '노드의 컨테이너 런타임에 파드의 RuntimeClass에 맞는 핸들러가 없습니다.',
    ),
  ],
  [/network|\bcni\b/i, text('Check the CNI plugin on the node.', '노드의 CNI 플러그인을 확인하세요.')],
];

/** Finds a scheduled pod whose volumes or sandbox cannot be set up. */
export const podSetup: WorkloadRule = (workload, context) => {
  for (const pod of activePods(workload)) {
    const { nodeName } = pod;
    if (pod.state !== 'starting' || containersOf(pod).some(({ status }) => !status.state?.waiting)) continue;
    const isOverdue = hasLasted(context, readinessChangedAt(pod));
    const event = eventsAbout(context.cluster, pod.pod).find(
      ({ reason, count = 1, series }) =>
        lookup(steps, reason) && (isOverdue || (series?.count ?? count) >= failuresMin),
    );
    const step = lookup(steps, event?.reason);
    if (event === undefined || step === undefined) continue;
    const { reason = '', message = '' } = event;
    const surge = message.includes('Multi-Attach')
      ? blockedSurge(workload, text('the ReadWriteOnce volume', 'ReadWriteOnce 볼륨'))
      : undefined;
    return {
      key: `setup/${workload.id}`,
      ...podFields(pod, workload),
      ...summary(reason, `node ${nodeName} ${step.en}`, `${nodeName} 노드가 ${step.ko}`),
      reasoning: joined(
        text('The pod stays in ContainerCreating.', '파드가 ContainerCreating 상태에 머뭅니다.'),
        hostLimitAdvice(message) ?? advice.find(([pattern]) => pattern.test(message))?.[1],
        availabilityNote(workload, pod),
      ),
      ...(surge ?? { command: rollbackCommand(workload, pod) }),
      nextStep: describeCommand(pod.id),
      message,
    };
  }
  return undefined;
};
