import { typeNameOf } from '../../../api/codec/find-type.ts';
import { applyStrategicMergePatch } from '../../../api/patch/strategic-merge.ts';
import { errorMessage } from '../../../base/errors.ts';
import { isJsonObject } from '../../../base/json.ts';
import type { Container, EphemeralContainer, Node, Pod } from '../../../generated/types/core-v1.ts';
import type { Call } from '../../command.ts';
import { Failure } from '../../failure.ts';
import type { Flags } from '../../flags/flags.ts';
import { containerNames } from '../../objects/containers.ts';
import { failedRead, readBytes } from '../../objects/file-bytes.ts';
import { yamlDocuments } from '../../objects/yaml-documents.ts';
import { withProfile } from './profiles.ts';
import { asJson, asTyped } from '../../server/object.ts';

/** A pod with its debugging container. */
export interface DebugPod {
  readonly pod: Pod;
  /** Undefined if a copy only changes images. */
  readonly container: string | undefined;
}

/** The alphabet of generated names. It has no vowels, so that they cannot spell words. */
const letters = 'bcdfghjklmnpqrstvwxz2456789';
const suffix = (): string =>
  Array.from(crypto.getRandomValues(new Uint8Array(5)), (byte) => letters[byte % letters.length]).join('');

/** Parses `a=b,c=d`. Throws Failure. */
export function pairsOf(flags: Flags, name: 'env' | 'set-image'): ReadonlyMap<string, string> {
  return new Map(
    flags.all(name).map((pair) => {
      const at = pair.indexOf('=');
      if (at < 0)
        throw new Failure(
          `error: invalid argument ${JSON.stringify(pair)} for "--${name}" flag: ${pair} must be formatted as key=value\nSee 'kubectl debug --help' for usage.`,
        );
      return [pair.slice(0, at), pair.slice(at + 1)];
    }),
  );
}

/** Builds the debug container from the flags. */
function containerOf({ flags }: Call, name: string): Container {
  const env = [...pairsOf(flags, 'env')].map(([key, value]) => ({ name: key, value }));
  const pull = flags.text('image-pull-policy', '');
  return {
    name,
    image: flags.text('image', ''),
    ...wordsOf(flags),
    ...(env.length > 0 && { env }),
    ...(pull !== '' && { imagePullPolicy: pull as NonNullable<Container['imagePullPolicy']> }),
    ...(flags.on('stdin') && { stdin: true }),
    ...(flags.on('tty') && { tty: true }),
    terminationMessagePolicy: 'File',
  };
}

function wordsOf(flags: Flags): Partial<Container> {
  const words = flags.rest ?? [];
  return words.length === 0 ? {} : { [flags.on('arguments-only') ? 'args' : 'command']: words };
}

function nameFor({ flags, terminal }: Call, pod: Pod): string {
  const given = flags.text('container', '');
  if (given !== '') return given;
  let name: string;
  do name = `debugger-${suffix()}`;
  while (containerNames(pod).includes(name));
  if (!flags.on('quiet')) terminal.out(`Defaulting debug container name to ${name}.\n`);
  return name;
}

/** Applies the partial container spec of --custom to the debug container. */
async function customized({ flags, terminal }: Call, pod: Pod, name: string, member: string): Promise<Pod> {
  const file = flags.text('custom', '');
  const type = typeNameOf('', 'v1', 'Pod');
  if (file === '' || type === undefined) return pod;
  const [custom] = yamlDocuments(
    await readBytes(terminal, file).catch(
      failedRead('must pass a container spec json file for custom profile: ', file),
    ),
    file,
  );
  if (!isJsonObject(custom)) throw new Failure(`error: ${file} does not contain a valid container spec`);
  if (['name', 'command', 'image', 'lifecycle', 'volumeDevices'].some((fixed) => custom[fixed] !== undefined))
    throw new Failure(
      'error: name, command, image, lifecycle and volume devices are not modifiable via custom profile',
    );
  try {
    const patch = { spec: { [member]: [{ ...custom, name }] } };
    return asTyped<Pod>(applyStrategicMergePatch(asJson(pod), patch, type));
  } catch (err) {
    throw new Failure(`error: ${errorMessage(err)}`);
  }
}

/** Returns the pod with an ephemeral debug container added. */
export async function withEphemeralContainer(call: Call, pod: Pod): Promise<DebugPod> {
  const { flags } = call;
  const name = nameFor(call, pod);
  const target = flags.text('target', '');
  const container: EphemeralContainer = {
    ...containerOf(call, name),
    ...(target !== '' && { targetContainerName: target }),
  };
  const before = pod.spec.ephemeralContainers ?? [];
  const whole = { ...pod, spec: { ...pod.spec, ephemeralContainers: [...before, container] } };
  const profiled = withProfile(whole, name, 'ephemeral', flags);
  return { pod: await customized(call, profiled, name, 'ephemeralContainers'), container: name };
}

/** Returns a pod in the node's host namespaces, with the node's file system at /host. */
export async function podOnNode(call: Call, node: Node): Promise<DebugPod> {
  const { flags, terminal } = call;
  const container = flags.text('container', 'debugger');
  const nodeName = node.metadata.name ?? '';
  const name = `node-debugger-${nodeName}-${suffix()}`;
  if (!flags.on('quiet'))
    terminal.out(`Creating debugging pod ${name} with container ${container} on node ${nodeName}.\n`);
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { 'app.kubernetes.io/managed-by': 'kubectl-debug' } },
    spec: {
      containers: [containerOf(call, container)],
      nodeName,
      restartPolicy: 'Never',
      tolerations: [{ operator: 'Exists' }],
    },
    status: {},
  };
  const profiled = withProfile(pod, container, 'node', flags);
  return { pod: await customized(call, profiled, container, 'containers'), container };
}

/** Implements --copy-to: returns a copy of the pod with different images or an extra container. */
export async function copyOf(call: Call, original: Pod): Promise<DebugPod> {
  const { flags } = call;
  const images = pairsOf(flags, 'set-image');
  const { namespace, annotations, labels } = original.metadata;
  const { ephemeralContainers: _, nodeName, ...spec } = original.spec;
  const copy: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: flags.text('copy-to', ''),
      ...(namespace !== undefined && { namespace }),
      ...(annotations !== undefined && { annotations }),
      ...(labels !== undefined && { labels }),
    },
    spec: {
      ...spec,
      ...(flags.has('share-processes') && { shareProcessNamespace: flags.on('share-processes') }),
      ...(flags.on('same-node') && nodeName !== undefined && { nodeName }),
      containers: spec.containers.map((container) => {
        const image = images.get(container.name) ?? images.get('*') ?? '';
        return image === '' ? container : { ...container, image };
      }),
    },
    status: {},
  };
  const wanted = flags.text('container', '');
  const alreadyExists = containerNames(copy).includes(wanted);
  if (!alreadyExists && flags.text('image', '') === '') {
    if (images.size > 0) return { pod: copy, container: undefined };
    throw new Failure('error: you must specify image when creating new container');
  }
  const name = alreadyExists ? wanted : nameFor(call, copy);
  const containers = alreadyExists
    ? copy.spec.containers.map((container) => (container.name === name ? changed(call, container) : container))
    : [...copy.spec.containers, containerOf(call, name)];
  const whole = { ...copy, spec: { ...copy.spec, containers } };
  const profiled = withProfile(whole, name, 'copy', flags);
  return { pod: await customized(call, profiled, name, 'containers'), container: name };
}

/** Updates an existing container. Fields without a flag keep their values. */
function changed(call: Call, container: Container): Container {
  const { image, terminationMessagePolicy: _, ...given } = containerOf(call, container.name);
  const { args, stdin: _stdin, tty: _tty, ...rest } = container;
  return {
    ...rest,
    ...(given.command === undefined && args !== undefined && { args }),
    ...given,
    ...(image !== '' && { image }),
  };
}
