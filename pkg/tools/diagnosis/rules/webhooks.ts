import { isPodReady } from '../../../api/pod.ts';
import type { ValidatingWebhookConfiguration } from '../../../generated/types/admissionregistration-v1.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import { podsOfService } from '../causes/destinations.ts';
import type { Text } from '../model/language.ts';
import { objectsOf, servicesFor } from '../model/model.ts';
import { relatedResources } from '../model/related.ts';
import type { Workload } from '../model/workloads.ts';
import { describeCommand } from './commands.ts';
import { hasLasted, summary, text, timeOf, type Context, type Problem } from './problem.ts';

const resources = ['validating', 'mutating'].map((type) => `${type}webhookconfigurations.admissionregistration.k8s.io`);

function faultOf(namespace: string, name: string, port: number, { related }: Context): Text | undefined {
  const service = related.get<Service>(relatedResources.services, namespace, name);
  if (typeof service !== 'object') return service && text('does not exist', '존재하지 않습니다');
  if (service.spec?.type === 'ExternalName') return undefined;
  if (!service.spec?.ports?.some((one) => one.port === port))
    return text(`has no port ${port}`, `${port} 포트가 없습니다`);
  return podsOfService(service, related)?.some(isPodReady) === false
    ? text('has no ready pods', '준비된 파드가 없습니다')
    : undefined;
}

/** Explains a rejected pod if it is one of those that would serve the webhook in the message. */
export function selfBlockingWebhook(message: string, workload: Workload, { services }: Context): Text | undefined {
  const [, name, namespace] = /https:\/\/([\w-]+)\.([\w-]+)\.svc\b/.exec(message) ?? [];
  const own = servicesFor(workload, services).find(({ service }) => service.metadata.name === name);
  return own?.addresses.length === 0 && namespace === workload.namespace
    ? text(
        'These pods serve the webhook that rejects them. Exclude them with its `objectSelector` or `namespaceSelector`.',
        '이 파드들이 자신을 거부하는 웹훅을 제공합니다. 웹훅의 `objectSelector`나 `namespaceSelector`로 이 파드들을 제외하세요.',
      )
    : undefined;
}

const callFailures: readonly (readonly [RegExp, Text])[] = [
  [
    /unknown authority|unable to (verify|get)|self.signed/,
    text(
      "The `caBundle` of the webhook's configuration lacks the CA of its certificate.",
      '웹훅 설정의 `caBundle`에 웹훅 인증서의 CA가 없습니다.',
    ),
  ],
  [
    /certificate is (not )?valid for|altnames|legacy Common Name/,
    text(
      "The webhook's certificate needs the DNS name `SERVICE.NAMESPACE.svc` as a subject alternative name.",
      '웹훅 인증서의 SAN에 DNS 이름 `SERVICE.NAMESPACE.svc`가 필요합니다.',
    ),
  ],
  [/certificate has expired/, text("The webhook's certificate has expired.", '웹훅의 인증서가 만료되었습니다.')],
  [
    /HTTP response to HTTPS|wrong version number/,
    text(
      'The webhook serves plain HTTP, but the API server calls it with TLS.',
      '웹훅은 평문 HTTP를 제공하지만 API 서버는 TLS로 호출합니다.',
    ),
  ],
  [
    /could not find the requested resource/,
    text(
      'The webhook does not serve the `path` in its configuration.',
      '웹훅이 설정에 지정된 `path`를 제공하지 않습니다.',
    ),
  ],
];

export function failedCall(message: string): Text | undefined {
  return callFailures.find(([pattern]) => pattern.test(message))?.[1];
}

/** Finds admission webhooks that the API server cannot call. */
export function webhookProblems(context: Context): readonly Problem[] {
  return resources
    .flatMap((resource) => objectsOf<ValidatingWebhookConfiguration>(context.cluster, resource))
    .flatMap(([id, { metadata, webhooks }]) => {
      const since = timeOf(metadata.creationTimestamp);
      for (const { name, clientConfig, failurePolicy } of hasLasted(context, since) ? (webhooks ?? []) : []) {
        const { service } = clientConfig;
        const fault = service && faultOf(service.namespace, service.name, service.port ?? 443, context);
        if (service === undefined || fault === undefined) continue;
        const isIgnored = failurePolicy === 'Ignore';
        return {
          key: `webhook/${id}`,
          workload: id,
          evidence: [id],
          ...summary(
            'WebhookUnavailable',
            `webhook ${name} calls Service ${service.namespace}/${service.name}, which ${fault.en}`,
            `${name} 웹훅이 호출하는 ${service.namespace}/${service.name} 서비스: ${fault.ko}`,
          ),
          ...(isIgnored && { severity: 'warning' as const }),
          reasoning: text(
            `The API server ${isIgnored ? 'skips it' : 'rejects every request that it matches'}. Repair the Service, or delete the configuration if the webhook was uninstalled.`,
            `API 서버가 ${isIgnored ? '이 웹훅을 건너뜁니다' : '이 웹훅에 해당하는 모든 요청을 거부합니다'}. 서비스를 복구하거나, 웹훅을 제거했다면 설정을 삭제하세요.`,
          ),
          nextStep: describeCommand(id),
          message: '',
          since,
        };
      }
      return [];
    });
}
