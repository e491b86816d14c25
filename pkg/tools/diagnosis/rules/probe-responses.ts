import type { Probe } from '../../../generated/types/core-v1.ts';
import type { Text } from '../model/language.ts';
import { selects } from '../causes/destinations.ts';
import { effectiveVariables, environmentOf } from '../causes/variables.ts';
import { mentionsPort, type ContainerView } from './containers.ts';
import { text, type Context } from './problem.ts';
import { codeOf, mountedFiles } from '../causes/mounts.ts';
import { similarName } from '../model/similar-name.ts';

const prefixSetting =
  /^(?:--?)?([\w.-]*(?:prefix|(?:context|base|root|sub|relative)[._-]?(?:path|url|href)|external[._-]url))=(?:https?:\/\/[^/]+)?(\/[\w./-]*\w)/i;

/** Explains a 404 with the probe's own path, or with a setting that moves all paths of the application. */
function unknownPath(
  { path = '/', port }: NonNullable<Probe['httpGet']>,
  view: ContainerView,
  { related }: Context,
): Text {
  const { command = [], args = [] } = view.spec;
  const env = effectiveVariables(environmentOf(view, related, 'ConfigMap'));
  if (path.startsWith('//'))
    return text(
      'The path starts with two slashes, so the kubelet drops its first segment as a host name. Remove one.',
      '경로가 슬래시 두 개로 시작해 kubelet이 첫 부분을 호스트 이름으로 보고 버립니다. 하나를 지우세요.',
    );
  const other = env.find(
    ({ name, text: value }) =>
      /^(MANAGEMENT|HEALTH|ADMIN)\w*PORT$/.test(name) &&
      typeof port === 'number' &&
      value !== undefined &&
      value !== String(port),
  );
  if (other !== undefined)
    return text(
      `\`${other.name}\` moves the health endpoints to another port than the probe's.`,
      `\`${other.name}\` 설정이 헬스 엔드포인트를 프로브와 다른 포트로 옮깁니다.`,
    );
  const logged =
    related
      .log(view.pod.pod, view.spec.name, false)
      ?.flatMap((line) => /context path '(\/[\w/-]+)'/.exec(line)?.[1] ?? []) ?? [];
  const settings = [
    ...command,
    ...args,
    ...env.map(({ name, text: value }) => `${name}=${value}`),
    ...logged.map((one) => `context-path=${one}`),
  ];
  const [, name, prefix = ''] = settings.map((one) => prefixSetting.exec(one)).find(Boolean) ?? [];
  const known = [
    codeOf(view, related),
    ...mountedFiles(view, related, 'ConfigMap').map(({ text: one = '' }) => one),
  ].flatMap((one) => one.slice(0, 20_000).match(/(?<=[\s'"])\/[\w/-]+/g) ?? []);
  const similar = known.includes(path) ? undefined : similarName(path, known);
  return path.startsWith(prefix)
    ? text(
        `The server does not know this path${similar ? `. Its configuration has the similar \`${similar}\`` : ", at least for the pod's IP as the Host header"}.`,
        similar
          ? `서버에 이 경로가 없습니다. 서버 설정에 있는 비슷한 경로: \`${similar}\`.`
          : '적어도 Host 헤더가 파드의 IP일 때는 서버에 이 경로가 없습니다.',
      )
    : text(
        `\`${name}\` moves the application to \`${prefix}\`, but the probe's path does not start with that.`,
        `\`${name}\` 설정이 애플리케이션을 \`${prefix}\` 아래로 옮기지만 프로브의 경로는 그렇게 시작하지 않습니다.`,
      );
}

/** Explains the response to an HTTP probe, if it shows that waiting does not help. */
export function rejectedRequest(
  { httpGet, tcpSocket }: Probe,
  message: string,
  view: ContainerView,
  context: Context,
): Text | undefined {
  const port = (httpGet ?? tcpSocket)?.port;
  const service =
    message.includes('connection refused') &&
    typeof port === 'number' &&
    !mentionsPort(view.spec, port) &&
    !view.spec.ports?.length
      ? context.services.find(
          ({ service: one }) =>
            selects(one, view.pod.pod) &&
            one.spec?.ports?.some((own) => own.port === port) &&
            one.spec.ports.every(({ targetPort = port }) => targetPort !== port),
        )?.service
      : undefined;
  if (service !== undefined)
    return text(
      `That is the port of Service \`${service.metadata.name}\`. A probe connects to the pod, so use the \`targetPort\`.`,
      `이것은 \`${service.metadata.name}\` 서비스의 포트입니다. 프로브는 파드에 연결하므로 \`targetPort\`를 쓰세요.`,
    );
  if (httpGet === undefined) return undefined;
  if (/HTTP response to HTTPS client|malformed HTTP response/.test(message))
    return text(
      "Set the probe's `scheme` to the protocol of that port.",
      '프로브의 `scheme` 값을 해당 포트의 프로토콜에 맞추세요.',
    );
  const url = /Get "(https:[^"]*)"/.exec(message)?.[1];
  if (url !== undefined && httpGet.scheme !== 'HTTPS')
    return text(
      `The application redirects the probe to \`${url}\`. Use a path that is not redirected.`,
      `애플리케이션이 프로브를 \`${url}\` 주소로 리디렉션합니다. 리디렉션되지 않는 경로를 쓰세요.`,
    );
  const code = /statuscode: (40[0-5])/.exec(message)?.[1];
  if (code === undefined) return undefined;
  if (code === '404') return unknownPath(httpGet, view, context);
  const log = context.related.log(view.pod.pod, view.spec.name, false) ?? [];
  if (log.some((line) => /invalid (HTTP_)?host|DisallowedHost|blocked host|untrusted (host|domain)/i.test(line)))
    return text(
      "The server rejects the pod's IP as the Host header. Send an allowed one with `httpHeaders`, or allow the IP.",
      '서버가 파드의 IP를 Host 헤더로 받지 않습니다. `httpHeaders`로 허용된 값을 보내거나 IP를 허용하세요.',
    );
  if (code === '405')
    return text(
      'The kubelet sends GET, which this path does not accept.',
      'kubelet은 GET을 보내지만 이 경로는 GET을 받지 않습니다.',
    );
  const tls = new RegExp(`listen +${Number(httpGet.port)} +ssl`);
  const isTls =
    code === '400' &&
    httpGet.scheme !== 'HTTPS' &&
    mountedFiles(view, context.related, 'ConfigMap').some((file) => tls.test(file.text ?? ''));
  if (isTls || log.some((line) => /HTTP request (was sent )?to (an )?HTTPS/.test(line)))
    return text(
      'The port expects TLS. Set `scheme: HTTPS`.',
      '이 포트는 TLS를 요구합니다. `scheme: HTTPS`를 설정하세요.',
    );
  // A web server also responds with 403 if its directory is empty.
  if (code === '403') return text('The server denies access to this path.', '서버가 이 경로에 대한 접근을 거부합니다.');
  return code === '400'
    ? text(
        "The server rejects the request itself. It may expect `scheme: HTTPS`, or a Host header other than the pod's IP, which `httpHeaders` can set.",
        '서버가 요청 자체를 거부합니다. `scheme: HTTPS`나 파드의 IP가 아닌 Host 헤더가 필요할 수 있습니다. 헤더는 `httpHeaders`로 설정합니다.',
      )
    : text('Use a path that returns 200 without authentication.', '인증 없이 200을 반환하는 경로를 쓰세요.');
}

/** Reports whether the output of a probe says that the application is still starting. */
export const isStillStarting = (message: string): boolean =>
  /\b(loading|starting up|still starting|initiali[sz]ing|recovering|warming up)\b/i.test(message);
