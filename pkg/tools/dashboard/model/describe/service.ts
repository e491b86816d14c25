import type { Service } from '../../../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../../generated/types/discovery-v1.ts';
import { counted, routine, sameJson, objectsIn, type Describer } from './description.ts';

export const describeService: Describer = (change) => {
  const { before, after, now } = objectsIn<Service>(change);
  const name = now.metadata.name ?? '';
  if (before === undefined || after === undefined) return undefined;
  const selector = Object.entries(after.spec?.selector ?? {}).map((entry) => entry.join('='));
  if (!sameJson(before.spec?.selector, after.spec?.selector))
    return {
      en: `changed the selector of \`${name}\` to \`${selector.join(', ')}\``,
      ko: `\`${name}\` 셀렉터 변경: \`${selector.join(', ')}\``,
    };
  if (!sameJson(before.spec?.ports, after.spec?.ports)) {
    const ports = (after.spec?.ports ?? []).map(({ port, targetPort }) => `${port} → ${targetPort ?? port}`).join(', ');
    return { en: `changed the ports of \`${name}\` to ${ports}`, ko: `\`${name}\` 포트 변경: ${ports}` };
  }
  if (before.spec?.type !== after.spec?.type)
    return {
      en: `changed the type of \`${name}\` to ${after.spec?.type ?? ''}`,
      ko: `\`${name}\` 타입 변경: ${after.spec?.type ?? ''}`,
    };
  return undefined;
};

const readyOf = (slice: EndpointSlice | undefined): number =>
  (slice?.endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false).length;

/** Describes the number of ready endpoints of a Service. */
export const describeEndpointSlice: Describer = (change) => {
  const { before, after, now } = objectsIn<EndpointSlice>(change);
  const service = now.metadata.labels?.['kubernetes.io/service-name'] ?? now.metadata.name ?? '';
  const [was, is] = [readyOf(before), readyOf(after)];
  const text = {
    en: `updated Service \`${service}\` to ${counted(is, 'ready endpoint')}`,
    ko: `\`${service}\` 서비스: 준비된 엔드포인트 ${is}개`,
  };
  return was === is ? routine(text) : text;
};

/** Endpoints objects duplicate EndpointSlices, so their changes are routine. */
export const describeEndpoints: Describer = (change) => {
  const name = objectsIn(change).now.metadata.name ?? '';
  return routine({
    en: `updated Endpoints \`${name}\``,
    ko: `엔드포인트 \`${name}\` 갱신`,
  });
};
