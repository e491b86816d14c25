import { VirtualClock } from '../../base/clock.ts';
import { ApiClient } from '../../client/api-client.ts';
import type { ControllerRevision } from '../../generated/types/apps-v1.ts';
import type { PodTemplateSpec } from '../../generated/types/core-v1.ts';
import { isUnsorted, sameRevision, sortedText, templatePatch } from './revision-data.ts';
import { ensureRevision, expiredRevisions } from './revisions.ts';

const template = {
  spec: { containers: [{ name: 'c', image: 'i', env: [{ name: 'RULE', value: 'a<b && c>d' }] }] },
  metadata: { labels: { app: 'x', 9: 'nine', 10: 'ten', ü: 'u' } },
} as unknown as PodTemplateSpec;
const data =
  '{"spec":{"template":{"$patch":"replace","metadata":{"labels":{"10":"ten","9":"nine","app":"x","ü":"u"}},' +
  '"spec":{"containers":[{"env":[{"name":"RULE","value":"a\\u003cb \\u0026\\u0026 c\\u003ed"}],"image":"i","name":"c"}]}}}}';

/** Returns a client that records its requests as text and echoes each body. */
function recorded(): { readonly client: ApiClient; readonly sent: string[] } {
  const sent: string[] = [];
  const send = async ({
    method,
    path,
    body = '{}',
  }: {
    readonly method: string;
    readonly path: string;
    readonly body?: string | undefined;
  }): Promise<never> => {
    sent.push(`${method} ${path.slice(path.lastIndexOf('/') + 1)} ${body}`);
    return {
      status: 200,
      header: () => 'application/json',
      body: (async function* response() {
        yield body;
      })(),
    } as never;
  };
  return {
    client: new ApiClient(
      { server: 'http://x' },
      { send, close: () => undefined },
      { token: () => undefined },
      { clock: new VirtualClock() },
    ),
    sent,
  };
}

const owner = { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { namespace: 'n', name: 'd', uid: 'u' } };
const request = { owner, template, labels: {}, hashLabel: 'controller-revision-hash', collisionCount: undefined };
const { signal } = new AbortController();

test('the data of a revision is sent with keys sorted by bytes at every level, including keys that look like numbers', async () => {
  expect(sortedText(templatePatch(template))).toBe(data);
  const { client, sent } = recorded();
  const made = (await ensureRevision(client, { ...request, revisions: [] }, signal)) as ControllerRevision;
  expect(sent).toHaveLength(1);
  expect(sent[0]).toContain(`"data":${data}`);
  await ensureRevision(
    client,
    { ...request, revisions: [made, { ...made, metadata: { name: 'other' }, data: {}, revision: 2 }] },
    signal,
  );
  expect(sent[1]).toMatch(/^PUT d-/);
  expect(sent[1]).toContain(`"data":${data}`);
  expect(sent[1]).toContain('"revision":3');
});

test('a revision that an earlier version wrote with unsorted keys is recognised and recreated sorted under the same name', async () => {
  const old = {
    apiVersion: 'apps/v1',
    kind: 'ControllerRevision',
    metadata: {
      namespace: 'n',
      name: 'd-old',
      uid: 'r',
      labels: { 'controller-revision-hash': 'old' },
      resourceVersion: '7',
    },
    data: { spec: { template: { ...template, $patch: 'replace' } } },
    revision: 4,
  } as unknown as ControllerRevision;
  expect([isUnsorted(old), sameRevision(old, templatePatch(template))]).toEqual([true, true]);
  const { client, sent } = recorded();
  expect(await ensureRevision(client, { ...request, revisions: [old] }, signal)).toMatchObject({
    metadata: { name: 'd-old', labels: { 'controller-revision-hash': 'old' } },
    revision: 4,
  });
  expect(sent.map((text) => text.split(' ')[0])).toEqual(['DELETE', 'POST']);
  expect(sent[1]).toContain(`"data":${data}`);
  expect(sent[1]).not.toContain('resourceVersion');
});

test('an absent field and a null field are equal in a template', () => {
  const revision = {
    data: {
      spec: {
        template: {
          $patch: 'replace',
          metadata: { creationTimestamp: null, labels: template.metadata?.labels },
          spec: template.spec,
        },
      },
    },
  } as unknown as ControllerRevision;
  expect(sameRevision(revision, templatePatch(template))).toBe(true);
});

test('a negative history limit keeps all revisions', () => {
  const revisions = [1, 2].map((revision) => ({ metadata: { name: `r${revision}` }, revision }) as ControllerRevision);
  expect([-1, 0, 1].map((limit) => expiredRevisions(revisions, new Set(), limit).length)).toEqual([0, 2, 1]);
});
