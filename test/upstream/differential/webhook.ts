import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { at } from '../../../pkg/api/behavior.ts';
import { readJson } from '../../../pkg/api/decode/json-text.ts';
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../../pkg/base/json.ts';
import { jsonText } from '../../../pkg/base/json-text.ts';
import { createCa, createCertificate } from '../../../pkg/base/pki/certificates.ts';

const urlPlaceholder = 'https://webhook.invalid';
const caPlaceholder = 'd2ViaG9vayBDQQ==';
const validMs = 7 * 24 * 3_600_000;

/**
 * `report` copies the request into annotations, and `convert` changes the version of custom resources. `obey` takes its
 * patch from the user's group `patch:HEX`, so that it can differ for each request.
 */
export type Behavior =
  ('allow' | 'deny' | 'fail' | 'report' | 'convert' | 'obey') | { readonly patch: readonly JsonValue[] };

/** The URL holds the behavior, so the server has no state, and a recorded case needs only its requests. */
export function clientConfig(behavior: Behavior): JsonObject {
  const path =
    typeof behavior === 'string' ? behavior : `patch/${Buffer.from(jsonText(behavior.patch)).toString('hex')}`;
  return { url: `${urlPlaceholder}/${path}`, caBundle: caPlaceholder };
}

/** Decodes the patches in the URLs and groups of a text. */
export function withReadablePatches(text: string): string {
  return text.replace(/(?<=patch[/:])[\da-f]+(?=")/g, (hex) => Buffer.from(hex, 'hex').toString());
}

/** An admission and conversion webhook on loopback. */
export class Webhook {
  readonly #server: Server;
  readonly #url: string;
  readonly #caBundle: string;
  private constructor(server: Server, caPem: string) {
    this.#server = server;
    this.#url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    this.#caBundle = Buffer.from(caPem).toString('base64');
  }

  static async start(): Promise<Webhook> {
    const validity = { notBeforeMs: Date.now() - validMs, notAfterMs: Date.now() + validMs };
    const ca = await createCa('webhook-ca', validity.notBeforeMs, validity.notAfterMs);
    const subject = { commonName: 'webhook', ipAddresses: ['127.0.0.1'] };
    const { certPem, keyPem } = await createCertificate(ca, { ...subject, ...validity, usages: ['server auth'] });
    const server = createServer({ cert: certPem, key: keyPem }, async (request, response) => {
      const [, behavior = '', patch = ''] = (request.url ?? '').split(/[/?]/);
      const review = readJson(Buffer.concat(await request.toArray()).toString()) as JsonObject;
      const asked = review['request'] as JsonObject;
      const answer = { uid: asked['uid'], ...decide(behavior, asked, Buffer.from(patch, 'hex').toString()) };
      response.writeHead(behavior === 'fail' ? 500 : 200, { 'content-type': 'application/json' });
      response.end(jsonText({ apiVersion: review['apiVersion'], kind: review['kind'], response: answer }));
    });
    // A connection that closes just as an API server reuses it would fail the call.
    server.keepAliveTimeout = 0;
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return new Webhook(server, ca.certPem);
  }

  showAddress(text: string): string {
    return text.replaceAll(urlPlaceholder, this.#url).replaceAll(caPlaceholder, this.#caBundle);
  }

  hideAddress(text: string): string {
    return text.replaceAll(this.#url, urlPlaceholder).replaceAll(this.#caBundle, caPlaceholder);
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}

function decide(behavior: string, request: JsonObject, patch: string): JsonObject {
  if (behavior === 'convert') {
    const apiVersion = request['desiredAPIVersion'];
    const convertedObjects = jsonObjects(request['objects']).map((object) => ({ ...object, apiVersion }));
    return { result: { status: 'Success' }, convertedObjects };
  }
  const text = behavior === 'report' ? reportPatch(request) : behavior === 'obey' ? patchOfUser(request) : patch;
  if (text === '') return { allowed: behavior !== 'deny' };
  return { allowed: true, patchType: 'JSONPatch', patch: Buffer.from(text).toString('base64') };
}

function patchOfUser({ userInfo }: JsonObject): string {
  return Buffer.from(/"patch:(\w+)"/.exec(jsonText(userInfo))?.[1] ?? '', 'hex').toString();
}

function reportPatch({ uid: _, object, oldObject, ...rest }: JsonObject): string {
  if (!isJsonObject(object)) return '';
  const fields = (value: JsonValue | undefined): string =>
    Object.keys(value ?? {})
      .sort()
      .join();
  const report = { ...rest, object: fields(object), metadata: fields(object['metadata']), old: fields(oldObject) };
  const entries = Object.entries(report).map(([key, value]) => [`request.test/${key}`, jsonText(value)]);
  const value = { ...(at(object, 'metadata', 'annotations') as JsonObject), ...Object.fromEntries(entries) };
  return jsonText([{ op: 'add', path: '/metadata/annotations', value }]);
}
