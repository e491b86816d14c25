import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { startLesson, isSetupObserved, resumeLesson } from '../../../pkg/tools/dashboard/lessons/start-lesson.ts';
import { findUserChanges, cleanUpLesson } from '../../../pkg/tools/dashboard/lessons/clean-up-lesson.ts';
import type { Kubectl } from '../../../pkg/tools/dashboard/lessons/lesson-kubectl.ts';
import type { Lesson } from '../../../pkg/tools/dashboard/lessons/lesson.ts';
import { ClusterState } from '../../../pkg/tools/history/cluster-state.ts';
import { modelOf } from '../../../pkg/tools/diagnosis/model/model.ts';
import { lessons, lessonsOn } from '../../../pkg/tools/dashboard/lessons/lessons.ts';
import { LessonCluster } from '../../../pkg/tools/dashboard/lessons/testing/lesson-cluster.ts';

const lessonOf = (id: string): Lesson => lessons.find((lesson) => lesson.id === id) as Lesson;
const lesson = lessonOf('wrong-selector');

let fixture: LessonCluster;
let kubectl: Kubectl;
beforeAll(async () => {
  fixture = await LessonCluster.open(1);
  kubectl = fixture.kubectl(lesson);
});
afterAll(() => fixture.cluster.plane.stop());

const specs = async (): Promise<string> =>
  (
    await kubectl([
      'get',
      'deployments,services',
      '-o',
      'jsonpath={range .items[*]}{.metadata.name}{.spec.selector}{end}',
    ])
  ).out;

test("lists the user's changes, and a restart undoes them", async () => {
  await startLesson(lesson, kubectl);
  await fixture.cluster.plane.advance(60_000);
  expect(await findUserChanges(lesson, kubectl)).toEqual([]);
  const before = await specs();
  await kubectl(['set', 'selector', 'service', 'cart', 'app=cart']);
  await kubectl(['create', 'configmap', 'mine']);
  await kubectl(['scale', 'deployment', 'cart', '--replicas=5']);
  await fixture.cluster.plane.advance(60_000);
  expect([...(await findUserChanges(lesson, kubectl))].sort()).toEqual([
    'configmap/mine',
    'deployment/cart',
    'service/cart',
  ]);
  const failingLists: Kubectl = async (args, input) =>
    args.includes('--show-managed-fields')
      ? { code: 1, out: '', err: 'Error from server (InternalError): etcdserver: request timed out\n' }
      : kubectl(args, input);
  await expect(findUserChanges(lesson, failingLists)).rejects.toThrow('request timed out');
  await startLesson(lesson, kubectl);
  expect(await specs()).toBe(before);
  expect(await findUserChanges(lesson, kubectl)).toEqual([]);
  await cleanUpLesson(lesson, kubectl);
});

test('leaves a namespace alone that no lesson created', async () => {
  await kubectl(['create', 'namespace', 'lesson-wrong-selector']);
  await expect(startLesson(lesson, kubectl)).rejects.toMatchObject({ code: 'taken' });
  await expect(cleanUpLesson(lesson, kubectl)).rejects.toMatchObject({ code: 'taken' });
  expect((await kubectl(['get', 'namespace', 'lesson-wrong-selector', '-o', 'name'])).code).toBe(0);
  await kubectl(['delete', 'namespace', 'lesson-wrong-selector']);
});

test('creates nothing if the cluster has too few nodes', async () => {
  const drain = lessonOf('drain');
  await expect(startLesson(drain, fixture.kubectl(drain))).rejects.toMatchObject({ code: 'noNode' });
  expect((await kubectl(['get', 'namespace', 'lesson-drain'])).err).toMatch(/not found/);
});

test('reports missing permissions', async () => {
  const refusing: Kubectl = (args, input) => kubectl([...args, '--as=jane'], input);
  await expect(startLesson(lesson, refusing)).rejects.toMatchObject({
    code: 'refused',
    text: { ko: expect.stringMatching(/User "jane" cannot get resource "namespaces"/) },
  });
});

test('offers the administration lessons only where nodes have shells', () => {
  const named = (name: string) => ({ apiVersion: 'v1', kind: 'Any', metadata: { name }, spec: { containers: [] } });
  const worldOf = (...nodes: readonly string[]) =>
    new ClusterState([
      ...nodes.map((name) => [`nodes//${name}`, named(name)] as const),
      ['pods/kube-system/kube-scheduler-m-k8s', named('kube-scheduler-m-k8s')],
    ]);
  expect(lessonsOn(modelOf(worldOf('m-k8s', 'w1-k8s')))).toEqual(lessons);
  for (const others of [['node-1'], ['m-k8s', 'm2-k8s', 'm3-k8s']])
    expect(lessonsOn(modelOf(worldOf(...others))).some(({ topic }) => topic === 'nodes')).toBe(false);
});

test('waits until the watches have seen the setup', () => {
  const object = (uid: string, resourceVersion: string) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: uid, uid, resourceVersion },
  });
  const change = (revision: number, uid: string) => ({
    revision,
    at: 0,
    id: uid,
    verb: 'update' as const,
    after: object(uid, String(revision)),
    author: { role: 'person' as const, name: '' },
  });
  const started = { namespace: '', node: '', created: [object('a', '5'), object('b', '6')] };
  const kinds = new Set(['Pod']);
  expect(isSetupObserved(started, [change(3, 'b'), change(5, 'a')], kinds)).toBe(false);
  expect(isSetupObserved(started, [change(5, 'a'), change(9, 'b')], kinds)).toBe(true);
  expect(isSetupObserved(started, [], new Set())).toBe(true);
});

test('does not resume a lesson whose setup was interrupted', async () => {
  const closedTab: Kubectl = (args, input) =>
    input?.includes('kind: Deployment') === true ? new Promise(() => interrupted()) : kubectl(args, input);
  let interrupted = (): void => undefined;
  await new Promise<void>((resolve) => {
    interrupted = resolve;
    void startLesson(lesson, closedTab);
  });
  expect(await resumeLesson(lesson, kubectl)).toBeUndefined();
  await startLesson(lesson, kubectl);
  expect(await resumeLesson(lesson, kubectl)).toMatchObject({ namespace: 'lesson-wrong-selector' });
  await cleanUpLesson(lesson, kubectl);
});
