import { eventsAbout } from '../events-about.ts';
import { whoStillAnswers } from './earlier-version.ts';
import { shownBy, timeOf, type Cause } from './problem.ts';
import { lookUp } from '../lookup.ts';

/** A kubelet tries all of these again, and what fails once may work the next time. */
const failuresMin = 3;

const sentences: Readonly<Record<string, (machine: string) => { readonly en: string; readonly ko: string }>> = {
  FailedMount: (machine) => ({
    en: `${machine} cannot mount its disk`,
    ko: `${machine} 노드가 볼륨을 마운트하지 못합니다`,
  }),
  FailedAttachVolume: (machine) => ({
    en: `Its disk cannot come to ${machine}`,
    ko: `볼륨을 ${machine} 노드에 연결하지 못합니다`,
  }),
  FailedCreatePodSandBox: (machine) => ({
    en: `${machine} has no network for it`,
    ko: `${machine} 노드가 네트워크를 만들지 못합니다`,
  }),
};

/** A pod has its machine, and the machine does not get as far as its containers. */
export const cannotStart: Cause = (workload, { world }) => {
  for (const pod of workload.pods) {
    if (pod.state !== 'starting' || pod.machine === '') continue;
    const event = eventsAbout(world, pod.pod).find(
      ({ reason = '', count = 1, series }) =>
        lookUp(sentences, reason) !== undefined && (series?.count ?? count) >= failuresMin,
    );
    const sentence = lookUp(sentences, event?.reason)?.(pod.machine);
    if (event === undefined || sentence === undefined) continue;
    return {
      key: `start/${workload.id}`,
      ...shownBy(pod, workload),
      sentence,
      reasoning: whoStillAnswers(workload, pod),
      message: event.message ?? '',
      since: timeOf(event.firstTimestamp ?? event.eventTime),
    };
  }
  return undefined;
};
