import { podCondition } from '../../../api/pod.ts';
import { claimNames, classOf, selectedNodeAnnotation } from '../../../api/volumes.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { PersistentVolumeClaim } from '../../../generated/types/core-v1.ts';
import type { StorageClass } from '../../../generated/types/storage-v1.ts';
import type { ObjectId } from '../../history/change.ts';
import { eventsAbout } from '../model/events-about.ts';
import type { Text } from '../model/language.ts';
import { objectsOf } from '../model/model.ts';
import { relatedResources } from '../model/related.ts';
import type { Workload } from '../model/workloads.ts';
import { claimCause } from './claim-causes.ts';
import { describeCommand, listCommand } from './commands.ts';
import { activePods } from './containers.ts';
import {
  codeList,
  hasLasted,
  joined,
  podFields,
  summary,
  text,
  timeOf,
  type Context,
  type PodOfWorkload,
  type Problem,
  type WorkloadRule,
} from './problem.ts';
import { availabilityNote } from './rollback.ts';

type Claim = PersistentVolumeClaim & ApiObject;

/** Reports whether the scheduler's message is about a missing or unbound claim. */
export const mentionsVolume = (message: string): boolean =>
  /persistentvolumeclaim "|unbound immediate|volume binding|available persistent volumes/i.test(message);

const missingClass = (message: string): string | undefined => /storageclass\S* "([^"]+)" not found/i.exec(message)?.[1];

function causeText(message: string, { spec }: Claim): Text {
  const { storageClassName = '', accessModes = [], resources, volumeName } = spec ?? {};
  const missing = missingClass(message);
  if (missing !== undefined)
    return text(
      `StorageClass \`${missing}\` does not exist. Create it, or recreate the claim with another \`storageClassName\`.`,
      `\`${missing}\` 스토리지클래스가 없습니다. 새로 만들거나, 다른 \`storageClassName\`으로 클레임을 다시 만드세요.`,
    );
  const request = codeList([resources?.requests?.['storage'] ?? '', ...accessModes]);
  if (volumeName)
    return text(
      `PersistentVolume \`${volumeName}\` is missing, in use, or does not offer ${request}.`,
      `\`${volumeName}\` 퍼시스턴트볼륨이 없거나, 사용 중이거나, ${request} 조건에 맞지 않습니다.`,
    );
  if (storageClassName === '')
    return text(
      `It has no StorageClass, and no available PersistentVolume offers ${request}.`,
      `스토리지클래스가 없고, ${request} 조건에 맞는 퍼시스턴트볼륨도 없습니다.`,
    );
  return text(
    `StorageClass \`${storageClassName}\` has not provided a volume with ${request}. Check that its provisioner runs and supports this.`,
    `\`${storageClassName}\` 스토리지클래스가 ${request} 볼륨을 제공하지 않았습니다. 프로비저너의 실행 및 지원 여부를 확인하세요.`,
  );
}

function bindsAtOnce(claim: Claim, { related }: Context): boolean {
  const name = classOf(claim);
  const own = name === '' ? 'missing' : related.get<StorageClass>(relatedResources.storageClasses, '', name);
  return own === 'missing' || (own !== undefined && own.volumeBindingMode !== 'WaitForFirstConsumer');
}

/** Explains a claim that is not bound. `isNeeded` is true if the scheduler has rejected a pod because of a claim. */
function claimProblem(id: ObjectId, claim: Claim, isNeeded: boolean, context: Context): Problem | undefined {
  if (claim.status?.phase === 'Bound' || claim.metadata.deletionTimestamp !== undefined) return undefined;
  const events = eventsAbout(context.cluster, claim);
  const warning = events.find(({ type, reason }) => type === 'Warning' || reason === 'FailedBinding');
  const isProvisioning = events.some(({ reason = '' }) => reason.endsWith('Provisioning'));
  const since = timeOf(claim.metadata.creationTimestamp);
  // A claim with WaitForFirstConsumer is Pending by design until its pod is scheduled.
  const isImmediate =
    Boolean(claim.spec.volumeName) ||
    claim.status?.phase === 'Lost' ||
    (hasLasted(context, since) && bindsAtOnce(claim, context));
  if (warning === undefined && !((isNeeded || isProvisioning || isImmediate) && hasLasted(context, since)))
    return undefined;
  const { message = '' } = warning ?? events[0] ?? {};
  const { name } = claim.metadata;
  return {
    key: `claim/${id}`,
    workload: id,
    evidence: [id],
    ...summary(
      claim.status?.phase ?? 'Pending',
      `PersistentVolumeClaim ${name} is not bound`,
      `${name} 퍼시스턴트볼륨클레임이 바인딩되지 않았습니다`,
    ),
    ...(claimCause(claim, context.related) ?? { reasoning: causeText(message, claim) }),
    nextStep: missingClass(message) === undefined ? describeCommand(id) : listCommand('storageclasses'),
    message,
    since,
  };
}

function podProblem(workload: Workload, pod: PodOfWorkload, name: string, context: Context): Problem | undefined {
  const { namespace } = workload;
  const id = `persistentvolumeclaims/${namespace}/${name}`;
  const claim = context.cluster.get(id) as Claim | undefined;
  const { message = '' } = podCondition(pod.pod, 'PodScheduled') ?? {};
  const fields = podFields(pod, workload);
  const common = { ...fields, key: `volume/${name}/${workload.id}`, evidence: [id, ...fields.evidence] };
  if (claim !== undefined) {
    const problem = claimProblem(id, claim, mentionsVolume(message) || pod.nodeName !== '', context);
    const isBypassed =
      problem &&
      pod.nodeName !== '' &&
      !claim.metadata.annotations?.[selectedNodeAnnotation] &&
      !bindsAtOnce(claim, context) &&
      !claim.spec.volumeName;
    const bypassed = text(
      'The claim waits for the scheduler to choose a node, but `nodeName` bypasses the scheduler. Use a `nodeSelector` instead.',
      '클레임은 스케줄러가 노드를 고르기를 기다리지만 `nodeName`은 스케줄러를 건너뜁니다. 대신 `nodeSelector`를 쓰세요.',
    );
    const reasoning = joined(isBypassed ? bypassed : problem?.reasoning, availabilityNote(workload, pod));
    return problem && { ...problem, ...common, reasoning, message: problem.message || message };
  }
  if (!mentionsVolume(message)) return undefined;
  return {
    ...common,
    ...summary(
      'Unschedulable',
      `PersistentVolumeClaim ${name} was not found`,
      `${name} 퍼시스턴트볼륨클레임이 없습니다`,
    ),
    reasoning: joined(
      text(
        `Create it in namespace \`${namespace}\`, or correct \`claimName\`.`,
        `\`${namespace}\` 네임스페이스에 만들거나 \`claimName\` 값을 고치세요.`,
      ),
      availabilityNote(workload, pod),
    ),
    nextStep: listCommand('persistentvolumeclaims', namespace),
    message,
  };
}

/** Finds a pod that waits for a missing or unbound PersistentVolumeClaim. */
export const unboundVolume: WorkloadRule = (workload, context) => {
  if (context.unlisted.has('persistentvolumeclaims')) return undefined;
  return activePods(workload)
    .filter(({ pod }) => pod.status?.phase !== 'Running' && pod.spec !== undefined)
    .flatMap((pod) => claimNames(pod.pod).flatMap((name) => podProblem(workload, pod, name, context) ?? []))[0];
};

/** Finds the claims that cannot be bound. They are warnings, because `unboundVolume` reports those that a pod needs. */
export const unboundClaims = (context: Context): readonly Problem[] =>
  objectsOf<PersistentVolumeClaim>(context.cluster, 'persistentvolumeclaims').flatMap(([id, claim]) => {
    const problem = claimProblem(id, claim, false, context);
    return problem === undefined ? [] : { ...problem, severity: 'warning' as const };
  });
