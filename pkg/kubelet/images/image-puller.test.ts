import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { criError } from '../../cri/client/cri-error.ts';
import type { CallOptions } from '../../cri/client/cri-channel.ts';
import type { Image, ImageSpec } from '../../cri/client/messages.ts';
import type { AuthConfig } from '../../generated/grpc/cri.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { PodEvents } from '../contracts/events.ts';
import { ImagePuller } from './image-puller.ts';
import { PullRecords } from './pull-records.ts';
import type { PullCredential } from './pull-secrets.ts';

const waiting = { signal: new AbortController().signal };

test('events report the progress of a long pull', async () => {
  const clock = new VirtualClock();
  const messages: string[] = [];
  const events = new PodEvents(clock);
  events.connect({ record: (_object, { message }) => void messages.push(message) });
  let finish: (ref: string) => void = () => undefined;
  let current = 0;
  const puller = new ImagePuller(
    {
      clock,
      events,
      cri: {
        imageStatus: () => Promise.resolve(undefined),
        pullImage: () =>
          new Promise<string>((resolve) => {
            finish = resolve;
          }),
      },
      pulls: { progress: () => Promise.resolve({ current: (current += 4e6), total: 40e6 }) },
    },
    { parallelMax: 1 },
  );
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    status: {},
    metadata: { name: 'web', uid: 'u' },
    spec: { containers: [{ name: 'app', image: 'big:1' }] },
  };
  const sandbox = {
    metadata: { name: 'web', uid: 'u', namespace: 'd' },
    log_directory: '',
    labels: {},
    annotations: {},
  };
  const pulled = puller.ensure(
    pod,
    { name: 'app', image: 'big:1' },
    [],
    {
      ...sandbox,
      linux: { cgroup_parent: '', security_context: {} },
    },
    waiting,
  );
  const wait = async (ms: number): Promise<void> => {
    await new Promise(setImmediate);
    clock.advance(ms);
    await new Promise(setImmediate);
  };
  await wait(15_000);
  await wait(15_000);
  finish('sha256:1');
  await pulled;
  await wait(60_000);
  expect(messages).toEqual([
    'Pulling image "big:1"',
    'Pulling image "big:1": 4.0 of 40.0 MB',
    'Pulling image "big:1": 8.0 of 40.0 MB',
    expect.stringContaining('Successfully pulled image "big:1" in 30s'),
  ]);
});

test('a cached private image is pulled again for a pod with other credentials, and denied without any', async () => {
  const clock = new VirtualClock();
  const directory = temporaryDirectory('image-puller-');
  const requested: (string | undefined)[] = [];
  let there: Image | undefined;
  const puller = new ImagePuller(
    {
      clock,
      events: new PodEvents(clock),
      records: new PullRecords(
        directory,
        { policy: 'NeverVerifyPreloadedImages', allowed: [] },
        { clock, logger: silentLogger },
      ),
      cri: {
        imageStatus: () => Promise.resolve(there),
        pullImage: (_image, auth?: AuthConfig) => {
          requested.push(auth?.password);
          if (auth?.password === 'unsigned') return Promise.reject(criError(2, 'SignatureValidationFailed: no key'));
          if (auth?.password !== 'right') return Promise.reject(criError(2, 'denied'));
          there = { id: 'sha256:1', tags: [], digests: [], username: '', sizeBytes: 1 } as unknown as Image;
          return Promise.resolve('sha256:1');
        },
      },
    },
    { parallelMax: 1 },
  );
  const start = (uid: string, password?: string, imagePullPolicy = 'IfNotPresent'): Promise<string> => {
    const app = { name: 'app', image: 'private.example/app:1', imagePullPolicy } as const;
    const pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      status: {},
      metadata: { name: uid, uid },
      spec: { containers: [app] },
    } as Pod;
    const secret = { uid, namespace: uid, name: 'pull' };
    const own: readonly PullCredential[] =
      password === undefined ? [] : [{ auth: { username: 'u', password }, secret }];
    return puller.ensure(pod, app as Pod['spec']['containers'][number], own, {} as never, waiting).then(
      ({ ref }) => ref,
      ({ code, message }: { readonly code: string; readonly message: string }) => `${code}: ${message}`,
    );
  };
  expect(await start('first', 'right')).toBe('sha256:1');
  expect(await start('second', 'right')).toBe('sha256:1');
  expect(requested).toEqual(['right']);
  expect(await start('stranger')).toBe('ErrImagePull: denied');
  expect(await start('guesser', 'wrong')).toBe('ErrImagePull: denied');
  expect(await start('careless', 'unsigned')).toBe(
    'SignatureValidationFailed: image pull failed for private.example/app:1 because the signature validation failed: no key',
  );
  expect(await start('offline', undefined, 'Never')).toMatch('ErrImageNeverPull');
});

test('a pull is cancelled when no pod waits for it, which frees its slot', async () => {
  const clock = new VirtualClock();
  const cancelled: string[] = [];
  const cri = {
    imageStatus: () => Promise.resolve(undefined),
    pullImage: ({ image }: ImageSpec, _auth?: AuthConfig, _sandbox?: unknown, { signal }: CallOptions = {}) =>
      image.includes('small')
        ? Promise.resolve('sha256:1')
        : new Promise<string>((_, reject) => {
            signal?.addEventListener('abort', () => {
              cancelled.push(image);
              reject(criError(1, 'cancelled'));
            });
          }),
  };
  const puller = new ImagePuller({ clock, events: new PodEvents(clock), cri }, { parallelMax: 1 });
  const request = async (uid: string, image: string, { signal }: AbortController): Promise<string> => {
    const pod = { apiVersion: 'v1', kind: 'Pod', status: {}, metadata: { uid }, spec: { containers: [] } } as Pod;
    return puller.ensure(pod, { name: 'app', image }, [], {} as never, { signal }).then(
      ({ ref }) => ref,
      (err: unknown) => (err as Error).message,
    );
  };
  const [first, second, third] = [new AbortController(), new AbortController(), new AbortController()];
  const responses = [request('1', 'large:1', first), request('2', 'large:1', second), request('3', 'small:1', third)];
  await new Promise(setImmediate);
  first.abort(new Error('the first leaves'));
  expect([await responses[0], cancelled]).toEqual(['the first leaves', []]);
  second.abort(new Error('the second leaves'));
  expect(await Promise.all(responses)).toEqual(['the first leaves', 'the second leaves', 'sha256:1']);
  expect(cancelled).toEqual(['docker.io/library/large:1']);
});

describe('a private image', () => {
  const directory = temporaryDirectory('image-puller-');

  /** `pull` simulates the registry, and calls `store` to put the image on the node. */
  function nodeWith(
    pull: (auth: AuthConfig | undefined, store: () => string) => string,
  ): (uid: string, ...auths: readonly AuthConfig[]) => Promise<string> {
    const clock = new VirtualClock();
    const rules = { policy: 'NeverVerifyPreloadedImages', allowed: [] };
    const records = new PullRecords(mkdtempSync(path.join(directory, 'node')), rules, { clock, logger: silentLogger });
    let there: Image | undefined;
    const cri = {
      imageStatus: () => Promise.resolve(there),
      pullImage: (_image: ImageSpec, auth?: AuthConfig) =>
        Promise.resolve().then(() => pull(auth, () => (there = { id: 'sha256:1' } as Image).id)),
    };
    const puller = new ImagePuller({ clock, events: new PodEvents(clock), records, cri }, { parallelMax: 1 });
    return (uid, ...auths) => {
      const pod = { metadata: { uid }, spec: { containers: [] } } as unknown as Pod;
      const credentials = auths.map((auth) => ({ auth, secret: { uid, namespace: uid, name: 'pull' } }));
      return puller
        .ensure(pod, { name: 'app', image: 'private.example/app:1' }, credentials, {} as never, waiting)
        .then(
          ({ ref }) => ref,
          (err: unknown) => (err as Error).message,
        );
    };
  }

  test('that was pulled with one identity token is not given to a pod with another', async () => {
    const start = nodeWith((auth, store) => {
      if (auth?.identity_token !== 'right') throw criError(2, 'denied');
      return store();
    });
    expect(await start('first', { identity_token: 'right' })).toBe('sha256:1');
    expect(await start('second', { identity_token: 'wrong' })).toBe('denied');
  });

  test('that a failed pull left on the node does not count as preloaded', async () => {
    const start = nodeWith((auth, store) => {
      if (auth !== undefined) store();
      throw criError(2, auth === undefined ? 'denied' : 'connection closed');
    });
    expect(await start('first', { username: 'u', password: 'p' })).toBe('connection closed');
    expect(await start('second')).toBe('denied');
  });

  test('that cannot be pulled reports the error of every credential', async () => {
    const start = nodeWith((auth) => {
      throw criError(2, `${auth?.username} is denied`);
    });
    expect(await start('first', { username: 'a' }, { username: 'b' })).toBe('[a is denied, b is denied]');
  });
});

test("a pod can name a node's image by its ID", async () => {
  const clock = new VirtualClock();
  const id = `sha256:${'a'.repeat(64)}`;
  const imageStatus = jest.fn(() => Promise.resolve(undefined));
  const cri = { imageStatus, pullImage: () => Promise.reject(new Error('not pulled')) };
  const puller = new ImagePuller({ clock, events: new PodEvents(clock), cri }, { parallelMax: 1 });
  const container = { name: 'app', image: id, imagePullPolicy: 'Never' } as const;
  const pod = { metadata: { name: 'web', uid: 'u' }, spec: { containers: [container] } } as unknown as Pod;
  await expect(puller.ensure(pod, container, [], {} as never, waiting)).rejects.toThrow('is not present');
  expect(imageStatus).toHaveBeenCalledWith(id);
});
