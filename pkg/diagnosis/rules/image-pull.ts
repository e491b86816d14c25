import { eventsAbout } from '../model/events-about.ts';
import type { Text } from '../model/language.ts';
import { joined, rollbackCommand, availabilityNote } from './rollback.ts';
import { shownBy, timeOf, type Cause } from './problem.ts';
import { stuckContainers } from './containers.ts';

const reasons = new Set([
  'ErrImagePull',
  'ImagePullBackOff',
  'ErrImageNeverPull',
  'InvalidImageName',
  'RegistryUnavailable',
  'ImageInspectError',
  'SignatureValidationFailed',
]);

interface Failure {
  readonly cause: string;
  readonly sentence: (image: string) => Text;
  readonly advice?: Text;
}

const missing: Failure = {
  cause: 'no-image',
  sentence: (image) => ({ en: `There is no image ${image}`, ko: `${image} 이미지가 없습니다` }),
};

const refused: Failure = {
  cause: 'no-pull-rights',
  sentence: (image) => ({
    en: `The registry does not give the image ${image} to this cluster`,
    ko: `레지스트리가 이 클러스터에 ${image} 이미지를 주지 않습니다`,
  }),
  advice: {
    en: 'It wants a user name and a password: a Secret with them, named in `imagePullSecrets`.',
    ko: '사용자 이름과 암호가 필요합니다. 이를 담은 시크릿을 `imagePullSecrets`에 적어 주세요.',
  },
};

/** Some registries say the same of an image that does not exist and of one that is private. */
const hidden: Failure = {
  cause: 'no-image',
  sentence: (image) => ({
    en: `There is no image ${image}, or it is not for everybody`,
    ko: `${image} 이미지가 없거나 공개되지 않았습니다`,
  }),
};

const unreachable: Failure = {
  cause: 'no-registry',
  sentence: (image) => ({
    en: `The registry of ${image} does not answer`,
    ko: `${image} 이미지의 레지스트리가 응답하지 않습니다`,
  }),
};

const unreadable: Failure = {
  cause: 'image-name',
  sentence: (image) => ({ en: `${image} is not the name of an image`, ko: `${image}: 이미지 이름이 아닙니다` }),
};

const forbidden: Failure = {
  cause: 'never-pull',
  sentence: (image) => ({
    en: `The machine does not have the image ${image}, and may not fetch it`,
    ko: `노드에 ${image} 이미지가 없고, 가져오는 것도 금지되어 있습니다`,
  }),
  advice: { en: '`imagePullPolicy` is Never.', ko: '`imagePullPolicy` 값이 Never입니다.' },
};

const unknown: Failure = {
  cause: 'no-image',
  sentence: (image) => ({ en: `The image ${image} cannot be fetched`, ko: `${image} 이미지를 가져올 수 없습니다` }),
};

/** By the words of containerd, CRI-O and Docker; the first that fits. */
const byMessage: readonly (readonly [RegExp, Failure])[] = [
  // The lab's own registry answers 403, so that no other one is asked.
  [/is not in this cluster/, missing],
  [/repository does not exist or may require/i, hidden],
  [/unauthorized|authentication required|no basic auth|access denied|denied:|forbidden|\b40[13]\b/i, refused],
  [/not found|manifest unknown|name unknown|no such image/i, missing],
  [
    /dial tcp|no such host|timeout|timed out|deadline exceeded|connection re|certificate|unreachable|\b50\d\b/i,
    unreachable,
  ],
];

function failureOf(reason: string, message: string): Failure {
  if (reason === 'InvalidImageName') return unreadable;
  if (reason === 'ErrImageNeverPull') return forbidden;
  if (reason === 'RegistryUnavailable') return unreachable;
  return byMessage.find(([pattern]) => pattern.test(message))?.[1] ?? unknown;
}

/** Letters that one takes for digits: the usual reason why a tag does not exist. */
function lookAlike(image: string): Text | undefined {
  const tag = /:([^/:]+)$/.exec(image)?.[1] ?? '';
  const letter = /(?<=[\d.])[Ool](?![a-z])/i.exec(tag)?.[0];
  if (letter === undefined) return undefined;
  const digit = letter.toLowerCase() === 'o' ? ['zero', '숫자 0'] : ['one', '숫자 1'];
  return {
    en: `The tag \`${tag}\` has the letter ${letter} where one expects a ${digit[0]}.`,
    ko: `\`${tag}\` 태그에는 ${digit[1]} 자리에 영문 ${letter} 글자가 있습니다.`,
  };
}

/** The image of a container does not exist, is not for us, or does not come. */
export const noImage: Cause = (workload, { cluster }) => {
  const stuck = stuckContainers(workload).find(({ reason }) => reasons.has(reason));
  if (stuck === undefined) return undefined;
  const { pod, container, reason } = stuck;
  // Kubelets before 1.32 say in the container's state only that they wait.
  const told = /^Back-off pulling image "[^"]*"$/.test(stuck.message)
    ? eventsAbout(cluster, pod.pod).find(({ message }) => message?.startsWith('Failed to pull image') === true)?.message
    : undefined;
  const message = told ?? stuck.message;
  const failure = failureOf(reason, message);
  const image = container.image ?? '';
  const command = rollbackCommand(workload, pod);
  return {
    key: `${failure.cause}/${workload.id}`,
    ...shownBy(pod, workload),
    sentence: failure.sentence(image),
    reasoning: joined(availabilityNote(workload, pod), lookAlike(image), failure.advice),
    ...(command !== undefined && { command }),
    message,
    since: timeOf(pod.pod.status?.startTime ?? pod.pod.metadata.creationTimestamp),
  };
};
