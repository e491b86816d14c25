import { needsRegex, nginxAnnotations, rewriteTarget } from '../../../api/ingress-annotations.ts';
import { annotationPrefix } from '../../../api/ingress-auth.ts';
import { ingressControllerName, isGlobPath, nginxControllerName, servingClass } from '../../../api/ingress-classes.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { HTTPIngressPath, Ingress, IngressClass } from '../../../generated/types/networking-v1.ts';
import { selects } from '../causes/destinations.ts';
import type { Cause, Failure } from '../causes/failure.ts';
import { listenersOf } from '../causes/listeners.ts';
import { mountsOf } from '../causes/mounts.ts';
import type { Text } from '../model/language.ts';
import { objectsOf } from '../model/model.ts';
import { unrewrittenPrefixes } from './gateways.ts';
import type { Mistake } from './object-problem.ts';
import { codeList, text, type Context } from './problem.ts';

const ingressResource = 'ingresses.networking.k8s.io';
export const classResource = 'ingressclasses.networking.k8s.io';

export function ingressClassOf(ingress: Ingress, { cluster }: Context): IngressClass | undefined {
  const classes = objectsOf<IngressClass>(cluster, classResource).map(([, ingressClass]) => ingressClass);
  return servingClass(ingress, classes);
}

/** Other controllers have other annotations, and their own rules for paths. */
const isLikeNginx = (ingress: Ingress, context: Context): boolean =>
  [ingressControllerName, nginxControllerName].includes(ingressClassOf(ingress, context)?.spec?.controller ?? '');
const annotationOf = ({ metadata }: Ingress, name: string): string | undefined =>
  metadata.annotations?.[annotationPrefix + name] || undefined;

interface Route extends HTTPIngressPath {
  readonly host: string;
  readonly path: string;
}

const routesOf = ({ spec }: Ingress): readonly Route[] =>
  (spec?.rules ?? []).flatMap(({ host = '', http }) =>
    (http?.paths ?? []).map((one) => ({ ...one, host, path: one.path ?? '/' })),
  );
const serviceOf = ({ metadata }: Ingress, { backend }: Route, { cluster }: Context): Service | undefined =>
  cluster.get(`services/${metadata.namespace}/${backend.service?.name}`) as Service | undefined;

/** One path that needs it makes all paths of its host regular expressions, also those of other Ingresses. */
function isRegexHost(host: string, { cluster }: Context): boolean {
  return objectsOf<Ingress>(cluster, ingressResource).some(([, ingress]) =>
    routesOf(ingress).some(
      (route) => route.host === host && needsRegex(nginxAnnotations(ingress.metadata.annotations), route.path),
    ),
  );
}

function routeMistake(ingress: Ingress, route: Route, context: Context): Text | undefined {
  const { path, pathType, backend } = route;
  const target = rewriteTarget(nginxAnnotations(ingress.metadata.annotations), path);
  const groups = path.match(/\((?!\?)/g)?.length ?? 0;
  const group = target?.match(/\$\d/g)?.find((one) => Number(one[1]) > groups);
  if (group !== undefined && routesOf(ingress).every((one) => (one.path.match(/\(/g)?.length ?? 0) < Number(group[1])))
    return text(
      `\`rewrite-target\` refers to \`${group}\`, but the path \`${path}\` has no such group, so the rest of each URL is lost.`,
      `\`rewrite-target\`이 참조하는 \`${group}\` 그룹이 \`${path}\` 경로에 없어 URL의 나머지 부분이 사라집니다.`,
    );
  const isBuiltIn = ingressClassOf(ingress, context)?.spec?.controller === ingressControllerName;
  const isGlob = isBuiltIn && isGlobPath(ingress, route);
  if (/[*(]/.test(path) && !isGlob && !isRegexHost(route.host, context))
    return text(
      `The path \`${path}\` is matched as literal text. Use a plain prefix, or set \`${annotationPrefix}use-regex\`.`,
      `\`${path}\` 경로는 글자 그대로 비교됩니다. 단순한 접두사를 쓰거나 \`${annotationPrefix}use-regex\`를 설정하세요.`,
    );
  if (target !== undefined && !target.includes('$') && path === '/' && pathType !== 'Exact')
    return text(
      `\`rewrite-target: ${target}\` replaces the whole path, so every request under \`/\` gets \`${target}\`. Remove it, or use a capture group.`,
      `\`rewrite-target: ${target}\` 설정은 경로 전체를 바꾸므로 \`/\` 아래의 모든 요청이 \`${target}\` 경로로 갑니다. 이를 지우거나 캡처 그룹을 쓰세요.`,
    );
  const port = serviceOf(ingress, route, context)?.spec?.ports?.find(
    (one) =>
      one.port === backend.service?.port?.number ||
      (one.name !== undefined && one.name === backend.service?.port?.name),
  );
  const isTls =
    port !== undefined &&
    port.appProtocol === undefined &&
    /^(https|8?443)$/.test(String(port.targetPort ?? port.port));
  return isTls && (annotationOf(ingress, 'backend-protocol') ?? annotationOf(ingress, 'ssl-passthrough')) === undefined
    ? text(
        `It sends plain HTTP to the port \`${port.targetPort ?? port.port}\` of Service \`${backend.service?.name}\`, which is usually TLS. Set \`${annotationPrefix}backend-protocol: HTTPS\`.`,
        `\`${backend.service?.name}\` 서비스의 \`${port.targetPort ?? port.port}\` 포트는 보통 TLS인데 평문 HTTP를 보냅니다. \`${annotationPrefix}backend-protocol: HTTPS\`를 설정하세요.`,
      )
    : undefined;
}

function foreignAnnotation(ingress: Ingress): Text | undefined {
  const key = Object.keys(ingress.metadata.annotations ?? {}).find((one) => {
    const name =
      /^(?:ingress\.kubernetes\.io|nginx\.org|nginx\.kubernetes\.io)\/(rewrite-target|ssl-redirect|backend-protocol|proxy-body-size|auth-\w+|whitelist-source-range)$/.exec(
        one,
      )?.[1];
    return name !== undefined && annotationOf(ingress, name) === undefined;
  });
  return key === undefined
    ? undefined
    : text(
        `Its controller ignores \`${key}\`. Use the prefix \`${annotationPrefix}\`.`,
        `컨트롤러가 \`${key}\` 어노테이션을 무시합니다. \`${annotationPrefix}\` 접두사를 쓰세요.`,
      );
}

/** The oldest Ingress gets a host and path. */
function shadowedRoute(ingress: Ingress, context: Context): Text | undefined {
  const ageOf = ({ metadata }: Ingress): string =>
    `${String(metadata.creationTimestamp)} ${metadata.namespace}/${metadata.name}`;
  const own = routesOf(ingress);
  if (annotationOf(ingress, 'canary') === 'true') return undefined;
  for (const [, other] of objectsOf<Ingress>(context.cluster, ingressResource)) {
    if (ageOf(other) >= ageOf(ingress) || annotationOf(other, 'canary') === 'true') continue;
    const route = own.find((one) =>
      routesOf(other).some(
        (their) =>
          their.host === one.host &&
          their.path === one.path &&
          their.pathType === one.pathType &&
          serviceOf(other, their, context) !== serviceOf(ingress, one, context),
      ),
    );
    if (route !== undefined && ingressClassOf(other, context) === ingressClassOf(ingress, context))
      return text(
        `The older Ingress \`${other.metadata.name}\` in \`${other.metadata.namespace}\` also has \`${route.host}${route.path}\`, and gets its requests. Use another host or path.`,
        `\`${other.metadata.namespace}\`의 더 오래된 \`${other.metadata.name}\` 인그레스에도 \`${route.host}${route.path}\` 경로가 있어 요청이 그쪽으로 갑니다. 다른 호스트나 경로를 쓰세요.`,
      );
  }
  return undefined;
}

function uncoveredHost(ingress: Ingress): Text | undefined {
  const secured = (ingress.spec?.tls ?? []).flatMap(({ hosts = [] }) => hosts);
  const hosts = routesOf(ingress).map(({ host }) => host);
  const isCovered = (host: string): boolean =>
    host === '' || host.startsWith('*') || secured.includes(host) || secured.includes(host.replace(/^[^.]+/, '*'));
  return secured.length === 0 || hosts.length === 0 || hosts.some(isCovered)
    ? undefined
    : text(
        `\`tls\` lists ${codeList(secured)}, but the rules are for ${codeList([...new Set(hosts)])}. Their clients get the default certificate.`,
        `\`tls\`의 호스트는 ${codeList(secured)}, 규칙의 호스트는 ${codeList([...new Set(hosts)])}입니다. 클라이언트는 기본 인증서를 받습니다.`,
      );
}

/** Finds an Ingress that is served, but not as it seems to be meant. */
export function ingressMistake(ingress: Ingress, context: Context): Mistake | undefined {
  if (!isLikeNginx(ingress, context)) return undefined;
  const details =
    foreignAnnotation(ingress) ??
    routesOf(ingress)
      .map((route) => routeMistake(ingress, route, context))
      .find(Boolean) ??
    shadowedRoute(ingress, context) ??
    uncoveredHost(ingress);
  return details === undefined
    ? undefined
    : {
        reason: 'Misconfigured',
        effect: text('cannot work as written', '지금 설정대로는 동작할 수 없습니다'),
        details,
      };
}

/** Finds an Ingress or HTTPRoute whose path reaches a server that has nothing under it. */
export function unstrippedPrefix({ view, context }: Failure, log: readonly string[]): Cause | undefined {
  const requests = log.flatMap(
    (line) => /\b(?:GET|HEAD|POST) (\/\S*)(?: HTTP\/[\d.]+)?"? (\d{3})\b/.exec(line)?.slice(1).join(' ') ?? [],
  );
  const isMissing = (path: string): boolean =>
    requests.some((one) => one.startsWith(path)) &&
    requests.every((one) => !one.startsWith(path) || one.endsWith(' 404'));
  const forwarded = unrewrittenPrefixes(view.pod.pod, context).find(({ path }) => isMissing(path));
  if (forwarded !== undefined)
    return {
      details: `HTTPRoute \`${forwarded.route}\` passes the path \`${forwarded.path}\` on unchanged, and the server has nothing there. Add a \`URLRewrite\` filter, or serve that path.`,
    };
  const isStock =
    listenersOf(view, context.related)[0]?.origin === 'its image' &&
    mountsOf(view).every(({ volume }) => volume.projected);
  for (const [id, ingress] of objectsOf<Ingress>(context.cluster, ingressResource)) {
    if (
      ingress.metadata.namespace !== view.pod.pod.metadata.namespace ||
      annotationOf(ingress, 'rewrite-target') ||
      !isLikeNginx(ingress, context)
    )
      continue;
    const routes = routesOf(ingress).filter((route) => {
      const service = serviceOf(ingress, route, context);
      return service !== undefined && selects(service, view.pod.pod);
    });
    const route = routes.find(
      ({ path }) => path !== '/' && (requests.some((one) => one.startsWith(path)) ? isMissing(path) : isStock),
    );
    if (route !== undefined)
      return {
        details: `Ingress \`${ingress.metadata.name}\` passes the path \`${route.path}\` on unchanged, and the server has nothing there. Remove the prefix with \`${annotationPrefix}rewrite-target\`, or serve that path.`,
        evidence: [id],
      };
  }
  return undefined;
}
