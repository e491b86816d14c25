import { untranslated } from '../model/language.ts';
import { availabilityNote } from './rollback.ts';
import { shownBy, timeOf, type Cause } from './problem.ts';

/** No rule knows this trouble: what the server says of a pod that does not run, as it is. */
export const inOwnWords: Cause = (workload) => {
  const pod = workload.pods.find(({ state, pod: { status } }) => state === 'failing' && status?.phase !== 'Failed');
  if (pod === undefined) return undefined;
  const { status } = pod.pod;
  const waiting = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].find(
    ({ state }) => state?.waiting !== undefined,
  )?.state?.waiting;
  const refused = status?.conditions?.find(({ status: value }) => value === 'False');
  const message = waiting?.message ?? refused?.message ?? status?.message ?? '';
  const reason = waiting?.reason ?? refused?.reason ?? status?.reason ?? '';
  return {
    key: `${reason}/${workload.id}`,
    ...shownBy(pod, workload),
    sentence: untranslated(message === '' ? reason : `${reason}: ${message}`),
    reasoning: availabilityNote(workload, pod),
    message,
    since: timeOf(refused?.lastTransitionTime ?? pod.pod.metadata.creationTimestamp),
  };
};
