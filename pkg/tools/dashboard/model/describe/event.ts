import type { Event } from '../../../../generated/types/core-v1.ts';
import { shortName } from '../short-name.ts';
import { objectsIn, type Describer } from './description.ts';

/** Event reasons that no object change shows. The first event of each is not routine. */
const notableReasons = new Set([
  'Pulling',
  'Unhealthy',
  'FailedMount',
  'FailedMapVolume',
  'FailedAttachVolume',
  'ProvisioningFailed',
  'FailedBinding',
  'FailedCreatePodSandBox',
  'FailedPreStopHook',
  'FailedPostStartHook',
  'Rebooted',
  'SystemOOM',
]);

/** Most events duplicate an object change, so they are routine. */
export const describeEvent: Describer = (change) => {
  const { now } = objectsIn<Event>(change);
  const about = shortName(now.involvedObject?.name ?? '');
  // Backticks mark names in a Text.
  const message = (now.message ?? '').replaceAll('`', "'").trim();
  const text = {
    en: `reported ${now.reason ?? 'an event'} for \`${about}\`: ${message}`,
    ko: `\`${about}\` ${now.reason ?? ''} 이벤트: ${message}`,
  };
  const image = /^Pulling image "(.+)"/.exec(message)?.[1];
  const described =
    image === undefined
      ? text
      : { en: `is pulling \`${image}\` for \`${about}\``, ko: `\`${about}\`용 이미지 \`${image}\` 가져오는 중` };
  if (change.verb === 'delete')
    return { en: `deleted an event for \`${about}\``, ko: `\`${about}\` 이벤트 삭제`, isRoutine: true };
  return change.verb === 'create' && notableReasons.has(now.reason ?? '')
    ? { ...described, isFailure: now.type === 'Warning' }
    : { ...described, isRoutine: true };
};
