import type { Container, ContainerStatus, Node, Pod } from '../../../generated/types/core-v1.ts';
import { twoWayPatch } from '../../changes/three-way-patch.ts';
import { patchObject } from '../../changes/write-requests.ts';
import type { Call, Command } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { duration, list, on, text } from '../../flags/flag.ts';
import { followObject } from '../../objects/follow-object.ts';
import { typedObject } from '../../objects/manifests.ts';
import { forEachObject, type FoundObject } from '../../objects/read-objects.ts';
import type { KubeObject } from '../../server/object.ts';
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

/** Throws Failure for flags that do not go together. */
function check({ flags, terminal }: Call): void {
  const refuse = (isWrong: boolean, why: string): void => {
    if (isWrong) throw new Failure(`error: ${why}`);
  };
  const [image, container, copyTo] = [flags.text('image', ''), flags.text('container', ''), flags.text('copy-to', '')];
  const images = pairsOf(flags, 'set-image');
  const hasWords = (flags.rest ?? []).length > 0;
  const profile = profileOf(flags);
  refuse(
    flags.on('attach') && image === '' && container === '',
    'you must specify --container or create a new container using --image in order to attach.',
  );
  if (copyTo === '') {
    refuse(flags.on('replace'), '--replace may only be used with --copy-to.');
    refuse(flags.on('same-node'), '--same-node may only be used with --copy-to.');
    refuse(images.size > 0, '--set-image may only be used with --copy-to.');
    refuse(image === '', 'you must specify --image when not using --copy-to.');
  }
  refuse(
    copyTo !== '' && image === '' && images.size === 0 && !hasWords,
    'you must specify --image, --set-image or command arguments.',
  );
  refuse(
    copyTo !== '' && hasWords && container === '' && image === '',
    'you must specify an existing container or a new image when specifying args.',
  );
  refuse(
    image !== '' && !imageName.test(image),
    `invalid image name ${JSON.stringify(image)}: invalid reference format`,
  );
  refuse(flags.args.length === 0 && !flags.has('filename'), 'NAME or filename is required for debug');
  const pull = flags.text('image-pull-policy', '');
  refuse(!pullPolicies.includes(pull), `invalid image pull policy: ${pull}`);
  for (const [name, each] of images)
    refuse(
      !imageName.test(each),
      `invalid image name ${JSON.stringify(each)} for container ${JSON.stringify(name)}: invalid reference format`,
    );
  const target = flags.text('target', '');
  refuse(target !== '' && copyTo !== '', '--target is incompatible with --copy-to. Use --share-processes instead.');
  if (target !== '' && !flags.on('quiet'))
    terminal.out(
      `Targeting container ${JSON.stringify(target)}. If you don't see processes from this container it may be because the container runtime doesn't support this feature.\n`,
    );
  refuse(flags.on('tty') && !flags.on('stdin'), '-i/--stdin is required for containers with -t/--tty=true');
  if (profile === 'legacy')
    terminal.err(
      '--profile=legacy is deprecated and planned to be removed in v1.39. It is recommended to specify other profile, for example "--profile=general".\n',
    );
}

/** Capabilities are without effect for a user that is not root. */
function warn({ terminal }: Call, { pod, container }: DebugPod): void {
  const all: readonly Container[] = [...pod.spec.containers, ...(pod.spec.ephemeralContainers ?? [])];
  const context = all.find(({ name }) => name === container)?.securityContext;
  const user = pod.spec.securityContext?.runAsUser ?? 0;
  if (user === 0 || context === undefined || context.runAsUser === 0) return;
  if (context.privileged === true || (context.capabilities?.add ?? []).length > 0) terminal.err(nonRootWarning);
}

async function create(call: Call, pod: Pod): Promise<Pod> {
  const place = { kind: await call.server.kind('pods'), namespace: pod.metadata.namespace ?? call.namespace };
  return call.server.json<Pod>('POST', pathOf(place), { body: pod });
}

async function debugPod(call: Call, found: FoundObject): Promise<DebugPod> {
  const original = found.object as unknown as Pod;
  const { flags, server } = call;
  if (flags.text('copy-to', '') === '') {
    const wanted = await withEphemeralContainer(call, original);
    warn(call, wanted);
    const after = wanted.pod as unknown as KubeObject;
    const change = twoWayPatch(typedObject(found.object) ?? found.object, typedObject(after) ?? after, found.kind);
    const patch = { ...change, manager: undefined, subresource: 'ephemeralcontainers' };
    return { ...wanted, pod: (await patchObject(call, found, patch)) as unknown as Pod };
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

/** Joins the container when it runs, or shows what it wrote when it has ended. */
async function join(call: Call, { metadata }: Pod, container: string): Promise<number | undefined> {
  const { server, flags, terminal, signal } = call;
  const { name = '', namespace = call.namespace } = metadata;
  const source = { namespace, pod: name, container };
  const place = { kind: await server.kind('pods'), namespace, name };
  let told = '';
  for await (const object of followObject(server, place, signal)) {
    const pod = object as unknown as Pod | undefined;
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
    if (waiting !== '' && waiting !== told && !flags.on('quiet'))
      terminal.err(`Warning: container ${container}: ${waiting}\n`);
    told = waiting;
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
      let made: DebugPod;
      if (kind === 'Pod') made = await debugPod(call, found);
      else {
        const wanted = await podOnNode(call, found.object as unknown as Node);
        made = { ...wanted, pod: await create(call, wanted.pod) };
      }
      if (made.container !== undefined && flags.on('attach', flags.on('stdin')))
        code = await join(call, made.pod, made.container);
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
