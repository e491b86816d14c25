import type { PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import type { ApiObject } from '../../client/resource.ts';
import { claimNames } from '../../api/volumes.ts';
import { eventsAbout } from '../model/events-about.ts';
import type { Text } from '../model/language.ts';
import { joined, availabilityNote } from './rollback.ts';
import { shownBy, timeOf, type Cause } from './problem.ts';

/** The scheduler's words about a pod that waits for a volume and not for a machine. */
export const waitsForVolume = (message: string): boolean =>
  /persistentvolumeclaim|unbound immediate|volume binding|available persistent volumes/i.test(message);

function whyUnbound(said: string, { spec }: PersistentVolumeClaim): Text {
  const name = /storageclass\S* "([^"]+)" not found/i.exec(said)?.[1];
  if (name !== undefined)
    return {
      en: `It asks for the storage class \`${name}\`, and there is none.`,
      ko: `\`${name}\` 스토리지 클래스를 요구하지만 없습니다.`,
    };
  if (/no storage class is set/.test(said) || (spec?.storageClassName ?? '') === '')
    return {
      en: 'No disk fits, and without a storage class nobody makes one.',
      ko: '맞는 볼륨이 없고, 스토리지 클래스가 없어 새로 만들 수도 없습니다.',
    };
  return {
    en: `The storage class \`${spec?.storageClassName ?? ''}\` has not made it yet.`,
    ko: `\`${spec?.storageClassName ?? ''}\` 스토리지 클래스가 아직 볼륨을 만들지 않았습니다.`,
  };
}

/** A pod waits for a disk that is not there. */
export const unboundVolume: Cause = (workload, { cluster }) => {
  for (const pod of workload.pods) {
    const condition = pod.pod.status?.conditions?.find(({ type }) => type === 'PodScheduled');
    if (pod.nodeName !== '' || condition?.status !== 'False' || !waitsForVolume(condition.message ?? '')) continue;
    const { namespace } = workload;
    const claims = claimNames(pod.pod as Parameters<typeof claimNames>[0]).map((name) => ({
      id: `persistentvolumeclaims/${namespace}/${name}`,
      name,
      claim: cluster.get(`persistentvolumeclaims/${namespace}/${name}`) as
        | (PersistentVolumeClaim & ApiObject)
        | undefined,
    }));
    const open =
      claims.find(({ claim }) => claim === undefined) ?? claims.find(({ claim }) => claim?.status?.phase !== 'Bound');
    if (open === undefined) continue;
    const { claim, name, id } = open;
    const said =
      claim && eventsAbout(cluster, claim).find(({ type }) => type === 'Warning' || type === 'Normal')?.message;
    const size = claim?.spec?.resources?.requests?.['storage'] ?? '';
    const shown = shownBy(pod, workload);
    return {
      key: `volume/${name}/${workload.id}`,
      ...shown,
      evidence: [id, ...shown.evidence],
      sentence:
        claim === undefined
          ? {
              en: `It wants a disk that nobody asked for: ${name}`,
              ko: `쓰려는 ${name} 볼륨 클레임이 없습니다`,
            }
          : { en: 'It waits for its disk', ko: '디스크를 기다립니다' },
      reasoning: joined(
        claim === undefined
          ? { en: `There is no PersistentVolumeClaim \`${name}\`.`, ko: `\`${name}\` 퍼시스턴트볼륨클레임이 없습니다.` }
          : joined(
              {
                en: `\`${name}\` asks for ${size} and has nothing yet.`,
                ko: `\`${name}\` 클레임이 ${size}를 요청했지만 아직 받지 못했습니다.`,
              },
              whyUnbound(said ?? '', claim),
            ),
        availabilityNote(workload, pod),
      ),
      message: said ?? condition.message ?? '',
      since: timeOf(condition.lastTransitionTime),
    };
  }
  return undefined;
};
