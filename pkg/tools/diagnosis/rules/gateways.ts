import type { ApiObject } from '../../../client/resource.ts';
import type { ObjectId } from '../../history/change.ts';
import type { NestedCondition } from '../model/conditions.ts';
import type { Text } from '../model/language.ts';
import { lookup } from '../model/lookup.ts';
import { relatedResources } from '../model/related.ts';
import { listCommand } from './commands.ts';
import { codeList, summary, text, timeOf, type Context, type Problem } from './problem.ts';
import { selects } from '../causes/destinations.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';

interface Reference {
  readonly kind?: string;
  readonly name: string;
  readonly namespace?: string;
}

/** The fields of Gateways and routes that refer to other objects. */
interface Spec {
  readonly gatewayClassName?: string;
  readonly listeners?: readonly { readonly tls?: { readonly certificateRefs?: readonly Reference[] } }[];
  readonly parentRefs?: readonly Reference[];
  readonly rules?: readonly {
    readonly backendRefs?: readonly Reference[];
    readonly matches?: readonly { readonly path?: { readonly value?: string } }[];
    readonly filters?: readonly { readonly type: string }[];
  }[];
}

export const isGatewayApi = ({ apiVersion }: ApiObject): boolean =>
  apiVersion.startsWith(`${relatedResources.gateways.group}/`);

const specOf = (object: ApiObject): Spec => (isGatewayApi(object) ? (object as { spec?: Spec }).spec : undefined) ?? {};

const routeFaults: Readonly<Record<string, Text>> = {
  NoMatchingListenerHostname: text(
    "None of its `hostnames` matches the `hostname` of the Gateway's listeners.",
    '`hostnames` 중 게이트웨이 리스너의 `hostname`과 일치하는 것이 없습니다.',
  ),
  NoMatchingParent: text(
    'The `sectionName` or `port` in `parentRefs` matches no listener of the Gateway.',
    '`parentRefs`의 `sectionName`이나 `port`와 일치하는 리스너가 게이트웨이에 없습니다.',
  ),
  BackendNotFound: text(
    "A Service or port in `backendRefs` does not exist. The port is the Service's `port`, not its `targetPort`.",
    '`backendRefs`의 서비스나 포트가 없습니다. 포트는 서비스의 `targetPort`가 아니라 `port`입니다.',
  ),
};

/** Explains a failing condition of a Gateway or route with the objects that it refers to. */
export function gatewayCause(object: ApiObject, { reason }: NestedCondition, { related }: Context): Text | undefined {
  const { gatewayClassName, listeners = [], rules = [] } = specOf(object);
  const { kind, metadata } = object;
  if (gatewayClassName && related.get(relatedResources.gatewayClasses, '', gatewayClassName) === 'missing') {
    const classes = related.list(relatedResources.gatewayClasses)?.map((one) => one.metadata.name ?? '') ?? [];
    return text(
      `GatewayClass \`${gatewayClassName}\` does not exist. Available classes: ${codeList(classes) || 'none'}.`,
      `\`${gatewayClassName}\` GatewayClass가 없습니다. 사용 가능한 클래스: ${codeList(classes) || '없음'}.`,
    );
  }
  if (reason === 'NotAllowedByListeners' && isGatewayApi(object))
    return text(
      "The `allowedRoutes` of the Gateway's listeners exclude this route. By default, they allow only the Gateway's namespace.",
      '게이트웨이 리스너의 `allowedRoutes`가 이 라우트를 제외합니다. 기본적으로 게이트웨이의 네임스페이스만 허용됩니다.',
    );
  const plain = isGatewayApi(object) ? lookup(routeFaults, reason) : undefined;
  if (plain !== undefined) return plain;
  const foreign = [
    ...rules.flatMap(({ backendRefs = [] }) => backendRefs),
    ...listeners.flatMap(({ tls }) => tls?.certificateRefs ?? []),
  ].filter(({ namespace = metadata.namespace }) => namespace !== metadata.namespace);
  if (reason !== 'RefNotPermitted' || foreign.length === 0) return undefined;
  const names = codeList([...new Set(foreign.map(({ namespace, name }) => `${namespace}/${name}`))]);
  return text(
    `It refers to ${names} in another namespace. That namespace needs a ReferenceGrant from kind \`${kind}\` in \`${metadata.namespace}\`.`,
    `다른 네임스페이스의 ${names} 오브젝트를 참조합니다. 그 네임스페이스에 \`${metadata.namespace}\`의 \`${kind}\`에서 오는 참조를 허용하는 ReferenceGrant가 필요합니다.`,
  );
}

/** Finds a route whose Gateway does not exist. No controller writes conditions for it. */
export function orphanedRoute(id: ObjectId, object: ApiObject, { related }: Context): Problem | undefined {
  const { kind, metadata } = object;
  if (!kind.endsWith('Route')) return undefined;
  const parent = specOf(object).parentRefs?.find(
    ({ kind: parentKind = 'Gateway', name, namespace = metadata.namespace ?? '' }) =>
      parentKind === 'Gateway' && related.get(relatedResources.gateways, namespace, name) === 'missing',
  );
  if (parent === undefined) return undefined;
  const { name, namespace = metadata.namespace } = parent;
  const other = related.list(relatedResources.gateways)?.find((one) => one.metadata.name === name)?.metadata.namespace;
  return {
    key: `condition/${id}`,
    workload: id,
    evidence: [id],
    ...summary(
      'GatewayNotFound',
      `${kind} ${metadata.name} refers to Gateway ${name}, which does not exist`,
      `${kind} ${metadata.name}에서 참조하는 ${name} 게이트웨이가 없습니다`,
    ),
    reasoning: text(
      `Namespace \`${namespace}\` has no Gateway \`${name}\`. ${other === undefined ? 'Create it, or correct `parentRefs`.' : `To use the one in \`${other}\`, set \`namespace\` in \`parentRefs\`.`}`,
      `\`${namespace}\` 네임스페이스에 \`${name}\` 게이트웨이가 없습니다. ${other === undefined ? '이를 만들거나 `parentRefs`를 고치세요.' : `\`${other}\`의 게이트웨이를 쓰려면 \`parentRefs\`에 \`namespace\`를 설정하세요.`}`,
    ),
    nextStep: listCommand('gateways.gateway.networking.k8s.io', namespace),
    message: '',
    since: timeOf(metadata.creationTimestamp),
  };
}

/** Returns the path prefixes that HTTPRoutes forward to a pod as they are. */
export function unrewrittenPrefixes(
  pod: Pod,
  { cluster, services }: Context,
): readonly { readonly route: string; readonly path: string }[] {
  const routes = [...cluster.of('httproutes.gateway.networking.k8s.io').values()].filter(
    ({ metadata }) => metadata.namespace === pod.metadata.namespace,
  );
  const isOwn = ({ name }: Reference): boolean =>
    services.some(({ service }) => service.metadata.name === name && selects(service, pod));
  return routes.flatMap((route) =>
    (specOf(route).rules ?? [])
      .filter(
        ({ backendRefs = [], filters = [] }) =>
          backendRefs.some(isOwn) && filters.every(({ type }) => type !== 'URLRewrite'),
      )
      .flatMap(({ matches = [] }) =>
        matches.map(({ path }) => ({ route: route.metadata.name ?? '', path: path?.value ?? '/' })),
      )
      .filter(({ path }) => path !== '/'),
  );
}
