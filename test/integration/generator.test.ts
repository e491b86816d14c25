import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { fromJSON } from '@grpc/proto-loader';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import { criDescriptor } from '../../pkg/generated/grpc/cri.ts';
import { etcdDescriptor, etcdDescriptorHttpPaths } from '../../pkg/generated/grpc/etcd.ts';
import { raftDescriptor } from '../../pkg/generated/grpc/raft.ts';
import { loaderOptions } from '../../pkg/generated/grpc/wire.ts';
import { generate } from '../../proto/generator/generate.ts';
import { withoutOptions } from '../../proto/generator/grpc-module.ts';
import { parseProtoFiles, readProtoFiles } from '../../proto/generator/proto-source.ts';
import { moduleOf } from '../../proto/generator/types-module.ts';
import { recordedFacts } from '../../pkg/base/testing/recorded.ts';

const repoRoot = path.resolve(__dirname, '../..');
const protoRoot = path.join(repoRoot, 'proto');

describe('generate', () => {
  const files = generate(protoRoot);

  test('the checked-in modules are up to date with proto/', () => {
    const stale = [...files]
      .filter(([file, text]) => readFileSync(path.join(repoRoot, 'pkg', 'generated', file), 'utf8') !== text)
      .map(([file]) => file);
    expect(stale).toEqual([]);
  });

  test('the same protos give the same bytes', () => {
    expect([...generate(protoRoot)]).toEqual([...files]);
  });

  test('module names', () => {
    expect(moduleOf('io.k8s.api.apps.v1.Deployment')).toEqual({ module: 'apps-v1', name: 'Deployment' });
    expect(moduleOf('io.k8s.apimachinery.pkg.util.intstr.IntOrString')).toEqual({
      module: 'intstr',
      name: 'IntOrString',
    });
  });

  test('a syntax error names its file', () => {
    const directory = temporaryDirectory('protos-');
    cpSync(protoRoot, directory, { recursive: true });
    mkdirSync(path.join(directory, 'etcd'), { recursive: true });
    writeFileSync(path.join(directory, 'etcd', 'zz-broken.proto'), 'syntax = "proto3";\nmessage A { strin }\n');
    expect(() => generate(directory)).toThrow(/^etcd\/zz-broken\.proto: /);
  });

  test('--check names a stale file, and writes nothing', () => {
    const copy = temporaryDirectory('generate-');
    for (const directory of ['proto', 'pkg/base', 'pkg/generated'])
      cpSync(path.join(repoRoot, directory), path.join(copy, directory), { recursive: true });
    writeFileSync(path.join(copy, 'package.json'), '{"type":"module"}');
    symlinkSync(path.join(repoRoot, 'node_modules'), path.join(copy, 'node_modules'));
    const stale = path.join(copy, 'pkg/generated/schema.ts');
    writeFileSync(stale, '// changed\n');
    const run = spawnSync(process.execPath, [path.join(copy, 'proto/generator/main.ts'), '--check'], {
      encoding: 'utf8',
    });
    expect(run.stderr).toContain('pkg/generated/schema.ts is stale');
    expect(run.status).toBe(1);
    expect(readFileSync(stale, 'utf8')).toBe('// changed\n');
  });
});

interface ProtoFacts {
  readonly packages: Readonly<
    Record<
      string,
      {
        readonly services?: Readonly<
          Record<
            string,
            Readonly<
              Record<
                string,
                {
                  readonly request: string;
                  readonly response: string;
                  readonly clientStream?: true;
                  readonly serverStream?: true;
                }
              >
            >
          >
        >;
        readonly messages: Readonly<
          Record<
            string,
            readonly {
              readonly name: string;
              readonly number: number;
              readonly type: string;
              readonly repeated?: true;
              readonly map?: string;
              readonly oneof?: string;
            }[]
          >
        >;
        readonly enums?: Readonly<Record<string, Readonly<Record<string, number>>>>;
      }
    >
  >;
}

/** Fields of our own, which other members do not send, have numbers from here on. */
const ownFieldsFrom = 20_000;

describe.each([
  ['etcd', ['etcd', 'raft']],
  ['cri', ['cri']],
  ['kubelet-plugin', ['kubelet', 'csi']],
] as const)('%s protos', (name, folders) => {
  const root = parseProtoFiles(
    folders.flatMap((directory) => readProtoFiles(protoRoot, directory)),
    'resolved',
  );

  test('hold every message, field number, enum value and method of the reference facts', () => {
    const facts = recordedFacts<ProtoFacts>(`${name}-facts`);
    for (const [title, { messages, enums, services }] of Object.entries(facts.packages)) {
      // kms-messages.test.ts checks the KMS messages, which are not generated. External JWT signing is not supported.
      if (/^(kms|externaljwt)/.test(title)) continue;
      const packageName = /\(package (.*)\)/.exec(title)?.[1] ?? title;
      for (const [message, fields] of Object.entries(messages)) {
        const type = root.lookupType(`${packageName}.${message}`);
        expect(
          type.fieldsArray
            .filter((field) => field.id < ownFieldsFrom)
            .map((field) =>
              [
                field.name,
                field.id,
                field.resolvedType?.fullName.slice(1) ?? field.type,
                field.repeated,
                field.map,
              ].join(' '),
            )
            .sort(),
        ).toEqual(
          fields
            .map((field) =>
              [field.name, field.number, field.type, field.repeated === true, field.map !== undefined].join(' '),
            )
            .sort(),
        );
      }
      for (const [name_, values] of Object.entries(enums ?? {}))
        expect(root.lookupEnum(`${packageName}.${name_}`).values).toEqual(values);
      for (const [service, methods] of Object.entries(services ?? {})) {
        expect(
          root
            .lookupService(`${packageName}.${service}`)
            .methodsArray.map((method) =>
              [
                method.name,
                method.resolvedRequestType?.fullName.slice(1),
                method.resolvedResponseType?.fullName.slice(1),
                method.requestStream === true,
                method.responseStream === true,
              ].join(' '),
            ),
        ).toEqual(
          Object.entries(methods).map(([method, fact]) =>
            [method, fact.request, fact.response, fact.clientStream === true, fact.serverStream === true].join(' '),
          ),
        );
      }
    }
  });
});

describe('gRPC descriptors', () => {
  interface Method {
    readonly path: string;
    requestSerialize(value: object): Buffer;
    requestDeserialize(bytes: Buffer): object;
    responseSerialize(value: object): Buffer;
    responseDeserialize(bytes: Buffer): object;
  }
  const method = (descriptor: object, service: string, name: string): Method =>
    (fromJSON(descriptor as never, loaderOptions)[service] as unknown as Readonly<Record<string, Method>>)[
      name
    ] as Method;

  test('64-bit ids round-trip, signed and unsigned', () => {
    const grant = method(etcdDescriptor, 'etcdserverpb.Lease', 'LeaseGrant');
    expect(grant.path).toBe('/etcdserverpb.Lease/LeaseGrant');
    expect(grant.requestDeserialize(grant.requestSerialize({ ID: '-9223372036854775807', TTL: 5 }))).toEqual({
      ID: '-9223372036854775807',
      TTL: '5',
    });
    const range = method(etcdDescriptor, 'etcdserverpb.KV', 'Range');
    const response = {
      header: { cluster_id: '18446744073709551615', revision: '7' },
      kvs: [{ key: Buffer.from('a'), mod_revision: '7' }],
      count: '1',
    };
    expect(range.responseDeserialize(range.responseSerialize(response))).toEqual(response);
  });

  test('the log record is encoded as in etcd: with zero fields, and lists unpacked', () => {
    const snapshot = method(raftDescriptor, 'coxswain.raft.Peer', 'SendSnapshot');
    const message = {
      type: 'MsgSnap',
      to: '1',
      from: '2',
      term: '3',
      logTerm: '0',
      index: '0',
      commit: '0',
      vote: '0',
      reject: false,
      rejectHint: '0',
      snapshot: { metadata: { index: '1', term: '1', conf_state: { voters: ['1', '2'], auto_leave: false } } },
    };
    const bytes = snapshot.requestSerialize({ message });
    // conf_state: voters 1 and 2 each with a tag of their own, auto_leave false written.
    expect(bytes.toString('hex')).toContain('0a06080108022800');
    expect(snapshot.requestDeserialize(bytes)).toMatchObject({ message });
  });

  test('fields that are called options are kept', () => {
    const sandbox = method(criDescriptor, 'runtime.v1.RuntimeService', 'RunPodSandbox');
    const request = { config: { dns_config: { servers: ['10.96.0.10'], options: ['ndots:5'] } } };
    expect(sandbox.requestDeserialize(sandbox.requestSerialize(request))).toMatchObject(request);
    const status = method(criDescriptor, 'runtime.v1.RuntimeService', 'PodSandboxStatus');
    const response = { status: { linux: { namespaces: { options: { network: 'NODE' } } } } };
    expect(status.responseDeserialize(status.responseSerialize(response))).toMatchObject(response);
    const user = method(etcdDescriptor, 'etcdserverpb.Auth', 'UserAdd');
    expect(user.requestDeserialize(user.requestSerialize({ name: 'a', options: { no_password: true } }))).toMatchObject(
      { name: 'a', options: { no_password: true } },
    );
  });

  test('no module declares a name twice, which would merge two messages into one type', () => {
    const directory = path.join(__dirname, '../../pkg/generated/grpc');
    for (const file of readdirSync(directory)) {
      const names = [
        ...readFileSync(path.join(directory, file), 'utf8').matchAll(/^export (?:interface|type) (\w+)/gm),
      ];
      expect(new Set(names.map(([, name]) => name)).size).toBe(names.length);
    }
  });

  test('options and comments are removed from a descriptor, but not its members with those names', () => {
    const node = {
      options: { go_package: 'x' },
      nested: {
        comment: {
          comment: 'Hidden.',
          fields: { options: { type: 'string', id: 1, options: { deprecated: true }, comment: 'Hidden.' } },
        },
        Level: { values: { options: 0 }, comments: {} },
      },
    };
    expect(withoutOptions(node)).toEqual({
      nested: { comment: { fields: { options: { type: 'string', id: 1 } } }, Level: { values: { options: 0 } } },
    });
  });

  test('CRI and the JSON gateway', () => {
    expect(method(criDescriptor, 'runtime.v1.ImageService', 'PullImage').path).toBe(
      '/runtime.v1.ImageService/PullImage',
    );
    expect(etcdDescriptorHttpPaths['/v3/kv/lease/revoke']).toBe('etcdserverpb.Lease/LeaseRevoke');
  });
});
