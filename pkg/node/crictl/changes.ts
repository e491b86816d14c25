import { isCriError } from '../../cri/client/cri-error.ts';
import { type Options, OptionError } from '../../base/options.ts';
import type {
  ImageStatusResponse,
  ListContainersResponse,
  ListImagesResponse,
  ListPodSandboxResponse,
  PullImageResponse,
} from '../../generated/grpc/cri.ts';
import { needArguments } from './inspect.ts';
import type { RuntimeConnection } from './runtime.ts';

/** Continues after a failure, so that one bad name does not block the others, and throws at the end. */
async function forEach(names: readonly string[], change: (name: string) => Promise<string>): Promise<void> {
  const failures: string[] = [];
  for (const name of names)
    try {
      process.stdout.write(`${await change(name)}\n`);
    } catch (err) {
      if (isCriError(err, 'unavailable')) throw err;
      failures.push(`${name}: ${(err as Error).message}`);
    }
  if (failures.length > 0) throw new Error(failures.join('\n'));
}

export function startContainers(options: Options, runtime: RuntimeConnection): Promise<void> {
  return forEach(needArguments(options, 'container ID'), async (id) => {
    await runtime.call('StartContainer', { container_id: id });
    return id;
  });
}

export function stopContainers(options: Options, runtime: RuntimeConnection): Promise<void> {
  return forEach(needArguments(options, 'container ID'), async (id) => {
    await runtime.call('StopContainer', { container_id: id, timeout: options.int('timeout') });
    return id;
  });
}

export async function removeContainers(options: Options, runtime: RuntimeConnection): Promise<void> {
  const { containers = [] } = await runtime.call<ListContainersResponse>('ListContainers');
  const ids = options.bool('all') ? containers.map(({ id = '' }) => id) : needArguments(options, 'container ID');
  await forEach(ids, async (id) => {
    const running = containers.some((row) => row.id?.startsWith(id) === true && row.state === 'CONTAINER_RUNNING');
    if (running && !options.bool('force')) throw new Error('is running; stop it first, or add --force');
    if (running) await runtime.call('StopContainer', { container_id: id, timeout: 0 });
    await runtime.call('RemoveContainer', { container_id: id });
    return id;
  });
}

export function stopPods(options: Options, runtime: RuntimeConnection): Promise<void> {
  return forEach(needArguments(options, 'pod ID'), async (id) => {
    await runtime.call('StopPodSandbox', { pod_sandbox_id: id });
    return `Stopped sandbox ${id}`;
  });
}

export async function removePods(options: Options, runtime: RuntimeConnection): Promise<void> {
  const { items = [] } = await runtime.call<ListPodSandboxResponse>('ListPodSandbox');
  const ids = options.bool('all') ? items.map(({ id = '' }) => id) : needArguments(options, 'pod ID');
  await forEach(ids, async (id) => {
    const ready = items.some((row) => row.id?.startsWith(id) === true && row.state === 'SANDBOX_READY');
    if (ready && !options.bool('force')) throw new Error('is ready; stop it first, or add --force');
    if (ready) await runtime.call('StopPodSandbox', { pod_sandbox_id: id });
    await runtime.call('RemovePodSandbox', { pod_sandbox_id: id });
    return `Removed sandbox ${id}`;
  });
}

export async function removeImages(options: Options, runtime: RuntimeConnection): Promise<void> {
  let names = options.args;
  if (options.bool('all') || options.bool('prune')) {
    const { images = [] } = await runtime.call<ListImagesResponse>('ListImages');
    const { containers = [] } = await runtime.call<ListContainersResponse>('ListContainers');
    const used = new Set(containers.flatMap((row) => [row.image_ref, row.image?.image]));
    const isUsed = ({ id, repo_tags = [], repo_digests = [] }: (typeof images)[number]): boolean =>
      [id, ...repo_tags, ...repo_digests].some((name) => used.has(name));
    names = images
      .filter((image) => options.bool('all') || (!isUsed(image) && image.pinned !== true))
      .map(({ id = '' }) => id);
  } else needArguments(options, 'image name or ID, or --prune');
  await forEach(names, async (name) => {
    const { image } = await runtime.call<ImageStatusResponse>('ImageStatus', { image: { image: name } });
    if (image === undefined || image === null) throw new Error('no such image');
    await runtime.call('RemoveImage', { image: { image: image.id } });
    const tags = image.repo_tags?.length ? image.repo_tags : [image.id ?? name];
    return tags.map((tag) => `Deleted: ${tag}`).join('\n');
  });
}

export async function pullImage(options: Options, runtime: RuntimeConnection): Promise<void> {
  const [image, ...more] = needArguments(options, 'image name');
  if (more.length > 0) throw new OptionError(`expected one image, got extra arguments "${more.join(' ')}"`);
  const [username = '', ...password] = options.string('creds').split(':');
  const auth = options.has('auth')
    ? { auth: options.string('auth') }
    : options.has('creds')
      ? { username, password: password.join(':') }
      : undefined;
  const response = await runtime.call<PullImageResponse>('PullImage', { image: { image }, ...(auth && { auth }) });
  process.stdout.write(`Image is up to date for ${response.image_ref}\n`);
}
