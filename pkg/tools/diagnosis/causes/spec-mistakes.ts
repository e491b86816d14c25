import { claimNames, classOf, mismatch } from '../../../api/volumes.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../../generated/types/core-v1.ts';
import { lookup } from '../model/lookup.ts';
import { relatedResources } from '../model/related.ts';
import { similarName } from '../model/similar-name.ts';
import { commandLine } from '../rules/containers.ts';
import { codeList } from '../rules/problem.ts';
import { shellSyntax } from './command-line.ts';
import { brokenDependency, deafBackend } from './connections.ts';
import { selects } from './destinations.ts';
import { literalReference, outdatedConfiguration } from './environment.ts';
import { commandOf, firstCause, ifMistake, type Cause, type Failure } from './failure.ts';
import {
  announcedListeners,
  listenersOf,
  mayUsePort,
  observedListeners,
  officialImage,
  servingContainers,
} from './listeners.ts';
import { unmatchedSubPath } from './missing-files.ts';
import { isWithin, mountAt, mountedFiles, mountsOf, sourcesOf, volumeName } from './mounts.ts';
import { effectiveVariables, environmentOf } from './variables.ts';

/** Frameworks expand the references in such variables themselves. */
const isTemplate = /SPRING|JAVA|OPTS|ARGS|PATTERN|TEMPLATE|FORMAT|CMD|COMMAND|SCRIPT|CONFIG|PASS|SECRET|OTEL/i;

/** Finds a reference to a variable that stays as text, in `env` or in a command without a shell. */
function unexpandedReference(failure: Failure): Cause | undefined {
  const { view, context } = failure;
  const environment = environmentOf(view, context.related, 'ConfigMap');
  const variables = effectiveVariables(environment);
  const isEvaluated = /\b(eval|envsubst)\b/.test(commandLine(view.spec));
  const inVariable = firstCause(isEvaluated ? [] : variables, (one) => {
    const { name, text = '' } = one;
    if (text.includes('$$') || text.includes('\n') || (isTemplate.test(name) && !text.includes('$('))) return undefined;
    const unknown = environment.isComplete ? /\$\((?!\w+_(?:SERVICE_HOST|PORT))[A-Z]\w+\)/.exec(text)?.[0] : undefined;
    return (
      literalReference(one, environment) ??
      (unknown === undefined ? undefined : literalReference(one, environment, unknown))
    );
  });
  const words =
    view.spec.command?.length && !/\b\w*sh\b| -[ce] |entrypoint/.test(commandLine(view.spec)) ? commandOf(failure) : [];
  const reference = words
    .flatMap((word) => word.match(/(?<!\$)\$\{?\w+\}?/g) ?? [])
    .find((one) => variables.some(({ name }) => name === one.replace(/\W/g, '')));
  return (
    inVariable ??
    (reference === undefined || /java/.test(words[0] ?? '')
      ? undefined
      : {
          details: `No shell runs the command, so \`${reference}\` stays as text. Write \`$(${reference.replace(/\W/g, '')})\`.`,
        })
  );
}

const stem = (name = ''): string => name.replace(/-?\b(pvc?|claim|volume)\b-?/g, '');

/** Finds a claim that the default StorageClass provisioned, although a volume was created for it. */
function bypassedVolume({ view, context: { cluster, related }, workload }: Failure): Cause | undefined {
  return firstCause(claimNames(view.pod.pod), (name) => {
    const claim = cluster.get(`persistentvolumeclaims/${workload.namespace}/${name}`) as
      | PersistentVolumeClaim
      | undefined;
    if (claim?.status?.phase !== 'Bound' || !claim.spec.volumeName?.startsWith('pvc-')) return undefined;
    const volume = related
      .list<PersistentVolume>(relatedResources.volumes)
      ?.find(
        (one) =>
          one.status?.phase === 'Available' &&
          !one.spec.claimRef &&
          (stem(one.metadata.name) === stem(name) ||
            similarName(stem(one.metadata.name), [stem(name), workload.namespace]) !== undefined),
      );
    if (volume === undefined) return undefined;
    const reason =
      classOf(volume) === classOf(claim) ? mismatch(volume, claim) : `the claim has StorageClass \`${classOf(claim)}\``;
    return reason === undefined
      ? undefined
      : {
          details: `Claim \`${name}\` got a new, empty volume instead of PersistentVolume \`${volume.metadata.name}\`: ${reason}. Recreate it with \`storageClassName: "${classOf(volume)}"\` and \`volumeName\`.`,
        };
  });
}

function misplacedMount(failure: Failure): Cause | undefined {
  const { view, context } = failure;
  const files = mountedFiles(view, context.related, 'ConfigMap');
  const nested = files.find(({ location, path }) => path.includes('.') && location.endsWith(`/${path}/${path}`));
  if (nested !== undefined)
    return {
      details: `\`${nested.location.slice(0, -nested.path.length - 1)}\` is a directory that contains \`${nested.path}\`. To mount one file, set \`subPath\`.`,
    };
  const sites = files.filter(({ location }) => location.startsWith('/etc/nginx/conf.d/'));
  if (sites.length > 0 && !files.some(({ path }) => path.endsWith('.conf')) && commandLine(view.spec) === '')
    return {
      details: `nginx includes only \`*.conf\` from \`/etc/nginx/conf.d\`, but the mount has ${codeList(sites.slice(0, 5).map(({ path }) => path))}.`,
    };
  if (
    officialImage(view.spec) === 'nginx' &&
    files.length > 0 &&
    files.every(({ location }) => location.startsWith('/etc/nginx/sites-'))
  )
    return {
      details:
        'The nginx image does not include `/etc/nginx/sites-*`. Mount the file in `/etc/nginx/conf.d`, with a name that ends in `.conf`.',
    };
  const mounts = mountsOf(view).filter(({ volume }) =>
    sourcesOf(volume).every(({ kind, optional }) => kind === 'ConfigMap' && !optional),
  );
  return firstCause(mounts, (mount) => unmatchedSubPath(mount, failure));
}

/** The data directories of Docker Official Images. That of PostgreSQL depends on its version. */
const dataDirectories: Readonly<Record<string, string>> = {
  postgres: '/var/lib/postgresql/data',
  mysql: '/var/lib/mysql',
  mariadb: '/var/lib/mysql',
  mongo: '/data/db',
  redis: '/data',
};

function unpersistedData({ view, context }: Failure): Cause | undefined {
  const { spec, pod } = view;
  const { volumes = [], containers = [], initContainers = [] } = pod.pod.spec ?? {};
  const isUsed = (name: string): boolean =>
    [...containers, ...initContainers].some(({ volumeMounts = [], volumeDevices = [] }) =>
      [...volumeMounts, ...volumeDevices].some((one) => one.name === name),
    );
  const unused = volumes.find(({ name, persistentVolumeClaim }) => persistentVolumeClaim && !isUsed(name));
  if (unused !== undefined)
    return { details: `No container mounts ${volumeName(unused)}. Add it to \`volumeMounts\`.` };
  const { variables, isComplete } = environmentOf(view, context.related, 'ConfigMap');
  const isDefault =
    commandLine(spec) === '' && isComplete && mountsOf(view).every(({ root }) => !root.startsWith('/etc'));
  const standard =
    isDefault && !/postgres:(1[89]|[2-9]\d|latest)|postgres$/.test(spec.image ?? '')
      ? lookup(dataDirectories, officialImage(spec))
      : undefined;
  const directory = variables.findLast(({ name }) => name === 'PGDATA')?.text ?? standard;
  const claims = mountsOf(view).filter(({ volume }) => volume.persistentVolumeClaim);
  const [claim] = claims;
  if (directory === undefined || claim === undefined || mountAt(view, directory)?.volume.hostPath) return undefined;
  // These images declare their directory as a volume, which hides a mount of its parent.
  if (claims.some(({ root }) => (directory === standard ? root === directory : isWithin(directory, root))))
    return undefined;
  return {
    details: `It keeps its data in \`${directory}\`, but ${volumeName(claim.volume)} is mounted at \`${claim.root}\`. The data is lost with the pod.`,
  };
}

/** Compares the pod's Services with the ports that its logs announce. */
function unreachableServer({ view, context }: Failure): Cause | undefined {
  const { pod } = view;
  const containers = servingContainers(pod.pod).map((spec) => ({ spec, pod }));
  return firstCause(
    context.services.filter(({ service }) => selects(service, pod.pod) && service.spec?.clusterIP !== 'None'),
    ({ service }) => {
      const causes = (service.spec?.ports ?? []).map((port) => {
        const { targetPort = port.port } = port;
        const number = view.spec.ports?.find(({ name }) => name === targetPort)?.containerPort ?? Number(targetPort);
        const isAnnounced = observedListeners(view, context.related).some((one) => one.port === number);
        // The rule for Services has already compared the ports that the spec shows.
        const isUsed =
          (listenersOf(view, context.related).length > 0 &&
            announcedListeners(view, context.related).length === 0 &&
            !isAnnounced) ||
          containers.some(
            (one) =>
              [one.spec.readinessProbe, one.spec.livenessProbe, one.spec.startupProbe].some((probe) =>
                [number, targetPort].includes((probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc)?.port ?? 0),
              ) ||
              (!isAnnounced && mayUsePort(one, number, context.related)),
          );
        return isUsed ? undefined : deafBackend(service, port, pod.pod, context);
      });
      const [cause] = causes;
      return cause && !causes.includes(undefined) ? { ...cause, mayBeIntended: false } : undefined;
    },
  );
}

type Check = (failure: Failure) => Cause | undefined;

/** These keep the container from getting its own configuration. */
const ownChecks: readonly Check[] = [
  (failure) =>
    failure.view.spec.command?.length && !commandOf(failure).includes('find')
      ? shellSyntax(commandOf(failure), '`command`')
      : undefined,
  unexpandedReference,
  misplacedMount,
];

const checks: readonly Check[] = [
  ...ownChecks,
  unreachableServer,
  (failure) => brokenDependency(failure, (cause) => !cause.mayBeIntended),
  unpersistedData,
  bypassedVolume,
  (failure) => outdatedConfiguration(failure, 'ConfigMap'),
];

export const ownMistake = (failure: Failure): Cause | undefined => firstCause(ownChecks, (check) => check(failure));

/** Finds a setting that cannot have the intended effect, although the container runs and logs no error. */
export const specMistake = (failure: Failure): Cause | undefined =>
  firstCause(checks, (check) => ifMistake(check(failure)));
