import { defaultKubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { rowsIn } from '../../../pkg/generated/versioned-schema.ts';
import { orderFields } from '../../../pkg/api/codec/canonical.ts';
import { decodeObject, encodeEnvelope, encodeMessage, encodeObject } from '../../../pkg/api/codec/codec.ts';
import { findType } from '../../../pkg/api/codec/find-type.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { kinds as allKinds } from '../../../pkg/generated/schema.ts';
import { at, nameOf, versionOf } from './read-field.ts';
import { ContractServer } from './server.ts';
import { protobufType } from './wire-client.ts';
import { recordedFacts } from '../../../pkg/base/testing/recorded.ts';

const kinds = rowsIn(allKinds, defaultKubernetesVersion);

/** Every kind survives protobuf, etcd and JSON without loss. */

interface Sample {
  readonly kind: string;
  readonly json: JsonObject;
}
/** Objects recorded from a real server. */
const samples = recordedFacts<{ readonly stored: readonly Sample[] }>('wire-samples').stored;

const apiVersionOf = ({ group, version }: { readonly group: string; readonly version: string }): string =>
  group === '' ? version : `${group}/${version}`;
/**
 * Upstream serves CustomResourceDefinitions and APIServices from separate servers that do not store protobuf, but their
 * API groups support it.
 */
const inProtobuf = kinds.filter(({ group, version, kind }) => {
  const type = findType(group, version, kind);
  return type !== undefined && type.row.noProto !== true;
});

test.each(inProtobuf.map((row) => [apiVersionOf(row), row.kind] as const))(
  '%s %s decodes to what was encoded',
  (apiVersion, kind) => {
    const sample = samples.find(({ kind: other, json }) => other === kind && json['apiVersion'] === apiVersion)
      ?.json ?? { kind, apiVersion, metadata: { name: 'x' } };
    const slash = apiVersion.indexOf('/');
    const type = findType(slash < 0 ? '' : apiVersion.slice(0, slash), apiVersion.slice(slash + 1), kind)?.name ?? '';
    const canonical = orderFields(type, sample);
    const bytes = encodeObject(canonical);
    expect(decodeObject(bytes)).toEqual(canonical);
    expect(encodeObject(decodeObject(bytes)).equals(bytes)).toBe(true);
  },
);

describe('through a server', () => {
  let server: ContractServer;
  beforeAll(async () => {
    server = await ContractServer.start({ flags: ['--disable-admission-plugins=ServiceAccount,Priority'] });
  });
  afterAll(async () => {
    await server.stop();
  });

  const wanted = [
    'ConfigMap',
    'Secret',
    'LimitRange',
    'PodTemplate',
    'ReplicationController',
    'ServiceAccount',
    'Deployment',
    'DaemonSet',
    'StatefulSet',
    'CronJob',
    'Job',
    'Ingress',
    'NetworkPolicy',
    'Role',
    'RoleBinding',
    'EndpointSlice',
    'Lease',
    'PodDisruptionBudget',
    'HorizontalPodAutoscaler',
    'ResourceQuota',
  ];
  const chosen = wanted.flatMap((kind) => samples.find((sample) => sample.kind === kind) ?? []);

  test.each(chosen.map((sample) => [sample.kind, sample.json] as const))(
    '%s: written as protobuf, read in both encodings, written back unchanged',
    async (kind, json) => {
      const [text, binary] = [server.client('json'), server.client('protobuf')];
      const apiVersion = String(json['apiVersion']);
      const row = kinds.find((one) => one.kind === kind && apiVersionOf(one) === apiVersion);
      const url = `${apiVersion.includes('/') ? '/apis' : '/api'}/${apiVersion}/namespaces/default/${row?.plural ?? ''}`;
      const { labels, annotations } = json['metadata'] as JsonObject;
      const name = `again-${nameOf(json)}`.slice(0, 52);
      const { status: _, ...rest } = json;
      const spec = kind === 'Job' ? { spec: withoutSelector(json['spec'] as JsonObject) } : {};
      const made = await binary.create(url, {
        ...rest,
        ...spec,
        metadata: {
          name,
          ...(labels === undefined ? {} : { labels }),
          ...(annotations === undefined ? {} : { annotations }),
        },
      });
      expect([made.status, made.object['message']]).toEqual([201, undefined]);
      const [inText, inBinary] = [await text.get(`${url}/${name}`), await binary.get(`${url}/${name}`)];
      expect(inBinary.headers['content-type']).toBe(protobufType);
      expect(JSON.stringify(inBinary.object)).toBe(JSON.stringify(inText.object));
      expect(encodeObject(inText.object).equals(inBinary.bytes)).toBe(true);
      expect(inBinary.object).toEqual(made.object);
      const back = await binary.update(`${url}/${name}`, inText.object);
      expect([back.status, versionOf(back.object)]).toEqual([200, versionOf(made.object)]);
    },
  );

  test('unknown fields are dropped, as in generated Go code, and all others are kept', async () => {
    const client = server.client('protobuf');
    const message = encodeMessage('io.k8s.api.core.v1.ConfigMap', { metadata: { name: 'later' }, data: { k: 'v' } });
    // Field 999, length-delimited, and field 998, a number.
    const unknown = Buffer.from([0xba, 0x3e, 2, 0x68, 0x69, 0xb0, 0x3e, 5]);
    const made = await client.send('POST', '/api/v1/namespaces/default/configmaps', {
      body: encodeEnvelope('v1', 'ConfigMap', Buffer.concat([unknown, message, unknown])),
      type: protobufType,
    });
    expect(made).toMatchObject({ status: 201, object: { data: { k: 'v' }, metadata: { name: 'later' } } });
    const {
      items: [stored],
    } = await server.store.range({ key: '/registry/configmaps/default/later' });
    expect(at(decodeObject(stored?.value ?? Buffer.alloc(0)), 'data', 'k')).toBe('v');
    expect(stored?.value.includes(unknown)).toBe(false);
  });

  test('a truncated protobuf body or one of another kind is rejected', async () => {
    const client = server.client('protobuf');
    const bytes = encodeObject({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'cut' }, data: { k: 'v' } });
    const send = (body: Buffer): Promise<{ readonly status: number; readonly object: JsonObject }> =>
      client.send('POST', '/api/v1/namespaces/default/configmaps', { body, type: protobufType });
    for (const body of [
      bytes.subarray(0, bytes.length - 8),
      Buffer.from('{}'),
      encodeObject({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'cut' } }),
    ]) {
      expect(await send(body)).toMatchObject({ status: 400, object: { kind: 'Status', reason: 'BadRequest' } });
    }
  });
});

/** Removes the fields that the server generated from the uid of the recorded Job. */
function withoutSelector({ selector: _, template, ...spec }: JsonObject): JsonObject {
  const { labels: __, ...metadata } = (at(template, 'metadata') ?? {}) as JsonObject;
  return { ...spec, template: { ...(template as JsonObject), metadata } };
}
