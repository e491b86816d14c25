import type { Event } from '../../../generated/types/core-v1.ts';
import { shortName } from '../short-name.ts';
import { objectsIn, type Describer } from './description.ts';

/** What no other object says: the first event of it is news. */
const news = new Set([
  'Pulling',
  'Unhealthy',
  'FailedMount',
  'FailedAttachVolume',
  'ProvisioningFailed',
  'FailedBinding',
  'FailedCreatePodSandBox',
  'FailedPreStopHook',
  'FailedPostStartHook',
  'Rebooted',
  'SystemOOM',
]);

/** Events are a program's own words; most repeat in other words what another change says. */
export const describeEvent: Describer = (change) => {
  const { now } = objectsIn<Event>(change);
  const about = shortName(now.involvedObject?.name ?? '');
  // A backtick would begin a name.
  const message = (now.message ?? '').replaceAll('`', "'").trim();
  const text = { en: `said of \`${about}\`: ${message}`, ko: `\`${about}\`에 대해: ${message}` };
  const image = /^Pulling image "(.+)"/.exec(message)?.[1];
  const told =
    image === undefined
      ? text
      : { en: `pulls \`${image}\` for \`${about}\``, ko: `\`${about}\`용 이미지 \`${image}\` 가져오는 중` };
  if (change.verb === 'delete')
    return { en: `forgot an event of \`${about}\``, ko: `\`${about}\` 이벤트 정리`, isRoutine: true };
  return change.verb === 'create' && news.has(now.reason ?? '') ? told : { ...told, isRoutine: true };
};
