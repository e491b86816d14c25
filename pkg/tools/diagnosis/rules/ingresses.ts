import { nginxAnnotations, rejectedAnnotation } from '../../../api/ingress-annotations.ts';
import { annotationPrefix, authAnnotationsOf, rejectedAuthAnnotation } from '../../../api/ingress-auth.ts';
import { classAnnotation, ingressControllerName, isOtherClass } from '../../../api/ingress-classes.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { Ingress, IngressClass, IngressServiceBackend } from '../../../generated/types/networking-v1.ts';
import { eventsAbout } from '../model/events-about.ts';
import type { Text } from '../model/language.ts';
import { objectsOf } from '../model/model.ts';
import { describeCommand, listCommand } from './commands.ts';
import { ingressClassOf, classResource, ingressMistake } from './ingress-mistakes.ts';
import { objectProblem } from './object-problem.ts';
import { relatedResources } from '../model/related.ts';
import { similarName } from '../model/similar-name.ts';
import { kubectlCommand, withPlaceholders } from './kubectl-command.ts';
import { lookalike } from './lookalike.ts';
import {
  codeList,
  hasLasted,
  joined,
  summary,
  text,
  timeOf,
  type Context,
  type Explanation,
  type Problem,
} from './problem.ts';

type Finding = Explanation & Pick<Problem, 'nextStep'>;

/** Returns the Service backends of an Ingress, each with its JSON pointer. */
function backendsOf({ spec }: Ingress): readonly (readonly [string, IngressServiceBackend])[] {
  const paths = (spec?.rules ?? []).flatMap(({ http }, rule) =>
    (http?.paths ?? []).map(
      ({ backend }, path) => [`/spec/rules/${rule}/http/paths/${path}/backend`, backend] as const,
    ),
  );
  return [['/spec/defaultBackend', spec?.defaultBackend] as const, ...paths].flatMap(([pointer, backend]) =>
    backend?.service === undefined ? [] : [[pointer, backend.service] as const],
  );
}

function otherService(name: string, namespace: string, related: Context['related']): Text | undefined {
  const neighbors = related.list(relatedResources.services, namespace) ?? [];
  const similar = similarName(
    name,
    neighbors.map(({ metadata }) => metadata.name ?? ''),
  );
  if (similar !== undefined)
    return text(
      `The namespace has the similar Service \`${similar}\`.`,
      `네임스페이스에 있는 비슷한 서비스: \`${similar}\`.`,
    );
  const other = related.list(relatedResources.services)?.find(({ metadata }) => metadata.name === name);
  return (
    other &&
    text(
      `A Service of that name is in namespace \`${other.metadata.namespace}\`, but an Ingress can use only its own.`,
      `같은 이름의 서비스가 \`${other.metadata.namespace}\` 네임스페이스에 있지만, 인그레스는 자기 네임스페이스의 서비스만 쓸 수 있습니다.`,
    )
  );
}

function brokenBackend(
  ingress: Ingress,
  pointer: string,
  backend: IngressServiceBackend,
  { cluster, related }: Context,
): Finding | undefined {
  const { name = '', namespace = '' } = ingress.metadata;
  // The AWS Load Balancer Controller takes such a backend from an annotation.
  if (backend.port?.name === 'use-annotation') return undefined;
  const id = `services/${namespace}/${backend.name}`;
  const service = cluster.get(id) as (Service & ApiObject) | undefined;
  if (service === undefined)
    return {
      ...summary(
        'ServiceNotFound',
        `Ingress ${name} routes to Service ${backend.name}, which does not exist`,
        `${name} 인그레스가 참조하는 ${backend.name} 서비스가 없습니다`,
      ),
      reasoning: joined(
        otherService(backend.name, namespace, related),
        text(
          `Create the Service in namespace \`${namespace}\`, or correct the backend's name.`,
          `\`${namespace}\` 네임스페이스에 서비스를 만들거나 백엔드 이름을 고치세요.`,
        ),
      ),
      nextStep: listCommand('services', namespace),
    };
  const wanted = backend.port?.name || backend.port?.number;
  const ports = service.spec?.ports ?? [];
  if (service.spec?.type === 'ExternalName' || ports.some((one) => one.name === wanted || one.port === wanted))
    return undefined;
  const list = codeList(ports.map(({ port }) => port));
  const patch = JSON.stringify([{ op: 'replace', path: `${pointer}/service/port`, value: { number: ports[0]?.port } }]);
  return {
    ...summary(
      'ServicePortNotFound',
      `Ingress ${name} routes to port ${wanted}, which Service ${backend.name} does not have`,
      `${name} 인그레스가 참조하는 ${wanted} 포트가 ${backend.name} 서비스에 없습니다`,
    ),
    reasoning: text(
      `A backend must use the Service's \`port\`, not its \`targetPort\`. The Service has ${list}.`,
      `백엔드에는 서비스의 \`targetPort\`가 아닌 \`port\` 값을 씁니다. 서비스의 포트: ${list}.`,
    ),
    command:
      ports.length === 1
        ? kubectlCommand({ verb: 'patch ingress', operands: [name], flags: { type: 'json', patch }, namespace })
        : undefined,
    nextStep: describeCommand(id),
  };
}

function missingCertificate({ metadata, spec }: Ingress, context: Context): Finding | undefined {
  const { name, namespace = '', annotations = {}, creationTimestamp } = metadata;
  const isIssued = Object.keys(annotations).some((key) => /^cert-manager\.io\/|tls-acme$/.test(key));
  if (isIssued && !hasLasted(context, timeOf(creationTimestamp), context.graceMs)) return undefined;
  const secret = spec?.tls?.find(
    ({ secretName }) => secretName && context.related.find('Secret', { namespace, name: secretName })?.length === 0,
  )?.secretName;
  if (secret === undefined) return undefined;
  const create = kubectlCommand({ verb: 'create secret tls', operands: [secret], namespace });
  return {
    ...summary(
      'SecretNotFound',
      `Ingress ${name} uses the TLS Secret ${secret}, which does not exist`,
      `${name} 인그레스가 쓰는 TLS 시크릿(${secret})이 없습니다`,
    ),
    reasoning: joined(
      text(
        `Clients do not get its certificate. ${isIssued ? 'cert-manager has not issued it.' : `The Secret must be in namespace \`${namespace}\`.`}`,
        `클라이언트가 그 인증서를 받지 못합니다. ${isIssued ? 'cert-manager가 아직 발급하지 않았습니다.' : `시크릿은 \`${namespace}\` 네임스페이스에 있어야 합니다.`}`,
      ),
      lookalike({ kind: 'Secret', name: secret }, namespace, context.related),
    ),
    suggestion: isIssued ? undefined : withPlaceholders(create, ['--cert=', '--key='], 'PATH'),
    nextStep: listCommand('secrets', namespace),
  };
}

/** Finds what makes Coxswain's controller respond with 503. It reports that in one event, which expires. */
function unsupportedFeature(ingress: Ingress, context: Context): Finding | undefined {
  const { related } = context;
  const { name, namespace = '', annotations = {} } = ingress.metadata;
  if (ingressClassOf(ingress, context)?.spec?.controller !== ingressControllerName) return undefined;
  const secret = ['auth-secret', 'auth-tls-secret']
    .flatMap((key) => authAnnotationsOf(annotations).get(key)?.replace(`${namespace}/`, '') || [])
    .find((one) => related.find('Secret', { namespace, name: one })?.length === 0);
  if (secret !== undefined)
    return {
      ...summary('SecretNotFound', `Ingress ${name} responds with 503`, `${name} 인그레스가 503으로 응답합니다`),
      reasoning: joined(
        text(
          `Its authentication needs Secret \`${secret}\`, which is not in namespace \`${namespace}\`.`,
          `인증에 필요한 \`${secret}\` 시크릿이 \`${namespace}\` 네임스페이스에 없습니다.`,
        ),
        lookalike({ kind: 'Secret', name: secret }, namespace, related),
      ),
      nextStep: listCommand('secrets', namespace),
    };
  const [annotation, fault] =
    rejectedAuthAnnotation(authAnnotationsOf(annotations)) ?? rejectedAnnotation(nginxAnnotations(annotations)) ?? [];
  if (annotation === undefined) return undefined;
  return {
    ...summary('UnsupportedAnnotation', `Ingress ${name} responds with 503`, `${name} 인그레스가 503으로 응답합니다`),
    reasoning: text(
      `Coxswain's ingress controller rejects \`${annotationPrefix}${annotation}\`: ${fault}.`,
      `Coxswain의 인그레스 컨트롤러가 \`${annotationPrefix}${annotation}\` 어노테이션을 거부합니다: ${fault}.`,
    ),
    nextStep: describeCommand(`ingresses.networking.k8s.io/${namespace}/${name}`),
  };
}

function unknownClass(ingress: Ingress, classes: readonly string[], context: Context): Text | undefined {
  if (ingressClassOf(ingress, context) !== undefined) return undefined;
  if (classes.length === 0)
    return text(
      'The cluster has no IngressClass. Install an ingress controller.',
      '클러스터에 IngressClass가 없습니다. 인그레스 컨트롤러를 설치하세요.',
    );
  const legacy = ingress.metadata.annotations?.[classAnnotation];
  const fault =
    legacy === undefined
      ? text(
          'It has no class, and the cluster has no default',
          '클래스가 지정되지 않았고 클러스터에 기본 클래스도 없습니다',
        )
      : text(
          `\`${classAnnotation}: ${legacy}\` names no IngressClass`,
          `\`${classAnnotation}: ${legacy}\`에 해당하는 IngressClass가 없습니다`,
        );
  return joined(
    text(
      `${fault.en}. Set \`ingressClassName\`. Available classes: ${codeList(classes)}.`,
      `${fault.ko}. \`ingressClassName\`을 설정하세요. 사용 가능한 클래스: ${codeList(classes)}.`,
    ),
    classRemedy(legacy, context),
  );
}

/** Coxswain's controller serves any class that names it, so the manifests can stay as they are. */
function classRemedy(wanted: string | undefined, { cluster }: Context): Text | undefined {
  const hasOwnClass = objectsOf<IngressClass>(cluster, classResource).some(([, row]) => !isOtherClass(row));
  if (wanted === undefined || !hasOwnClass) return undefined;
  return text(
    `To serve it with Coxswain's controller, create the IngressClass \`${wanted}\` with \`controller: ${ingressControllerName}\`.`,
    `Coxswain의 컨트롤러로 처리하려면 \`controller: ${ingressControllerName}\` 값으로 \`${wanted}\` 인그레스클래스를 만드세요.`,
  );
}

/** Explains why an Ingress has no address. An address proves that a controller serves it, whatever its class. */
function unserved(ingress: Ingress, context: Context): Finding | undefined {
  const { metadata, spec, status } = ingress;
  if ((status?.loadBalancer?.ingress ?? []).length > 0) return undefined;
  const { name = '' } = metadata;
  const wanted = spec?.ingressClassName;
  const classes = [...context.cluster.of(classResource).values()].map((one) => one.metadata.name ?? '');
  const isListed = !context.unlisted.has(classResource);
  const nextStep = isListed
    ? listCommand('ingressclasses')
    : describeCommand(`ingresses.networking.k8s.io/${metadata.namespace}/${name}`);
  if (isListed && wanted !== undefined && ingressClassOf(ingress, context) === undefined)
    return {
      ...summary(
        'IngressClassNotFound',
        `Ingress ${name} uses IngressClass ${wanted}, which does not exist`,
        `${name} 인그레스가 참조하는 ${wanted} 인그레스클래스가 없습니다`,
      ),
      reasoning: joined(
        text(
          `Install that ingress controller, or change \`ingressClassName\`. Available classes: ${codeList(classes) || 'none'}.`,
          `해당 인그레스 컨트롤러를 설치하거나 \`ingressClassName\` 값을 바꾸세요. 사용 가능한 클래스: ${codeList(classes) || '없음'}.`,
        ),
        classRemedy(wanted, context),
      ),
      nextStep,
    };
  // Some controllers serve their class without publishing an address.
  if ((isListed && wanted !== undefined) || !hasLasted(context, timeOf(metadata.creationTimestamp))) return undefined;
  return {
    ...summary('Pending', `Ingress ${name} has no address`, `${name} 인그레스에 주소가 없습니다`),
    severity: 'warning',
    reasoning:
      (isListed && unknownClass(ingress, classes, context)) ||
      text(
        'Check that an ingress controller is running, and that `ingressClassName` names its class.',
        '인그레스 컨트롤러가 실행 중인지, `ingressClassName`이 그 클래스를 가리키는지 확인하세요.',
      ),
    nextStep,
  };
}

/** Coxswain's controller removes the address of such an Ingress. The event alone could be outdated. */
function rejectedByProxy(ingress: Ingress, { cluster }: Context): Finding | undefined {
  if ((ingress.status?.loadBalancer?.ingress ?? []).length > 0) return undefined;
  const event = eventsAbout(cluster, { ...ingress, kind: 'Ingress' }).find(
    ({ reason }) => reason === 'RejectedByProxy',
  );
  if (event === undefined) return undefined;
  const { name, namespace = '' } = ingress.metadata;
  return {
    ...summary('RejectedByProxy', `The proxy rejects Ingress ${name}`, `프록시가 ${name} 인그레스를 거부합니다`),
    reasoning: text(`Its controller reports: ${event.message}.`, `컨트롤러의 보고: ${event.message}.`),
    nextStep: describeCommand(`ingresses.networking.k8s.io/${namespace}/${name}`),
  };
}

/** Finds Ingresses with a missing backend or without a controller. */
export function ingressProblems(context: Context): readonly Problem[] {
  return objectsOf<Ingress>(context.cluster, 'ingresses.networking.k8s.io').flatMap(([id, ingress]) => {
    const backends = context.unlisted.has('services') ? [] : backendsOf(ingress);
    const [broken] = backends.flatMap(([pointer, backend]) => brokenBackend(ingress, pointer, backend, context) ?? []);
    const finding =
      broken ??
      rejectedByProxy(ingress, context) ??
      unsupportedFeature(ingress, context) ??
      missingCertificate(ingress, context) ??
      unserved(ingress, context);
    const since = timeOf(ingress.metadata.creationTimestamp);
    if (finding !== undefined)
      return { key: `ingress/${id}`, workload: id, evidence: [id], ...finding, message: '', since };
    const mistake = ingressMistake(ingress, context);
    return mistake === undefined ? [] : objectProblem(id, ingress, mistake);
  });
}
