import { createDecipheriv, createHmac, randomBytes } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { inspect } from 'node:util';
import { Server, ServerCredentials, status } from '@grpc/grpc-js';
import protobuf from 'protobufjs/light.js';
import { VirtualClock } from '../../../base/clock.ts';
import { defaultKubernetesVersion } from '../../../base/kubernetes-version.ts';
import { silentLogger } from '../../../base/log.ts';
import { SystemRandom } from '../../../base/random.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { storageResource } from '../../contracts/stored-resources.ts';
import type { StorageResource } from '../storage.ts';
import { createValueCodec, encryptedCodec, type ValueCodec } from '../value-codec.ts';
import { openEncryption, type ConfiguredEncryption } from './encryption.ts';
import { decodeKms, encodeKms } from './kms-messages.ts';
import { secretbox } from './secretbox.ts';

const secrets = storageResource('', 'secrets', defaultKubernetesVersion) as StorageResource;
const deployments = storageResource('apps', 'deployments', defaultKubernetesVersion) as StorageResource;
const place = '/registry/secrets/ns/name';
const object = { kind: 'Secret', apiVersion: 'v1', metadata: { name: 'name', namespace: 'ns' } };
const key1 = Buffer.alloc(32, 1);
const key2 = Buffer.alloc(32, 2);
const plain = JSON.stringify(object);

const stop = new AbortController();
setMaxListeners(0, stop.signal);
afterAll(() => stop.abort());

function keys(...named: readonly (readonly [string, Buffer])[]): object {
  return { keys: named.map(([name, secret]) => ({ name, secret: secret.toString('base64') })) };
}

function configText(resources: readonly string[], ...providers: readonly object[]): string {
  return JSON.stringify({
    kind: 'EncryptionConfiguration',
    apiVersion: 'apiserver.config.k8s.io/v1',
    resources: [{ resources, providers }],
  });
}

async function open(
  text: string,
  { reload = false, clock = new VirtualClock(), files = new Map([['f', text]]) } = {},
): Promise<{ encryption: ConfiguredEncryption; codec: ValueCodec; files: Map<string, string>; clock: VirtualClock }> {
  files.set('f', text);
  const encryption = await openEncryption(
    { file: 'f', reload },
    {
      clock,
      logger: silentLogger,
      random: new SystemRandom(),
      signal: stop.signal,
      readText: (name) => Promise.resolve(files.get(name) ?? ''),
    },
  );
  return { encryption, codec: encryptedCodec(createValueCodec('application/json'), encryption), files, clock };
}

/** Returns the value without its prefix. */
function behind(value: Buffer, prefix: string): Buffer {
  expect(value.subarray(0, prefix.length).toString()).toBe(prefix);
  return value.subarray(prefix.length);
}

function gunseal(key: Buffer, sealed: Buffer, aad: string): string {
  const decipher = createDecipheriv('aes-256-gcm', key, sealed.subarray(0, 12));
  decipher.setAAD(Buffer.from(aad));
  decipher.setAuthTag(sealed.subarray(-16));
  return Buffer.concat([decipher.update(sealed.subarray(12, -16)), decipher.final()]).toString();
}

describe('values at rest', () => {
  test('aescbc is an initialization vector and padded blocks', async () => {
    const { codec } = await open(configText(['secrets'], { aescbc: keys(['key1', key1]) }));
    const rest = behind(codec.encode(secrets, place, object), 'k8s:enc:aescbc:v1:key1:');
    const decipher = createDecipheriv('aes-256-cbc', key1, rest.subarray(0, 16));
    decipher.setAutoPadding(false);
    const padded = Buffer.concat([decipher.update(rest.subarray(16)), decipher.final()]);
    const padding = padded.at(-1) as number;
    expect(padded.subarray(-padding)).toEqual(Buffer.alloc(padding, padding));
    expect(padded.subarray(0, -padding).toString()).toBe(plain);
  });

  test('aesgcm is a nonce and a ciphertext, bound to its etcd key', async () => {
    const { codec } = await open(configText(['secrets'], { aesgcm: keys(['k', key1]) }));
    const value = codec.encode(secrets, place, object);
    expect(gunseal(key1, behind(value, 'k8s:enc:aesgcm:v1:k:'), place)).toBe(plain);
    expect(codec.decode(secrets, place, value)).toEqual(object);
    expect(() => codec.decode(secrets, '/registry/secrets/ns/other', value)).toThrow(
      'unable to transform key "/registry/secrets/ns/other": cipher: message authentication failed',
    );
  });

  test("secretbox equals the test vector of NaCl's paper, with the nonce before it", async () => {
    const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
    const key = hex('1b27556473e985d462cd51197a9a46c76009549eac6474f206c4ee0844f68389');
    const nonce = hex('69696ee955b62b73cd62bda875fc73d68219e0036b7a0b37');
    const message = hex(
      'be075fc53c81f2d5cf141316ebeb0c7b5228c52a4c62cbd44b66849b64244ffce5ecbaaf33bd751a1ac728d45e6c61296cdc3c01233561f41db66cce314adb310e3be8250c46f06dceea3a7fa1348057e2f6556ad6b1318a024a838f21af1fde048977eb48f59ffd4924ca1c60902e52f0a089bc76897040e082f937763848645e0705',
    );
    const box = hex(
      'f3ffc7703f9400e52a7dfb4b3d3305d98e993b9f48681273c29650ba32fc76ce48332ea7164d96a4476fb8c531a1186ac0dfc17c98dce87b4da7f011ec48c97271d2c20f9b928fe2270d6fb863d51738b48eeee314a7cc8ab932164548e526ae90224368517acfeabd6bb3732bc0e9da99832b61ca01b6de56244a9e88d5f9b37973f622a43d14a6599b1f654cb45a74e355a5',
    );
    const transformer = secretbox(key, { next: () => 0, uuid: () => '', bytes: () => nonce });
    expect(transformer.encrypt(message, place)).toEqual(Buffer.concat([nonce, box]));
    expect(transformer.decrypt(Buffer.concat([nonce, box]), place).plain).toEqual(message);
    const { codec } = await open(configText(['secrets'], { secretbox: keys(['k', key1]) }));
    const value = codec.encode(secrets, place, object);
    behind(value, 'k8s:enc:secretbox:v1:k:');
    expect(codec.decode(secrets, place, value)).toEqual(object);
    value[value.length - 1] = (value.at(-1) as number) ^ 1;
    expect(() => codec.decode(secrets, place, value)).toThrow('unable to transform key "/registry/secrets/ns/name"');
  });

  test('the first provider and key encrypt, all decrypt, and values of the others are stale', async () => {
    const { codec: old } = await open(configText(['secrets'], { aescbc: keys(['key1', key1]) }));
    const value = old.encode(secrets, place, object);
    expect(old.isStale?.(secrets, place, value)).toBe(false);
    for (const provider of [
      [{ aescbc: keys(['key2', key2], ['key1', key1]) }],
      [{ aesgcm: keys(['a', key2]) }, { aescbc: keys(['key1', key1]) }],
      [{ identity: {} }, { aescbc: keys(['key1', key1]) }],
    ]) {
      const { codec } = await open(configText(['secrets'], ...provider));
      expect(codec.decode(secrets, place, value)).toEqual(object);
      expect(codec.isStale?.(secrets, place, value)).toBe(true);
      expect(codec.isStale?.(secrets, place, codec.encode(secrets, place, object))).toBe(false);
    }
  });

  test('unencrypted values need the identity provider, which rejects encrypted ones', async () => {
    const bytes = Buffer.from(plain);
    const { codec: strict } = await open(configText(['secrets'], { aescbc: keys(['key1', key1]) }));
    expect(() => strict.decode(secrets, place, bytes)).toThrow(
      'unable to transform key "/registry/secrets/ns/name": no matching prefix found',
    );
    const { codec: open2 } = await open(configText(['secrets'], { aescbc: keys(['key1', key1]) }, { identity: {} }));
    expect(open2.decode(secrets, place, bytes)).toEqual(object);
    const { codec: none } = await open(configText(['secrets'], { identity: {} }));
    expect(() => none.decode(secrets, place, strict.encode(secrets, place, object))).toThrow(
      'no matching prefix found',
    );
    // Nor without any configuration.
    expect(() =>
      createValueCodec('application/json').decode(secrets, place, strict.encode(secrets, place, object)),
    ).toThrow(
      /^unable to transform key "\/registry\/secrets\/ns\/name": identity transformer tried to read encrypted data$/,
    );
  });

  test('resources are selected by name, group, or all; the first matching entry applies', async () => {
    const encrypted = async (...patterns: readonly string[]): Promise<readonly boolean[]> => {
      const { codec } = await open(configText(patterns, { aescbc: keys(['key1', key1]) }));
      return [secrets, deployments].map((resource) =>
        codec.encode(resource, place, object).toString('latin1').startsWith('k8s:enc:'),
      );
    };
    expect(await encrypted('secrets')).toEqual([true, false]);
    expect(await encrypted('deployments.apps')).toEqual([false, true]);
    expect(await encrypted('*.apps')).toEqual([false, true]);
    expect(await encrypted('*.')).toEqual([true, false]);
    expect(await encrypted('*.*')).toEqual([true, true]);
  });
});

describe('the configuration', () => {
  test.each([
    ['{}', /must hold an EncryptionConfiguration/],
    [
      configText(['secrets'], { aescbc: keys(['key1', Buffer.alloc(5)]) }),
      /secret is not of the expected length, got 5, expected one of \[16 24 32\]/,
    ],
    [
      configText(['secrets'], { aescbc: keys(['a', key1]), identity: {} }),
      /more than one provider specified in a single element/,
    ],
    [configText(['secrets'], { kms: { name: 'k', endpoint: 'unix:///x', apiVersion: 'v1' } }), /KMSv1 is deprecated/],
    [configText(['secrets'], { kms: { name: 'k', endpoint: 'tcp://x', apiVersion: 'v2' } }), /unsupported scheme/],
    [configText(['*'], { identity: {} }), /resources\[0\]/],
    [configText(['secrets', 'secrets'], { identity: {} }), /one entry only/],
  ])('rejects an invalid file: %#', async (text, cause) => {
    await expect(open(text)).rejects.toThrow(cause);
  });

  test('the error of an unreadable file does not quote its keys', async () => {
    const err: unknown = await open('keys:\n- name: a\n  secret: id: c2VjcmV0').catch((thrown: unknown) => thrown);
    expect(inspect(err)).toMatch(/encryption configuration: yaml: line 3: /);
    expect(inspect(err)).not.toContain('c2VjcmV0');
  });

  test('is reloaded when it changes, and kept when the new one is invalid', async () => {
    const { encryption, codec, files, clock } = await open(configText(['secrets'], { aescbc: keys(['key1', key1]) }), {
      reload: true,
    });
    files.set('f', configText(['secrets'], { aesgcm: keys(['g', key2]) }, { aescbc: keys(['key1', key1]) }));
    await clock.advanceAsync(10_000);
    expect(codec.encode(secrets, place, object).toString('latin1')).toMatch(/^k8s:enc:aesgcm:v1:g:/);
    files.set('f', 'nonsense: [');
    await clock.advanceAsync(10_000);
    expect(encryption.reloadFailure).toBeDefined();
    expect(codec.encode(secrets, place, object).toString('latin1')).toMatch(/^k8s:enc:aesgcm:v1:g:/);
  });
});

describe('kms v2', () => {
  let directory: string;
  let server: Server;
  const state = { keyId: 'k1', healthz: 'ok', decrypts: 0, encrypts: 0 };
  const mask = (bytes: Buffer): Buffer => Buffer.from(bytes.map((byte) => byte ^ 0x5a));

  beforeAll(async () => {
    directory = temporaryDirectory('kms-');
    server = new Server();
    const bytes = (buffer: Buffer): Buffer => buffer;
    const call = (name: string, answer: (wire: Buffer) => Buffer) => ({
      definition: {
        path: `/v2.KeyManagementService/${name}`,
        requestStream: false,
        responseStream: false,
        requestSerialize: bytes,
        requestDeserialize: bytes,
        responseSerialize: bytes,
        responseDeserialize: bytes,
      },
      answer,
    });
    const calls = {
      status: call('Status', () =>
        encodeKms('StatusResponse', { version: 'v2', healthz: state.healthz, keyId: state.keyId }),
      ),
      encrypt: call('Encrypt', (wire) => {
        state.encrypts++;
        const { plaintext } = decodeKms<{ readonly plaintext: Buffer }>('EncryptRequest', wire);
        return encodeKms('EncryptResponse', {
          ciphertext: mask(plaintext),
          keyId: state.keyId,
          annotations: { 'a.example.com': Buffer.from('note') },
        });
      }),
      decrypt: call('Decrypt', (wire) => {
        state.decrypts++;
        return encodeKms('DecryptResponse', {
          plaintext: mask(decodeKms<{ readonly ciphertext: Buffer }>('DecryptRequest', wire).ciphertext),
        });
      }),
    };
    server.addService(
      Object.fromEntries(Object.entries(calls).map(([name, { definition }]) => [name, definition])),
      Object.fromEntries(
        Object.entries(calls).map(([name, { answer }]) => [
          name,
          (request: { readonly request: Buffer }, done: (err: object | null, value?: Buffer) => void) => {
            try {
              done(null, answer(request.request));
            } catch (err) {
              done({ code: status.INTERNAL, message: String(err) });
            }
          },
        ]),
      ),
    );
    await new Promise<void>((resolve, reject) => {
      server.bindAsync(`unix:${directory}/kms.sock`, ServerCredentials.createInsecure(), (err) => {
        if (err === null) resolve();
        else reject(err);
      });
    });
  });
  afterAll(() => {
    server.forceShutdown();
  });

  const config = (): string =>
    configText(['secrets'], { kms: { name: 'vault', apiVersion: 'v2', endpoint: `unix://${directory}/kms.sock` } });

  test('writes an envelope under a seed that the plugin has encrypted once', async () => {
    const { codec, encryption } = await open(config());
    await codec.readyToWrite?.(secrets);
    expect(encryption.healthChecks.map((check) => [check.name, check.check()])).toEqual([
      ['kms-provider-0', undefined],
    ]);
    const before = state.encrypts;
    const values = [codec.encode(secrets, place, object), codec.encode(secrets, place, object)];
    expect(state.encrypts).toBe(before);
    const reader = protobuf.Reader.create(behind(values[0] as Buffer, 'k8s:enc:kms:v2:vault:'));
    const fields = new Map<number, Buffer | number>();
    while (reader.pos < reader.len) {
      const tag = reader.uint32();
      fields.set(tag >>> 3, (tag & 7) === 0 ? reader.int32() : Buffer.from(reader.bytes()));
    }
    expect([fields.get(2)?.toString(), fields.get(5)]).toEqual(['k1', 1]);
    const seed = mask(fields.get(3) as Buffer);
    const data = fields.get(1) as Buffer;
    const derived = createHmac('sha256', seed)
      .update(data.subarray(0, 32))
      .update(Buffer.from([1]))
      .digest();
    expect(gunseal(derived, data.subarray(32), place)).toBe(plain);
  });

  test('another server calls the plugin once per seed; a new key makes old values stale', async () => {
    const { codec: first } = await open(config());
    await first.readyToWrite?.(secrets);
    const value = first.encode(secrets, place, object);
    const { codec: second, clock, encryption } = await open(config());
    await second.readyToWrite?.(secrets);
    const before = state.decrypts;
    await second.readyToRead?.(secrets, [value]);
    expect(second.readyToRead?.(secrets, [value])).toBeUndefined();
    expect(second.decode(secrets, place, value)).toEqual(object);
    expect(state.decrypts).toBe(before + 1);
    expect(second.isStale?.(secrets, place, value)).toBe(false);
    state.keyId = 'k2';
    clock.advance(60_000);
    while (second.isStale?.(secrets, place, value) !== true)
      await new Promise<void>((resolve) => {
        setImmediate(resolve);
      });
    expect(encryption.healthChecks[0]?.check()).toBeUndefined();
  });

  test('without its plugin nothing can be written, and the health check reports the error', async () => {
    const { codec, encryption } = await open(
      configText(['secrets'], {
        kms: { name: 'gone', apiVersion: 'v2', endpoint: `unix://${directory}/none.sock`, timeout: '2s' },
      }),
    );
    await codec.readyToWrite?.(secrets);
    expect(encryption.healthChecks[0]?.check()).toMatch(/UNAVAILABLE/);
    expect(() => codec.encode(secrets, place, object)).toThrow(/unable to transform key .* is not responding/);
    const foreign = Buffer.concat([
      Buffer.from('k8s:enc:kms:v2:gone:'),
      encodeKms('EncryptedObject', {
        encryptedData: randomBytes(80),
        keyId: 'x',
        encryptedKeySource: randomBytes(32),
        annotations: {},
        keySourceKind: 1,
      }),
    ]);
    await codec.readyToRead?.(secrets, [foreign]);
    expect(() => codec.decode(secrets, place, foreign)).toThrow('failed to decrypt DEK, error:');
  });
});
