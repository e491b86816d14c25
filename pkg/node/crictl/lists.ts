import type { Options } from '../../base/options.ts';
import { OptionError } from '../../base/options.ts';
import { sleep } from '../../base/clock.ts';
import type {
  Container,
  ContainerStats,
  Image,
  ListContainersResponse,
  ListContainerStatsResponse,
  ListImagesResponse,
  ListPodSandboxResponse,
  PodSandbox,
} from '../../generated/grpc/cri.ts';
import { podNameLabel, podNamespaceLabel } from '../../kubelet/contracts/labels.ts';
import { ago, formatObject, formatTable, protoJson, shortId, size } from './print.ts';
import type { RuntimeConnection } from './runtime.ts';

type Row = Container | PodSandbox;

const newestFirst = (a: Row, b: Row): number => Number(b.created_at) - Number(a.created_at);

/** CONTAINER_RUNNING is shown as Running, and SANDBOX_NOTREADY as NotReady. */
function stateWord(state = ''): string {
  const word = state.replace(/^[A-Z]+_/, '').toLowerCase();
  return word === 'notready' ? 'NotReady' : `${word.charAt(0).toUpperCase()}${word.slice(1)}`;
}

function pattern(options: Options, name: string): RegExp {
  try {
    return new RegExp(options.string(name));
  } catch {
    throw new OptionError(`--${name}: "${options.string(name)}" is not a regular expression`);
  }
}

/** Applies the --id, --label, --name, --namespace, --state, --latest and --last filters. */
export function choose<T extends Row>(items: readonly T[], options: Options, facts: (item: T) => Facts): readonly T[] {
  const [name, namespace] = [pattern(options, 'name'), pattern(options, 'namespace')];
  const wanted = options.string('state').toLowerCase();
  const chosen = items.filter((item) => {
    const fact = facts(item);
    return (
      (item.id ?? '').startsWith(options.string('id')) &&
      [...options.map('label')].every(([key, value]) => item.labels?.[key] === value) &&
      name.test(fact.name) &&
      namespace.test(fact.namespace) &&
      (wanted === '' || stateWord(item.state).toLowerCase() === wanted)
    );
  });
  const count = options.bool('latest') ? 1 : options.int('last');
  return [...chosen].sort(newestFirst).slice(0, count > 0 ? count : undefined);
}

interface Facts {
  readonly name: string;
  readonly namespace: string;
}

interface Listing<T> {
  /** The field name in JSON output. */
  readonly field: string;
  readonly items: readonly T[];
  readonly id: (item: T) => string;
  readonly titles: readonly string[];
  readonly cells: (item: T) => readonly string[];
}

function print<T>(options: Options, listing: Listing<T>): void {
  const format = options.string('output');
  if (!['table', 'json', 'yaml'].includes(format))
    throw new OptionError(`--output: "${format}" is not one of json, yaml, table`);
  const text =
    format !== 'table'
      ? formatObject({ [listing.field]: protoJson(listing.items) }, format)
      : options.bool('quiet')
        ? listing.items.map((item) => `${listing.id(item)}\n`).join('')
        : formatTable(listing.titles, listing.items.map(listing.cells));
  process.stdout.write(text);
}

export async function listContainers(options: Options, runtime: RuntimeConnection): Promise<void> {
  const { containers = [] } = await runtime.call<ListContainersResponse>('ListContainers');
  const everything = options.bool('all') || options.bool('latest') || options.int('last') > 0;
  const shown = containers.filter(
    (row) =>
      (everything || options.string('state') !== '' || row.state === 'CONTAINER_RUNNING') &&
      (row.pod_sandbox_id ?? '').startsWith(options.string('pod')) &&
      [row.image?.image, row.image?.user_specified_image, row.image_ref].some((one) =>
        one?.includes(options.string('image')),
      ),
  );
  const id = (text = ''): string => (options.bool('no-trunc') ? text : shortId(text));
  print(options, {
    field: 'containers',
    items: choose(shown, options, (row) => ({
      name: row.metadata?.name ?? '',
      namespace: row.labels?.[podNamespaceLabel] ?? '',
    })),
    id: (row) => row.id ?? '',
    titles: ['CONTAINER', 'IMAGE', 'CREATED', 'STATE', 'NAME', 'ATTEMPT', 'POD ID', 'POD', 'NAMESPACE'],
    cells: (row) => [
      id(row.id),
      /^sha256:/.test(row.image?.image ?? '') ? id(row.image?.image) : (row.image?.image ?? ''),
      ago(Number(row.created_at), runtime.clock.nowMs()),
      stateWord(row.state),
      row.metadata?.name ?? '',
      String(row.metadata?.attempt ?? 0),
      id(row.pod_sandbox_id),
      row.labels?.[podNameLabel] ?? '',
      row.labels?.[podNamespaceLabel] ?? '',
    ],
  });
}

export async function listPods(options: Options, runtime: RuntimeConnection): Promise<void> {
  const { items = [] } = await runtime.call<ListPodSandboxResponse>('ListPodSandbox');
  print(options, {
    field: 'items',
    items: choose(items, options, ({ metadata }) => ({
      name: metadata?.name ?? '',
      namespace: metadata?.namespace ?? '',
    })),
    id: (row) => row.id ?? '',
    titles: ['POD ID', 'CREATED', 'STATE', 'NAME', 'NAMESPACE', 'ATTEMPT', 'RUNTIME'],
    cells: (row) => [
      options.bool('no-trunc') ? (row.id ?? '') : shortId(row.id ?? ''),
      ago(Number(row.created_at), runtime.clock.nowMs()),
      stateWord(row.state),
      row.metadata?.name ?? '',
      row.metadata?.namespace ?? '',
      String(row.metadata?.attempt ?? 0),
      row.runtime_handler === undefined || row.runtime_handler === '' ? '(default)' : row.runtime_handler,
    ],
  });
}

/** Returns a [repository, tag] row for each name of an image. An untagged image has one row. */
export function imageNames({ repo_tags = [], repo_digests = [] }: Image): readonly (readonly [string, string])[] {
  if (repo_tags.length === 0) return [[repo_digests[0]?.split('@')[0] ?? '<none>', '<none>']];
  return repo_tags.map((name) => {
    const colon = name.lastIndexOf(':');
    return [name.slice(0, colon), name.slice(colon + 1)];
  });
}

export async function listImages(options: Options, runtime: RuntimeConnection): Promise<void> {
  const [wanted = ''] = options.args;
  const { images = [] } = await runtime.call<ListImagesResponse>('ListImages', {
    filter: { image: { image: wanted } },
  });
  const digests = options.bool('digests');
  const sorted = [...images].sort((a, b) => (imageNames(a)[0]?.[0] ?? '').localeCompare(imageNames(b)[0]?.[0] ?? ''));
  const shown = (text = ''): string => (options.bool('no-trunc') ? text : shortId(text));
  if (options.string('output') !== 'table' || options.bool('quiet')) {
    print(options, { field: 'images', items: sorted, id: (row) => row.id ?? '', titles: [], cells: () => [] });
    return;
  }
  print(options, {
    field: 'images',
    items: sorted.flatMap((image) => imageNames(image).map((name) => ({ image, name }))),
    id: ({ image }) => image.id ?? '',
    titles: ['IMAGE', 'TAG', ...(digests ? ['DIGEST'] : []), 'IMAGE ID', 'SIZE'],
    cells: ({ image, name }) => [
      ...name,
      ...(digests ? [shown(image.repo_digests?.[0]?.split('@')[1] ?? '<none>')] : []),
      shown(image.id),
      size(Number(image.size)),
    ],
  });
}

/** Returns a container's CPU usage between two samples, in percent of one CPU. */
export function cpuPercent(before: ContainerStats | undefined, after: ContainerStats): number {
  const used = (row?: ContainerStats): number => Number(row?.cpu?.usage_core_nano_seconds?.value ?? 0);
  const elapsed = Number(after.cpu?.timestamp ?? 0) - Number(before?.cpu?.timestamp ?? 0);
  return before === undefined || elapsed <= 0 ? 0 : ((used(after) - used(before)) / elapsed) * 100;
}

export async function listStats(options: Options, runtime: RuntimeConnection): Promise<void> {
  const filter = { id: options.string('id'), pod_sandbox_id: options.string('pod') };
  const request = { filter: { ...filter, label_selector: Object.fromEntries(options.map('label')) } };
  const check = async (): Promise<readonly ContainerStats[]> =>
    (await runtime.call<ListContainerStatsResponse>('ListContainerStats', request)).stats ?? [];
  const before = new Map<string | undefined, ContainerStats>();
  if (options.string('output') === 'table') {
    for (const row of await check()) before.set(row.attributes?.id, row);
    await sleep(runtime.clock, options.int('seconds') * 1000);
  }
  const { containers = [] } = await runtime.call<ListContainersResponse>('ListContainers');
  const running = new Set(containers.filter(({ state }) => state === 'CONTAINER_RUNNING').map(({ id }) => id));
  const rows = (await check()).filter(({ attributes }) => options.bool('all') || running.has(attributes?.id));
  const bytes = (field?: { readonly value?: unknown }): string => size(Number(field?.value ?? 0));
  const format = options.string('output');
  process.stdout.write(
    format !== 'table'
      ? formatObject({ stats: protoJson(rows) }, format)
      : formatTable(
          ['CONTAINER', 'NAME', 'CPU %', 'MEM', 'DISK', 'INODES'],
          rows.map((row) => [
            shortId(row.attributes?.id ?? ''),
            row.attributes?.metadata?.name ?? '',
            cpuPercent(before.get(row.attributes?.id), row).toFixed(2),
            bytes(row.memory?.working_set_bytes),
            bytes(row.writable_layer?.used_bytes),
            String(row.writable_layer?.inodes_used?.value ?? 0),
          ]),
        ),
  );
}
