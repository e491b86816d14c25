import type { Service } from '../../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import { counted, routine, sameJson, objectsIn, type Describer } from './description.ts';

export const describeService: Describer = (change) => {
  const { before, after, now } = objectsIn<Service>(change);
  const name = now.metadata.name ?? '';
  if (before === undefined)
    return now.spec?.type === 'ExternalName'
      ? { en: `gave \`${now.spec.externalName ?? ''}\` the name \`${name}\``, ko: `외부 이름에 \`${name}\` 이름 부여` }
      : { en: `gave \`${name}\` a lasting address`, ko: `\`${name}\`에 고정 주소 부여` };
  if (after === undefined) return { en: `deleted the address of \`${name}\``, ko: `\`${name}\` 서비스 삭제` };
  const selector = Object.entries(after.spec?.selector ?? {}).map((entry) => entry.join('='));
  if (!sameJson(before.spec?.selector, after.spec?.selector))
    return {
      en: `leads \`${name}\` to pods with \`${selector.join(', ')}\``,
      ko: `\`${name}\`: \`${selector.join(', ')}\` 파드로 연결`,
    };
  if (!sameJson(before.spec?.ports, after.spec?.ports)) {
    const ports = (after.spec?.ports ?? []).map(({ port, targetPort }) => `${port} → ${targetPort ?? port}`).join(', ');
    return { en: `changed the ports of \`${name}\` to ${ports}`, ko: `\`${name}\` 포트 변경: ${ports}` };
  }
  if (before.spec?.type !== after.spec?.type)
    return {
      en: `made \`${name}\` a ${after.spec?.type ?? ''}`,
      ko: `\`${name}\` 종류 변경: ${after.spec?.type ?? ''}`,
    };
  return undefined;
};

const readyOf = (slice: EndpointSlice | undefined): number =>
  (slice?.endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false).length;

/** Where requests to a Service go from now on. */
export const describeEndpointSlice: Describer = (change) => {
  const { before, after, now } = objectsIn<EndpointSlice>(change);
  const service = now.metadata.labels?.['kubernetes.io/service-name'] ?? now.metadata.name ?? '';
  const [was, is] = [readyOf(before), readyOf(after)];
  const text = {
    en: is === 0 ? `leads \`${service}\` to no pod` : `leads \`${service}\` to ${counted(is, 'pod')}`,
    ko: is === 0 ? `\`${service}\`: 연결할 파드 없음` : `\`${service}\`: 이제 파드 ${is}개로 연결`,
  };
  return was === is ? routine(text) : text;
};

/** The older form of EndpointSlices, written with every change of them. */
export const describeEndpoints: Describer = (change) => {
  const name = objectsIn(change).now.metadata.name ?? '';
  return routine({
    en: `wrote the same addresses of \`${name}\` in the older form`,
    ko: `\`${name}\`의 주소를 옛 형식으로도 기록`,
  });
};
