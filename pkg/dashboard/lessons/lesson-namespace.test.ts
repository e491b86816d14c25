import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { beginLesson, hasArrived } from './start-lesson.ts';
import { findOwnWork, leaveLesson } from './clean-up-lesson.ts';
import type { Kubectl } from './lesson-kubectl.ts';
import type { Lesson } from './lesson.ts';
import { ClusterState } from '../../recording/history/cluster-state.ts';
import { modelOf } from '../../diagnosis/model/model.ts';
import { lessons, lessonsOn } from './lessons.ts';
import { Classroom } from './testing/lesson-cluster.ts';

const lessonOf = (id: string): Lesson => lessons.find((lesson) => lesson.id === id) as Lesson;
const lesson = lessonOf('wrong-selector');

let room: Classroom;
let kubectl: Kubectl;
beforeAll(async () => {
  room = await Classroom.open(1);
  kubectl = room.kubectl(lesson);
});
afterAll(() => room.learner.plane.stop());

const specs = async (): Promise<string> =>
  (
    await kubectl([
      'get',
      'deployments,services',
      '-o',
      'jsonpath={range .items[*]}{.metadata.name}{.spec.selector}{end}',
    ])
  ).out;

test('only what somebody made or changed is their own work, and a second beginning undoes it', async () => {
  await beginLesson(lesson, kubectl);
  await room.learner.plane.advance(60_000);
  expect(await findOwnWork(lesson, kubectl)).toEqual([]);
  const before = await specs();
  await kubectl(['set', 'selector', 'service', 'cart', 'app=cart']);
  await kubectl(['create', 'configmap', 'mine']);
  await kubectl(['scale', 'deployment', 'cart', '--replicas=5']);
  await room.learner.plane.advance(60_000);
  expect([...(await findOwnWork(lesson, kubectl))].sort()).toEqual([
    'configmap/mine',
    'deployment/cart',
    'service/cart',
  ]);
  const failingLists: Kubectl = async (words, input) =>
    words.includes('--show-managed-fields')
      ? { code: 1, out: '', err: 'Error from server (InternalError): etcdserver: request timed out\n' }
      : kubectl(words, input);
  await expect(findOwnWork(lesson, failingLists)).rejects.toThrow('request timed out');
  await beginLesson(lesson, kubectl);
  expect(await specs()).toBe(before);
  expect(await findOwnWork(lesson, kubectl)).toEqual([]);
  await leaveLesson(lesson, kubectl);
});

test('a namespace that no lesson made is left alone', async () => {
  await kubectl(['create', 'namespace', 'lesson-wrong-selector']);
  await expect(beginLesson(lesson, kubectl)).rejects.toMatchObject({ code: 'taken' });
  await expect(leaveLesson(lesson, kubectl)).rejects.toMatchObject({ code: 'taken' });
  expect((await kubectl(['get', 'namespace', 'lesson-wrong-selector', '-o', 'name'])).code).toBe(0);
  await kubectl(['delete', 'namespace', 'lesson-wrong-selector']);
});

test('a lesson that needs two nodes says so, and makes nothing', async () => {
  const drain = lessonOf('drain');
  await expect(beginLesson(drain, room.kubectl(drain))).rejects.toMatchObject({ code: 'noNode' });
  expect((await kubectl(['get', 'namespace', 'lesson-drain'])).err).toMatch(/not found/);
});

test('whoever may not make namespaces reads why', async () => {
  const refusing: Kubectl = (words, input) => kubectl([...words, '--as=jane'], input);
  await expect(beginLesson(lesson, refusing)).rejects.toMatchObject({
    code: 'refused',
    text: { ko: expect.stringMatching(/User "jane" cannot get resource "namespaces"/) },
  });
});

test('lessons on machines are offered where there are some', () => {
  const named = (name: string) => ({ apiVersion: 'v1', kind: 'Any', metadata: { name }, spec: { containers: [] } });
  const worldOf = (...nodes: readonly string[]) =>
    new ClusterState([
      ...nodes.map((name) => [`nodes//${name}`, named(name)] as const),
      ['pods/kube-system/kube-scheduler-m-k8s', named('kube-scheduler-m-k8s')],
    ]);
  expect(lessonsOn(modelOf(worldOf('m-k8s', 'w1-k8s')))).toEqual(lessons);
  for (const others of [['node-1'], ['m-k8s', 'm2-k8s', 'm3-k8s']])
    expect(lessonsOn(modelOf(worldOf(...others))).some(({ topic }) => topic === 'machines')).toBe(false);
});

test('a check waits until the page has heard of the setup', () => {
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
  const begun = { namespace: '', node: '', made: [object('a', '5'), object('b', '6')] };
  const kinds = new Set(['Pod']);
  expect(hasArrived(begun, [change(3, 'b'), change(5, 'a')], kinds)).toBe(false);
  expect(hasArrived(begun, [change(5, 'a'), change(9, 'b')], kinds)).toBe(true);
  expect(hasArrived(begun, [], new Set())).toBe(true);
});
