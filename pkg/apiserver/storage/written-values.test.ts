import type { JsonObject } from '../../base/json.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { storageResource } from '../contracts/stored-resources.ts';
import { must } from '../../base/assert.ts';
import { createValueCodec } from './value-codec.ts';
import { decodingWritesOnce } from './written-values.ts';

const pods = must(storageResource('', 'pods', defaultKubernetesVersion), 'pods are stored');
const object = (name: string): JsonObject => ({ kind: 'Pod', apiVersion: 'v1', metadata: { name } });

test('a written value is decoded for the first reader, and reused for the second', () => {
  const codec = decodingWritesOnce(createValueCodec('application/json'));
  const value = codec.encode(pods, '/a', object('a'));
  const [response, event, other] = [1, 2, 3].map(() => codec.decode(pods, '/a', Buffer.from(value)));
  expect(response).toEqual(object('a'));
  expect(event).toBe(response);
  expect(other).toEqual(response);
  expect(other).not.toBe(response);
});

test('another value under the same key is decoded', () => {
  const codec = decodingWritesOnce(createValueCodec('application/json'));
  codec.encode(pods, '/a', object('lost'));
  expect(codec.decode(pods, '/a', Buffer.from(JSON.stringify(object('won'))))).toEqual(object('won'));
});
