import { eventsAbout } from '../model/events-about.ts';
import type { Text } from '../model/language.ts';
import { describeCommand, listCommand, rollsOut } from './commands.ts';
import { activeContainers, statusReason, type ContainerView } from './containers.ts';
import { kubectlCommand, withPlaceholders } from './kubectl-command.ts';
import { lookalike } from './lookalike.ts';
import { codeList, joined, podFields, summary, target, text, type Context, type WorkloadRule } from './problem.ts';
import { availabilityNote, rollbackCommand } from './rollback.ts';

const waitingReasons: ReadonlySet<string> = new Set([
  'ErrImagePull',
  'ImagePullBackOff',
  'ErrImageNeverPull',
  'InvalidImageName',
  'RegistryUnavailable',
  'ImageInspectError',
  'SignatureValidationFailed',
]);

interface Failure {
  /** Follows "image NAME". */
  readonly outcome: Text;
  readonly advice?: Text;
  /** True if the image reference itself may be wrong. */
  readonly blamesName?: true;
}

const checkName = text(
  'Check the name and tag. An image that was built locally must be pushed, or loaded onto the nodes.',
  '이름과 태그를 확인하세요. 로컬에서 빌드한 이미지는 푸시하거나 노드에 적재해야 합니다.',
);

const addCredentials = text(
  'A private image needs a docker-registry Secret in the same namespace, listed in `imagePullSecrets`.',
  '비공개 이미지에는 같은 네임스페이스의 docker-registry 시크릿이 필요합니다. `imagePullSecrets`에 지정하세요.',
);

const notFound: Failure = { outcome: text('was not found', '찾을 수 없습니다'), advice: checkName, blamesName: true };

const unreachable: Failure = {
  outcome: text('is in a registry that the node cannot reach', '가져올 레지스트리에 연결할 수 없습니다'),
  advice: text(
    "Check the registry's host name, and the node's DNS and proxy settings.",
    '레지스트리 호스트 이름과 노드의 DNS, 프록시 설정을 확인하세요.',
  ),
};

/** Matches the waiting reason followed by the message of containerd, CRI-O or Docker. The first match wins. */
const failures: readonly (readonly [RegExp, Failure])[] = [
  [
    /^InvalidImageName/,
    {
      outcome: text('is not a valid reference', '가리키는 이름이 올바르지 않습니다'),
      advice: text(
        'The format is `registry/name:tag`, with a lowercase name.',
        '형식은 `registry/name:tag`이며 이름은 소문자여야 합니다.',
      ),
      blamesName: true,
    },
  ],
  [
    /^ErrImageNeverPull/,
    {
      outcome: text('is not on the node', '노드에서 찾을 수 없습니다'),
      advice: text(
        '`imagePullPolicy` is Never. Load the image onto the node, or change the policy.',
        '`imagePullPolicy` 값이 Never입니다. 이미지를 노드에 적재하거나 정책을 바꾸세요.',
      ),
    },
  ],
  [/^RegistryUnavailable/, unreachable],
  // The registry of an offline cluster responds with 403, so that the runtime reports its message.
  [/is not in this cluster/, notFound],
  [
    /toomanyrequests|too many requests|rate limit/i,
    {
      outcome: text('is rate-limited by its registry', '요청 한도 초과로 가져올 수 없습니다'),
      advice: text(
        'Authenticate with `imagePullSecrets`, or use a registry mirror.',
        '`imagePullSecrets`로 인증하거나 레지스트리 미러를 쓰세요.',
      ),
    },
  ],
  [
    /no match for platform|no matching manifest/i,
    { outcome: text("is not built for the node's platform", '노드의 플랫폼에서 쓸 수 없습니다') },
  ],
  [
    /x509|HTTP response to HTTPS client/i,
    {
      outcome: text('is in a registry that fails TLS verification', 'TLS 검증 실패로 가져올 수 없습니다'),
      advice: text(
        "Add the registry's CA to the nodes, or configure it as a plain HTTP registry.",
        '노드에 레지스트리의 CA를 추가하거나 HTTP 레지스트리로 설정하세요.',
      ),
    },
  ],
  // Docker Hub does not distinguish a missing repository from a private one.
  [
    /repository does not exist or may require/i,
    {
      outcome: text('does not exist or is private', '찾을 수 없거나 비공개입니다'),
      advice: joined(checkName, addCredentials),
      blamesName: true,
    },
  ],
  [
    /unauthorized|authentication required|no basic auth|access denied|denied:|forbidden| 40[13]\b/i,
    {
      outcome: text('requires registry credentials', '가져오려면 레지스트리 인증이 필요합니다'),
      advice: addCredentials,
    },
  ],
  [/not found|manifest unknown|name unknown|no such image/i, notFound],
  [/dial tcp|no such host|timeout|timed out|deadline exceeded|connection re|unreachable| 50\d\b/i, unreachable],
];

const otherFailure: Failure = { outcome: text('cannot be pulled', '가져올 수 없습니다') };

/** Points out a letter in a version tag that was probably meant to be a digit. */
function typoHint(image: string): Text | undefined {
  const tag = /:([^/:]+)$/.exec(image)?.[1] ?? '';
  const letter = /(?<=[\d.])[Ool](?![a-z])/i.exec(tag)?.[0];
  if (letter === undefined) return undefined;
  const digit = letter.toLowerCase() === 'o' ? 0 : 1;
  return text(
    `The tag \`${tag}\` has the letter ${letter} in place of the digit ${digit}.`,
    `\`${tag}\` 태그에는 숫자 ${digit} 자리에 영문 ${letter} 글자가 있습니다.`,
  );
}

/** The mistakes that templates make in an image reference. */
const malformations: readonly (readonly [RegExp, Text])[] = [
  [/^\/|\/\//, text('It has an empty registry or path segment.', '레지스트리나 경로의 일부가 비어 있습니다.')],
  [/:$|:@/, text('Its tag is empty.', '태그가 비어 있습니다.')],
  [/[${}<>%]/, text('It contains a placeholder that was not replaced.', '치환되지 않은 자리 표시자가 있습니다.')],
  [/\s/, text('It contains whitespace.', '공백이 있습니다.')],
  [/:[^/:@]*\+/, text('A tag cannot contain `+`.', '태그에는 `+`를 쓸 수 없습니다.')],
];

function malformedPart(image: string): Text | undefined {
  return /^https?:/.test(image)
    ? text('It must not have a scheme.', '스킴을 붙이면 안 됩니다.')
    : malformations.find(([pattern]) => pattern.test(image))?.[1];
}

const registryOf = (image: string): string => /^([^/]*[.:][^/]*|localhost)\//.exec(image)?.[1] ?? 'docker.io';
const shortName = (image: string): string => image.replace(/^docker\.io\/(library\/)?/, '').replace(/:latest$/, '');

/** Compares an image with those that the nodes have. */
function localImage(
  { spec: { image = '', imagePullPolicy }, pod }: ContainerView,
  { nodes }: Context,
  advice: Text | undefined,
): Text | undefined {
  const stored = nodes.flatMap(({ name, object }) =>
    (object.status?.images ?? []).flatMap(({ names }) => (names ?? []).map((one) => ({ node: name, image: one }))),
  );
  const same = stored.filter((one) => shortName(one.image) === shortName(image));
  if (same.some(({ node }) => node === pod.nodeName))
    return imagePullPolicy === 'Always'
      ? text(
          'The image is on the node, but `imagePullPolicy` is Always, the default for `latest`. Set it to `IfNotPresent`.',
          '이미지가 노드에 있지만 `imagePullPolicy` 값이 `latest`의 기본값인 Always입니다. `IfNotPresent`로 설정하세요.',
        )
      : undefined;
  if (same[0] !== undefined)
    return text(
      `Node \`${same[0].node}\` has the image, but \`${pod.nodeName}\` does not. Load it onto all nodes, or push it to a registry.`,
      `이미지가 \`${same[0].node}\` 노드에는 있지만 \`${pod.nodeName}\` 노드에는 없습니다. 모든 노드에 적재하거나 레지스트리에 푸시하세요.`,
    );
  const baseName = (name: string): string | undefined => /([^/:@]+)(:[^/@]*)?$/.exec(name)?.[1];
  const similar = stored.find(
    (one) => one.node === pod.nodeName && !one.image.includes('@') && baseName(one.image) === baseName(image),
  );
  return (
    similar &&
    joined(
      text(`The node has the similar image \`${similar.image}\`.`, `노드에 있는 비슷한 이미지: \`${similar.image}\`.`),
      advice,
    )
  );
}

function wrongRegistry(
  { spec: { image = '' }, pod: { pod } }: ContainerView,
  message: string,
  { related }: Context,
): Text | undefined {
  const registry = registryOf(image);
  if (/^(localhost|127\.0\.0\.1)\b/.test(registry) && /refused/.test(message))
    return text(
      `The node pulls the image, so \`${registry}\` is the node's own address. Use one that the nodes can reach.`,
      `이미지는 노드가 가져오므로 \`${registry}\` 주소는 노드 자신을 가리킵니다. 노드에서 연결할 수 있는 주소를 쓰세요.`,
    );
  if (/\.svc\b/.test(registry) && /no such host|lookup/.test(message))
    return text(
      'The node pulls the image, and does not use cluster DNS. Use an address that the nodes can resolve.',
      '이미지는 노드가 가져오며, 노드는 클러스터 DNS를 쓰지 않습니다. 노드에서 조회할 수 있는 주소를 쓰세요.',
    );
  const known = (pod.spec?.imagePullSecrets ?? [])
    .map(({ name = '' }) => related.data(pod.metadata.namespace ?? '', { kind: 'Secret', name }))
    .map((data) => (typeof data === 'object' ? data.registries : undefined));
  const fits = (host: string): boolean => host.includes('*') || host.replace(/^index\./, '') === registry;
  return known.length > 0 && known.every((hosts) => hosts !== undefined && !hosts.some(fits))
    ? text(
        `The image is in \`${registry}\`, but its image pull Secrets are for another registry. Check \`--docker-server\`.`,
        `이미지는 \`${registry}\`에 있지만 이미지 풀 시크릿은 다른 레지스트리용입니다. \`--docker-server\`를 확인하세요.`,
      )
    : undefined;
}

/** Finds a container whose image cannot be pulled. */
export const imagePull: WorkloadRule = (workload, context) => {
  const { cluster, related } = context;
  const view = activeContainers(workload).find(({ status }) => waitingReasons.has(status.state?.waiting?.reason ?? ''));
  if (view === undefined) return undefined;
  const { pod, spec, status } = view;
  const { image = '' } = spec;
  const { reason = '', message: stateMessage = '' } = status.state?.waiting ?? {};
  const events = eventsAbout(cluster, pod.pod);
  // Before Kubernetes 1.32, the back-off message omits the registry's error.
  const pullError = /^Back-off pulling image "[^"]*"$/.test(stateMessage)
    ? events.find((event) => event.message?.startsWith(`Failed to pull image "${image}"`))?.message
    : undefined;
  const message = pullError ?? stateMessage;
  const { outcome, advice, blamesName } =
    failures.find(([pattern]) => pattern.test(`${reason} ${message}`))?.[1] ?? otherFailure;
  const { namespace } = workload;
  const names = (pod.pod.spec?.imagePullSecrets ?? []).map(({ name = '' }) => name);
  const stored = names.map((name) => related.data(namespace, { kind: 'Secret', name }));
  const isReported = events.some((event) => event.reason === 'FailedToRetrieveImagePullSecret');
  const secrets = codeList(names.filter((_, index) => stored[index] === 'missing' || (isReported && !stored[index])));
  const mistyped = names.find(
    (_, index) => typeof stored[index] === 'object' && !stored[index].type?.startsWith('kubernetes.io/docker'),
  );
  const absent = names.find((_, index) => stored[index] === 'missing');
  const remedy = wrongRegistry(view, message, context) ?? advice;
  const setImage = kubectlCommand({ verb: 'set image', operands: [target(workload)], namespace });
  return {
    key: `image/${workload.id}`,
    ...podFields(pod, workload),
    // The kubelet alternates between ErrImagePull and ImagePullBackOff.
    ...summary(
      statusReason(view, reason === 'ErrImagePull' ? 'ImagePullBackOff' : reason),
      `image ${image} ${outcome.en}`,
      `${image} 이미지를 ${outcome.ko}`,
    ),
    reasoning: joined(
      text(`Container \`${spec.name}\` cannot start.`, `\`${spec.name}\` 컨테이너를 시작할 수 없습니다.`),
      secrets !== '' &&
        text(
          `The kubelet cannot find an image pull Secret: ${secrets}.`,
          `kubelet이 이미지 풀 시크릿을 찾지 못합니다: ${secrets}.`,
        ),
      absent !== undefined && lookalike({ kind: 'Secret', name: absent }, namespace, related),
      mistyped !== undefined &&
        text(
          `The kubelet ignores Secret \`${mistyped}\`, because its type is not \`kubernetes.io/dockerconfigjson\`.`,
          `\`${mistyped}\` 시크릿은 타입이 \`kubernetes.io/dockerconfigjson\`이 아니어서 kubelet이 무시합니다.`,
        ),
      typoHint(image) ??
        (reason === 'InvalidImageName' ? malformedPart(image) : undefined) ??
        localImage(view, context, remedy) ??
        remedy,
      availabilityNote(workload, pod),
    ),
    command: rollbackCommand(workload, pod),
    suggestion:
      blamesName && (rollsOut(workload) || workload.kind === 'Pod')
        ? withPlaceholders(setImage, [`${spec.name}=`], 'IMAGE')
        : undefined,
    nextStep: secrets === '' ? describeCommand(pod.id) : listCommand('secrets', namespace),
    message,
  };
};
