import { at } from '../../../pkg/api/behavior.ts';
import { sleep } from '../../../pkg/base/clock.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { clock, ContractServer } from './server.ts';
import { protobufType, type WatchEvent, type WatchStream, type WireClient } from './wire-client.ts';

/** With KUBE_APISERVER_BIN, these tests check their own expectations against upstream's server. */
const apiserverProgram = process.env['KUBE_APISERVER_BIN'];
let server: ContractServer;
let client: WireClient;

const openSchema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
const inDefault = (prefix: string, resource: string): string => `${prefix}/namespaces/default/${resource}`;
const widgets = ['v1', 'v2'].map((version) => inDefault(`/apis/example.com/${version}`, 'widgets'));
const configMaps = inDefault('/api/v1', 'configmaps');

beforeAll(async () => {
  server = await ContractServer.start({ apiserverProgram });
  client = server.client('json');
  await client.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: 'widgets.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'widgets', kind: 'Widget' },
      versions: ['v1', 'v2'].map((name) => ({ name, served: true, storage: name === 'v1', schema: openSchema })),
    },
  });
  for (const path of widgets) while ((await client.get(path)).status !== 200) await sleep(clock, 20);
});
afterAll(() => server.stop());

interface Subject {
  /** The collection in each served version. The object is written through the first. */
  readonly collections: readonly string[];
  readonly object: JsonObject;
  readonly isCustom?: boolean;
}

const subjects: Readonly<Record<string, Subject>> = {
  ConfigMap: { collections: [configMaps], object: { data: { a: 'b' } } },
  Event: {
    collections: [inDefault('/api/v1', 'events'), inDefault('/apis/events.k8s.io/v1', 'events')],
    object: { involvedObject: { kind: 'Pod', namespace: 'default', name: 'a' }, reason: 'Test', message: 'text' },
  },
  HorizontalPodAutoscaler: {
    collections: ['v2', 'v1'].map((version) => inDefault(`/apis/autoscaling/${version}`, 'horizontalpodautoscalers')),
    object: { spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' }, maxReplicas: 2 } },
  },
  Widget: { collections: widgets, object: { apiVersion: 'example.com/v1', kind: 'Widget' }, isCustom: true },
};

const json = 'application/json';
const as = (type: string, kind: string, version: string): string => `${type};as=${kind};g=meta.k8s.io;v=${version}`;
const representations = [
  { accept: json, include: '' },
  { accept: protobufType, include: '' },
  ...['None', 'Metadata', 'Object'].map((include) => ({ accept: as(json, 'Table', 'v1'), include })),
  { accept: as(json, 'Table', 'v1beta1'), include: '' },
  { accept: as(json, 'PartialObjectMetadata', 'v1'), include: '' },
  { accept: as(json, 'PartialObjectMetadata', 'v1beta1'), include: '' },
  { accept: as(protobufType, 'PartialObjectMetadata', 'v1'), include: '' },
];
const byLabel = 'labelSelector=app%3Dweb';
const selectors = ['', byLabel, 'fieldSelector=metadata.name%3Dweb'];
const streamingList = 'sendInitialEvents=true&resourceVersionMatch=NotOlderThan';
const bookmarks = 'allowWatchBookmarks=true';
/** Where a watch starts, and what it gets before the first change. */
const starts = [
  { query: 'resourceVersion=CREATED', first: [] },
  { query: `${streamingList}&${bookmarks}`, first: ['ADDED', 'BOOKMARK'] },
  { query: streamingList, first: ['ADDED'] },
  { query: bookmarks, first: ['ADDED', 'BOOKMARK'] },
] as const;

interface Form {
  readonly collection: string;
  readonly accept: string;
  readonly include: string;
  readonly selector: string;
  readonly start: (typeof starts)[number];
  readonly isWebSocket: boolean;
}

function formsOf({ collections, isCustom = false }: Subject): readonly Form[] {
  const offered = representations.filter(({ accept }) => !isCustom || accept !== protobufType);
  return collections.flatMap((collection) =>
    offered.flatMap((representation) => [
      { collection, ...representation, selector: byLabel, start: starts[1], isWebSocket: true },
      ...selectors.flatMap((selector) =>
        starts.map((start) => ({ collection, ...representation, selector, start, isWebSocket: false })),
      ),
    ]),
  );
}

/** The object is annotated, leaves the label selector, and enters it again. Then it is deleted. */
const changes = [{ annotations: { a: 'b' } }, { labels: { app: 'other' } }, { labels: { app: 'web' } }];

const versionOf = (object: JsonObject): string => at(object, 'metadata', 'resourceVersion') as string;
const isInitialEnd = ({ object }: WatchEvent): boolean => JSON.stringify(object).includes('k8s.io/initial-events-end');

/** Returns an event as text, without the column definitions and ages, and with `version` as its resourceVersion. */
function shown(type: string, { columnDefinitions: _, ...object }: JsonObject, version = versionOf(object)): string {
  if (type === 'BOOKMARK') return type;
  const text = JSON.stringify(object).replace(/"resourceVersion":"\d+"/g, `"resourceVersion":"${version}"`);
  return `${type} ${text.replace(/"(\d+m)?\d+s"|"\d+m"/g, '"AGE"')}`;
}

/** `states` is what a GET in the same form has returned after the creation and after each change. */
function expectedEvents({ selector, start }: Form, states: readonly JsonObject[]): readonly string[] {
  const [created = {}, annotated = {}, outside = {}, inside = {}] = states;
  const leaving =
    selector === byLabel
      ? [shown('DELETED', annotated, versionOf(outside)), shown('ADDED', inside)]
      : [shown('MODIFIED', outside), shown('MODIFIED', inside)];
  const first = start.first.map((type) => shown(type, created));
  return [...first, shown('MODIFIED', annotated), ...leaving, shown('DELETED', inside, 'last')];
}

/** Opens the watches together on a new object, changes it, and checks what each of them gets. */
async function check({ collections: [home = ''], object }: Subject, forms: readonly Form[]): Promise<void> {
  const created = await client.create(home, { ...object, metadata: { name: 'web', labels: { app: 'web' } } });
  const states = new Map<string, JsonObject[]>();
  const keyOf = ({ collection, accept, include }: Form): string => [collection, accept, include].join();
  const record = async (): Promise<void> => {
    for (const [key, { collection, accept, include }] of new Map(forms.map((form) => [keyOf(form), form]))) {
      const reply = await client.get(`${collection}/web?includeObject=${include}`, { accept });
      states.set(key, [...(states.get(key) ?? []), reply.object]);
    }
  };
  // A connection carries 100 streams.
  const clients = Array.from({ length: Math.floor(forms.length / 50) }, () => server.client('json')).concat(client);
  const open: { form: Form; watch: WatchStream; events: WatchEvent[] }[] = [];
  try {
    for (const [index, form] of forms.entries()) {
      const start = form.start.query.replace('CREATED', versionOf(created.object));
      const path = `${form.collection}?watch=true&timeoutSeconds=90&includeObject=${form.include}&${form.selector}&${start}`;
      const own = clients[index % clients.length] ?? client;
      const watch = await (form.isWebSocket ? own.watchWebSocket(path, form.accept) : own.watch(path, form.accept));
      open.push({ form, watch, events: form.start.first.length === 0 ? [] : await watch.until(() => true) });
    }
    await record();
    for (const metadata of changes) {
      await client.patch(`${home}/web`, 'merge-patch', { metadata });
      await record();
    }
  } finally {
    await client.remove(`${home}/web`);
  }
  for (const { form, watch, events } of open) {
    let deletions = form.selector === byLabel ? 2 : 1;
    events.push(...(await watch.until(({ type }) => type === 'DELETED' && --deletions === 0)));
    watch.close();
    const got = events
      .filter((event) => event.type !== 'BOOKMARK' || isInitialEnd(event))
      .map((event) => shown(event.type, event.object, event === events.at(-1) ? 'last' : undefined));
    expect({ form, got }).toEqual({ form, got: expectedEvents(form, states.get(keyOf(form)) ?? []) });
    // Upstream shares encoded Tables between watchers, and so repeats the columns for some of them.
    if (apiserverProgram !== undefined && forms.length > 1) continue;
    const withColumns = events.filter((event) => Array.isArray(event.object['columnDefinitions']));
    expect(withColumns).toEqual(form.accept.includes('Table') ? [events[0]] : []);
  }
}

describe.each(Object.entries(subjects))('the watches of a %s agree with GET', (_kind, subject) => {
  test('when all forms are open at once', () => check(subject, formsOf(subject)));

  test('when each representation is watched alone', async () => {
    for (const form of formsOf(subject))
      if (form.selector === byLabel && form.start === starts[1] && !form.isWebSocket) await check(subject, [form]);
  });
});

test('a watch gets a bookmark shortly before its timeout', async () => {
  const { object: list } = await client.get(configMaps);
  await client.create(configMaps, { metadata: { name: 'unselected' } });
  const query = `watch=true&timeoutSeconds=5&${byLabel}&${bookmarks}&resourceVersion=${versionOf(list)}`;
  const event = await (await client.watch(`${configMaps}?${query}`)).next();
  expect(event?.type).toBe('BOOKMARK');
  expect(Number(versionOf(event?.object ?? {}))).toBeGreaterThan(Number(versionOf(list)));
  await client.remove(`${configMaps}/unselected`);
});

test.each([
  ['includeObject=All&timeoutSeconds=1', 400],
  ['continue=x&timeoutSeconds=1', 422],
  ['continue=x&timeoutSeconds=1&resourceVersion=1', 200],
  ['timeoutSeconds=-1', 200],
])('a Table watch with %s gets %d', async (query, status) => {
  const path = `${configMaps}?watch=true&labelSelector=absent&${query}`;
  expect((await client.get(path, { accept: as(json, 'Table', 'v1') })).status).toBe(status);
});
