import { eventsAbout } from '../model/events-about.ts';
import { availabilityNote } from './rollback.ts';
import { shownBy, timeOf, type Cause } from './problem.ts';
import { lookup } from '../model/lookup.ts';

/** A kubelet tries all of these again, and what fails once may work the next time. */
const failuresMin = 3;

const sentences: Readonly<Record<string, (node: string) => { readonly en: string; readonly ko: string }>> = {
  FailedMount: (node) => ({
    en: `${node} cannot mount its disk`,
    ko: `${node} 노드가 볼륨을 마운트하지 못합니다`,
  }),
  FailedAttachVolume: (node) => ({
    en: `Its disk cannot come to ${node}`,
    ko: `볼륨을 ${node} 노드에 연결하지 못합니다`,
  }),
  FailedCreatePodSandBox: (node) => ({
    en: `${node} has no network for it`,
    ko: `${node} 노드가 네트워크를 만들지 못합니다`,
  }),
};

/** A pod has its machine, and the machine does not get as far as its containers. */
export const cannotStart: Cause = (workload, { cluster }) => {
  for (const pod of workload.pods) {
    if (pod.state !== 'starting' || pod.nodeName === '') continue;
    const event = eventsAbout(cluster, pod.pod).find(
      ({ reason = '', count = 1, series }) =>
        lookup(sentences, reason) !== undefined && (series?.count ?? count) >= failuresMin,
    );
    const sentence = lookup(sentences, event?.reason)?.(pod.nodeName);
    if (event === undefined || sentence === undefined) continue;
    return {
      key: `start/${workload.id}`,
      ...shownBy(pod, workload),
      sentence,
      reasoning: availabilityNote(workload, pod),
      message: event.message ?? '',
      since: timeOf(event.firstTimestamp ?? event.eventTime),
    };
  }
  return undefined;
};
