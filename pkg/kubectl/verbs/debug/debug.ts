import type { Container, ContainerStatus, Node, Pod } from '../../../generated/types/core-v1.ts';
import { twoWayPatch } from '../../changes/three-way-patch.ts';
import { patchObject } from '../../changes/write-requests.ts';
import type { Call, Command } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { duration, list, on, text } from '../../flags/flag.ts';
import { followObject } from '../../objects/follow-object.ts';
import { typedObject } from '../../objects/manifests.ts';
import { forEachObject, type FoundObject } from '../../objects/read-objects.ts';
import { asTyped, type KubeObject } from '../../server/object.ts';
import { pathOf } from '../../server/server.ts';
import { copyLog } from '../../streams/copy-log.ts';
import { runRemotely, wantsTty } from '../../streams/remote-command.ts';
import { copyOf, type DebugPod, pairsOf, podOnNode, withEphemeralContainer } from './debug-pods.ts';
import { profileOf } from './profiles.ts';

const pullPolicies = ['Always', 'IfNotPresent', 'Never', ''];
const imageName =
  /^[a-z0-9]+(?:[._-]+[a-z0-9]+)*(?::\d+)?(?:\/[a-z0-9]+(?:[._-]+[a-z0-9]+)*)*(?::[\w][\w.-]{0,127})?(?:@[a-z0-9+._-]+:[0-9a-f]{32,})?$/i;

const nonRootWarning =
  'Warning: Non-root user is configured for the entire target Pod, and some capabilities granted by debug profile may not work. Please consider using "--custom" with a custom profile that specifies "securityContext.runAsUser: 0".\n';

/** Throws Failure for incompatible flags. */
function check({ flags, terminal }: Call): void {
  const credentialError = (isWrong: boolean, why: string): void => {
    if (isWrong) throw new Failure(`error: ${why}`);
  };
  const [image, container, copyTo] = [flags.text('image', ''), flags.text('container', ''), flags.text('copy-to', '')];
  const images = pairsOf(flags, 'set-image');
  const hasWords = (flags.rest ?? []).length > 0;
  const profile = profileOf(flags);
  credentialError(
    flags.on('attach') && image === '' && container === '',
    'you must specify --container or create a new container using --image in order to attach.',
  );
  if (copyTo === '') {
    credentialError(flags.on('replace'), '--replace may only be used with --copy-to.');
    credentialError(flags.on('same-node'), '--same-node may only be used with --copy-to.');
    credentialError(images.size > 0, '--set-image may only be used with --copy-to.');
    credentialError(image === '', 'you must specify --image when not using --copy-to.');
  }
  credentialError(
    copyTo !== '' && image === '' && images.size === 0 && !hasWords,
    'you must specify --image, --set-image or command arguments.',
  );
  credentialError(
    copyTo !== '' && hasWords && container === '' && image === '',
    'you must specify an existing container or a new image when specifying args.',
  );
  credentialError(
    image !== '' && !imageName.test(image),
    `invalid image name ${JSON.stringify(image)}: invalid reference format`,
  );
  credentialError(flags.args.length === 0 && !flags.has('filename'), 'NAME or filename is required for debug');
  const pull = flags.text('image-pull-policy', '');
  credentialError(!pullPolicies.includes(pull), `invalid image pull policy: ${pull}`);
  for (const [name, each] of images)
    credentialError(
      !imageName.test(each),
      `invalid image name ${JSON.stringify(each)} for container ${JSON.stringify(name)}: invalid reference format`,
    );
  const target = flags.text('target', '');
  credentialError(
    target !== '' && copyTo !== '',
    '--target is incompatible with --copy-to. Use --share-processes instead.',
  );
  if (target !== '' && !flags.on('quiet'))
    terminal.out(
      `Targeting container ${JSON.stringify(target)}. If you don't see processes from this container it may be because the container runtime doesn't support this feature.\n`,
    );
  credentialError(flags.on('tty') && !flags.on('stdin'), '-i/--stdin is required for containers with -t/--tty=true');
  if (profile === 'legacy')
    terminal.err(
      '--profile=legacy is deprecated and planned to be removed in v1.39. It is recommended to specify other profile, for example "--profile=general".\n',
    );
}

/** Warns that added capabilities have no effect for a non-root user. */
function warn({ terminal }: Call, { pod, container }: DebugPod): void {
  const all: readonly Container[] = [...pod.spec.containers, ...(pod.spec.ephemeralContainers ?? [])];
  const context = all.find(({ name }) => name === container)?.securityContext;
  const user = pod.spec.securityContext?.runAsUser ?? 0;
  if (user === 0 || context === undefined || context.runAsUser === 0) return;
  if (context.privileged === true || (context.capabilities?.add ?? []).length > 0) terminal.err(nonRootWarning);
}

async function create(call: Call, pod: Pod): Promise<Pod> {
  const location = { kind: await call.server.kind('pods'), namespace: pod.metadata.namespace ?? call.namespace };
  return call.server.json<Pod>('POST', pathOf(location), { body: pod });
}

async function debugPod(call: Call, found: FoundObject): Promise<DebugPod> {
  const original = asTyped<Pod>(found.object);
  const { flags, server } = call;
  if (flags.text('copy-to', '') === '') {
    const wanted = await withEphemeralContainer(call, original);
    warn(call, wanted);
    const after = asTyped<KubeObject>(wanted.pod);
    const change = twoWayPatch(typedObject(found.object) ?? found.object, typedObject(after) ?? after, found.kind);
    const patch = { ...change, manager: undefined, subresource: 'ephemeralcontainers' };
    return { ...wanted, pod: asTyped<Pod>(await patchObject(call, found, patch)) };
  }
  const copy = await copyOf(call, original);
  warn(call, copy);
  const pod = await create(call, copy.pod);
  if (flags.on('replace')) await server.text('DELETE', pathOf(found), { body: { gracePeriodSeconds: 0 } });
  return { ...copy, pod };
}

function statusOf({ status }: Pod, container: string): ContainerStatus | undefined {
  return [status.initContainerStatuses, status.containerStatuses, status.ephemeralContainerStatuses]
    .flatMap((statuses) => statuses ?? [])
    .find(({ name }) => name === container);
}

/** Attaches to the container once it runs, or prints its logs if it has terminated. */
async function join(call: Call, { metadata }: Pod, container: string): Promise<number | undefined> {
  const { server, flags, terminal, signal } = call;
  const { name = '', namespace = call.namespace } = metadata;
  const source = { namespace, pod: name, container };
  const location = { kind: await server.kind('pods'), namespace, name };
  let reported = '';
  for await (const object of followObject(server, location, signal)) {
    const pod = object && asTyped<Pod>(object);
    if (pod === undefined) throw new Failure('Error from server (NotFound): pods "" not found');
    const state = statusOf(pod, container)?.state;
    if (state?.terminated !== undefined) break;
    if (state?.running !== undefined) {
      try {
        return await runRemotely(call, { ...source, stdin: flags.on('stdin'), tty: wantsTty(call) });
      } catch (err) {
        if (!(err instanceof Failure)) throw err;
        const why = err.message.replace(/^error: /, '');
        terminal.err(`warning: couldn't attach to pod/${name}, falling back to streaming logs: ${why}\n`);
        break;
      }
    }
    const waiting = state?.waiting?.message ?? '';
    if (waiting !== '' && waiting !== reported && !flags.on('quiet'))
      terminal.err(`Warning: container ${container}: ${waiting}\n`);
    reported = waiting;
  }
  await copyLog(call, source, {});
  return undefined;
}

async function run(call: Call): Promise<number | undefined> {
  const { flags } = call;
  check(call);
  let code: number | undefined;
  const args = flags.args.map((word) => (word.includes('/') ? word : `pods/${word}`));
  await forEachObject(
    call,
    async (found) => {
      const { group, version, kind } = found.kind;
      const isCore = group === '';
      if (!isCore || (kind !== 'Pod' && kind !== 'Node'))
        throw new Failure(`error: ${JSON.stringify(`${group}/${version}, Kind=${kind}`)} not supported by debug`);
      let generated: DebugPod;
      if (kind === 'Pod') generated = await debugPod(call, found);
      else {
        const wanted = await podOnNode(call, asTyped<Node>(found.object));
        generated = { ...wanted, pod: await create(call, wanted.pod) };
      }
      if (generated.container !== undefined && flags.on('attach', flags.on('stdin')))
        code = await join(call, generated.pod, generated.container);
    },
    { args },
  );
  return code;
}

export const debug: Command = {
  summary: 'Create debugging sessions for troubleshooting workloads and nodes',
  names: 'pods',
  usage: '(POD | TYPE[[.VERSION].GROUP]/NAME) [ -- COMMAND [args...] ]',
  writes: true,
  takesCommand: true,
  flags: {
    'arguments-only': on(),
    attach: on(),
    container: text('c'),
    'copy-to': text(),
    custom: text(),
    env: list(),
    filename: list('f'),
    image: text(),
    'image-pull-policy': text(),
    'keep-annotations': on(),
    'keep-init-containers': on(),
    'keep-labels': on(),
    'keep-liveness': on(),
    'keep-readiness': on(),
    'keep-startup': on(),
    'pod-running-timeout': duration(),
    profile: text(),
    quiet: on('q'),
    replace: on(),
    'same-node': on(),
    'set-image': list(),
    'share-processes': on(),
    stdin: on('i'),
    target: text(),
    tty: on('t'),
  },
  run,
};
